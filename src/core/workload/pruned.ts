// What `istioctl uninstall --revision` deletes besides istiod (istio/istio operator/pkg/uninstall/prune.go).
import { type Labels, revisionKey } from './labels.ts';

export const componentKey = 'operator.istio.io/component';

const prunedComponents: readonly string[] = ['IngressGateways', 'EgressGateways', 'Cni', 'Ztunnel'];

/** The revision with which an object with these labels is deleted. */
export function prunedWith(labels: Labels = {}): string | undefined {
  return prunedComponents.includes(labels[componentKey] ?? '') ? labels[revisionKey] || undefined : undefined;
}
