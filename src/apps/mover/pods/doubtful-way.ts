// Ways that are possible for a pod, but often fail after they have begun. The mover tries no other way after a failure, so it prefers one before.
import { isSwitchedOn, type Pod } from '../../../core/sidecar/handover/index.ts';
import { asList, asObject, valueAt } from '../../../core/std/json.ts';
import type { PodMove } from '../move-context.ts';

type Choice =
  | { readonly kind: 'in-place'; readonly move: PodMove }
  | { readonly kind: 'replace' | 'later' | 'refused' | 'failed' };

export function isDoubtful(choice: Choice, pod: Pod, isUrgent = false): boolean {
  // Callers continue to use HBONE, which the new proxy accepts only if its istiod supports it.
  if (choice.kind === 'in-place') return acceptsHbone(pod) && !acceptsHbone(choice.move.injected);
  // If no node is free, the new pod stays pending until the deadline.
  return choice.kind === 'replace' && isUrgent && asList(valueAt(asObject(pod), requiredAntiAffinity)).length > 0;
}

const acceptsHbone = (pod: Pod): boolean => isSwitchedOn(pod, 'ISTIO_META_ENABLE_HBONE');
const requiredAntiAffinity = ['spec', 'affinity', 'podAntiAffinity', 'requiredDuringSchedulingIgnoredDuringExecution'];
