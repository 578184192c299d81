// Recognizes patches of workloads, which the shutdown guard must not change: it would replace the hooks and the grace period of the base.
import { asList, asObject } from '../../../std/json.ts';
import { proxyName } from '../../../workload/index.ts';
import type { Verdict } from '../mutator.ts';
import type { Subject } from '../subject.ts';

const selecting: ReadonlySet<string> = new Set(['Deployment', 'StatefulSet', 'DaemonSet', 'ReplicaSet', 'Rollout']);

/** The guard's verdict for a patch; undefined for a complete workload. */
export function skipsPatch(subject: Subject): Verdict | undefined {
  const missing = missingPart(subject);
  if (missing === undefined) return undefined;
  const message = `${missing} is missing, as in a patch, so the shutdown guard cannot see the pod's hooks and grace period, and skips it`;
  const hint = 'run mutate on the rendered manifests: kubectl kustomize FOLDER | fairway mutate -';
  return { kind: 'skips', remark: { severity: 'warning', code: 'guard-patch', message, hint } };
}

/** A required field that the workload lacks, so that it is probably a patch. Pods are complete at admission. */
function missingPart(subject: Subject): string | undefined {
  if (subject.kind === 'Pod' || subject.stateAt('template', ['spec', 'containers']) !== 'list') return undefined;
  if (selecting.has(subject.kind) && subject.stateAt('workload', ['spec', 'selector']) !== 'map') return 'the selector';
  const containers = asList(subject.at('template', ['spec', 'containers'])).map(asObject);
  const lacksImage = containers.some((each) => each['image'] === undefined && each['name'] !== proxyName);
  return lacksImage ? 'the image of a container' : undefined;
}
