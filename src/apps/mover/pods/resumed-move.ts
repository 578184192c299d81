// Decides how the mover continues or abandons a move that has begun earlier.
import type { Move } from '../../../core/progress/moves/index.ts';
import { injectedLikeBridge, type Pod, recordedDestination, recordOf } from '../../../core/sidecar/handover/index.ts';
import { TransientError, UsageError } from '../../../core/std/errors.ts';
import { proxyRevision, revisionName } from '../../../core/workload/index.ts';
import type { PodMove } from '../move-context.ts';
import { chooseWay, type WayContext } from './choose-way.ts';

/** The move that the pod records is finished or taken back. An upgrade to a third revision has to wait for its turn. */
export async function chooseResumed(context: WayContext, pod: Pod, move: Move): ReturnType<typeof chooseWay> {
  const { namespace, to: wanted, isRecalled, reason } = move;
  const recorded = revisionName(proxyRevision(pod.metadata) ?? '');
  const to = isRecalled === true || wanted === recordOf(pod)?.from.revision ? wanted : recorded;
  const wasRescue = recordOf(pod)?.isRescue === true;
  // A move that undoes an upgrade is a rescue. One that undoes a rescue is an upgrade.
  const isRescue = isRecalled === true || (to === recorded ? wasRescue : !wasRescue);
  const request = { namespace, ways: ['in-place'], hasBegun: true } as const;
  const unchecked = reason === 'interrupted' ? uncheckedChoice(pod, namespace) : undefined;
  let choice = await chooseWay(context, pod, { ...request, to, isUrgent: isRescue }).catch((error: unknown) => {
    // One failed request must not turn the way back into an upgrade.
    if (unchecked === undefined || to !== recorded || !isFailedCheck(error)) throw error;
    return unchecked;
  });
  // Otherwise a move that has been stopped would leave the pod on its bridge.
  if (isRecalled === true && choice.kind === 'refused' && unchecked === undefined)
    choice = await chooseWay(context, pod, { ...request, to: recorded });
  if (choice.kind === 'refused') return unchecked ?? choice;
  const continuesUpgrade = reason === 'interrupted' && !isRescue && !wasRescue;
  return choice.kind === 'in-place' ? { ...choice, move: { ...choice.move, continuesUpgrade } } : choice;
}

export function isFailedCheck(error: unknown): error is Error {
  return error instanceof TransientError || error instanceof UsageError;
}

/** A move whose bridge runs has passed its checks before. It has to continue, because only a running move notices that the bridge breaks the pod. */
function uncheckedChoice(pod: Pod, namespace: string) {
  const injected = injectedLikeBridge(pod);
  const isRescue = recordOf(pod)?.isRescue === true;
  const move = injected && { ...recordedMove(pod, namespace), injected, isRescue, continuesUpgrade: !isRescue };
  return move && ({ kind: 'in-place', move, warnings: [] } as const);
}

function recordedMove(pod: Pod, namespace: string) {
  return { namespace, name: pod.metadata.name, uid: pod.metadata.uid, destination: recordedDestination(pod) };
}

/** Returns the recorded move, marked as failed. It starts no bridge, and restarts the pod's own proxy with its present image. */
export function abandonedMove(
  pod: Pod,
  { namespace, because: failure }: Readonly<Record<'namespace' | 'because', string>>,
): PodMove {
  return { ...recordedMove(pod, namespace), injected: pod, isRescue: true, failure };
}
