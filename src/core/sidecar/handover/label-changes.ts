// istiod sends a change of a pod's labels to only one of the pod's proxies. The other one keeps the policies for the old labels.
import type { Problem } from '../../std/errors.ts';
import { podOwnerKey, revisionKey } from '../../workload/index.ts';
import { destinationOf } from './destination.ts';
import { unchangedProxy } from './metadata.ts';
import type { Pod } from './pod.ts';
import { controlPlaneOf } from './recorded-move.ts';

/** A move sets this label and removes it again when the pod has only one proxy, so that istiod updates that one. */
export const refreshKey = 'fairway.dev/refresh';

/** The label of the revision does not count, because a move changes it before it starts a proxy. */
export function hasOtherLabels({ labels: before }: Pod['metadata'], { labels: after }: Pod['metadata']): boolean {
  return Object.keys({ ...before, ...after }).some((key) => key !== revisionKey && before?.[key] !== after?.[key]);
}

/** A warning if a bridge that stays has the same control plane as the pod's own proxy, as on the way back. */
export function sharedControlPlaneRisks(pod: Pod, namespace: string, address: string): readonly Problem[] {
  const unchanged = unchangedProxy(pod);
  // Without the annotation, the proxy uses the address from its injector.
  const own = unchanged === undefined ? controlPlaneOf(pod) : unchanged.address || destinationOf(pod)?.address;
  if (own !== address) return [];
  const message =
    'both proxies would use one istiod, so policies may not follow later changes of the labels of the pod';
  const hint = 'replace the pod before its labels change';
  return [
    { code: 'bridge-stays', severity: 'warning', path: `${namespace}/${podOwnerKey(pod.metadata)}`, message, hint },
  ];
}
