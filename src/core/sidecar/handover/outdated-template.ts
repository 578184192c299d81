// Whether the controller of a pod would replace it during the restart of its proxy. A roll-out stops at the first new pod that does not
// get ready. But some controllers replace each old pod that is not ready, whatever maxUnavailable says. Sources in Kubernetes:
// pkg/controller/daemon/update.go, and pkg/controller/statefulset/stateful_set_control.go.
import { type JsonObject, objectAt, textAt, textsAt } from '../../std/json.ts';
import { ownerOf } from '../../workload/index.ts';
import { isPodReady, type Pod } from './pod.ts';

const outdatedTests = new Map([
  ['DaemonSet', isOutdatedDaemon],
  ['StatefulSet', isOutdatedMember],
]);

/** False if the pod's controller is of another kind, or if the pod is not ready anyway. */
export function needsRollOutCheck(pod: Pod): boolean {
  return outdatedTests.has(ownerOf(pod)?.kind ?? '') && isPodReady(pod);
}

export interface RollOut {
  /** Why the proxy must not restart. */
  readonly obstacle?: string | undefined;
  /** The roll-out has not reached the pod yet. */
  readonly isOutdated?: boolean;
}

/** What a roll-out of its controller means for the pod. */
export function rollOutOf(pod: Pod, controller: JsonObject): RollOut {
  return { obstacle: rollOutObstacle(pod, controller), isOutdated: awaitsRollOut(pod, controller) };
}

/** Why the proxy must not restart; undefined if it may. */
function rollOutObstacle(pod: Pod, controller: JsonObject): string | undefined {
  const { kind = '', name } = ownerOf(pod) ?? {};
  return replacesUnavailable(pod, controller) && awaitsRollOut(pod, controller)
    ? `the roll-out of ${kind} ${name} has not finished, and would replace the pod while its proxy restarts`
    : undefined;
}

function awaitsRollOut(pod: Pod, controller: JsonObject): boolean {
  return isRolling(controller) && outdatedTests.get(ownerOf(pod)?.kind ?? '')?.(pod, controller) === true;
}

function isRolling(controller: JsonObject): boolean {
  return textAt(objectAt(objectAt(controller, 'spec'), 'updateStrategy'), 'type') !== 'OnDelete';
}

/** A deleted pod comes back from the new template. If that is broken, no pod may be left. */
export const rollOutHint = 'do not delete the pod. Wait for the roll-out; if it is stuck, repair or undo it';

/** Whether a roll-out of the controller replaces all unavailable pods at once. With OrderedReady, a StatefulSet waits for each. */
export function replacesUnavailable(pod: Pod, controller: JsonObject): boolean {
  const isParallel = objectAt(controller, 'spec')['podManagementPolicy'] === 'Parallel';
  return isRolling(controller) && (ownerOf(pod)?.kind === 'DaemonSet' || isParallel);
}

/** After `kubectl rollout undo`, pods are current although they have an older generation. Only the status shows that. */
function isOutdatedDaemon({ metadata }: Pod, daemonSet: JsonObject): boolean {
  const generation = textsAt(objectAt(daemonSet, 'metadata'), 'annotations')[
    'deprecated.daemonset.template.generation'
  ];
  const { updatedNumberScheduled = 0, currentNumberScheduled = 0 } = objectAt(daemonSet, 'status');
  const isUnfinished = Number(updatedNumberScheduled) < Number(currentNumberScheduled);
  return isUnfinished && metadata.labels?.['pod-template-generation'] !== generation;
}

function isOutdatedMember(pod: Pod, statefulSet: JsonObject): boolean {
  const { isCovered, isOld } = memberOf(pod, statefulSet);
  return isCovered && isOld;
}

/** Whether the partition of a StatefulSet would create the pod again from the template that it had, instead of the present one. */
export function keepsOldTemplate(pod: Pod, controller: JsonObject): boolean {
  const { isCovered, isOld } = memberOf(pod, controller);
  return ownerOf(pod)?.kind === 'StatefulSet' && !isCovered && isOld;
}

/** `isCovered`: the pod is not below the partition. `isOld`: its template is not the present one. */
function memberOf({ metadata: { name, labels = {} } }: Pod, statefulSet: JsonObject) {
  const spec = objectAt(statefulSet, 'spec');
  const { partition = 0 } = objectAt(objectAt(spec, 'updateStrategy'), 'rollingUpdate');
  const { start = 0 } = objectAt(spec, 'ordinals');
  const isCovered = Number(name.split('-').at(-1)) >= Number(start) + Number(partition);
  const isOld = labels['controller-revision-hash'] !== textAt(objectAt(statefulSet, 'status'), 'updateRevision');
  return { isCovered, isOld };
}
