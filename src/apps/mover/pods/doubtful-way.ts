// Cases in which a way is possible, but often fails after it has begun. The mover tries no other way after a failure, so it checks the next way first.
import { isSwitchedOn, type Pod } from '../../../core/sidecar/handover/index.ts';
import { asList, asObject, valueAt } from '../../../core/std/json.ts';
import { selects, workloadSelector } from '../../../core/workload/index.ts';

/** Callers continue to use HBONE, which the new proxy accepts only if its istiod supports it. */
export function mayFailInPlace(pod: Pod, injected: Pod): boolean {
  return acceptsHbone(pod) && !acceptsHbone(injected);
}

/** A pod that avoids its own replicas stays pending if no node is free. With HBONE, a move in place is even more likely to fail. */
export function mayFailToReplace(pod: Pod): boolean {
  const terms = asList(valueAt(asObject(pod), requiredAntiAffinity)).map(asObject);
  const avoidsItself = terms.some((term) =>
    selects(workloadSelector(term['labelSelector']), pod.metadata.labels ?? {}),
  );
  return avoidsItself && !acceptsHbone(pod);
}

const acceptsHbone = (pod: Pod): boolean => isSwitchedOn(pod, 'ISTIO_META_ENABLE_HBONE');
const requiredAntiAffinity = ['spec', 'affinity', 'podAntiAffinity', 'requiredDuringSchedulingIgnoredDuringExecution'];
