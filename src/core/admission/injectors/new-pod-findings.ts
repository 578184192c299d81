// Findings about workloads whose new pods are rejected, or stop working with the revision that rollouts.yml gives them.
import type { Problem } from '../../std/errors.ts';
import { sidecarKindProblems } from '../../workload/index.ts';
import type { WorkloadFacts } from './aging.ts';
import { type Injection, injectorsFor } from './template-findings.ts';

/** `isNative` is the kind of sidecar of each revision that istiod injects. */
export function newPodFindings(
  workload: WorkloadFacts,
  injection: Injection,
  isNative: ReadonlyMap<string, boolean>,
): readonly Problem[] {
  const { key, namespace, kindDependence, isOutside, hasRejectedPods } = workload;
  if (isOutside === true || (kindDependence === undefined && hasRejectedPods !== true)) return [];
  const current = injectorsFor(workload, injection)[0]?.revision;
  if (current === undefined) return [];
  const desired = injection.rules?.revisionOf(namespace) ?? current;
  const [was, next] = [isNative.get(current), isNative.get(desired)];
  const ofKind =
    was === undefined || next === undefined
      ? []
      : sidecarKindProblems(kindDependence, { wasNative: was, isNative: next }, desired);
  return [...(hasRejectedPods === true ? [rejected] : []), ...ofKind].map((problem) => ({ ...problem, path: key }));
}

const rejected: Problem = {
  code: 'pods-rejected',
  severity: 'warning',
  message: 'the API server rejects its new pods, which get a sidecar, so pods that end are not replaced',
  hint: 'its condition ReplicaFailure has the reason: kubectl get -o yaml',
};
