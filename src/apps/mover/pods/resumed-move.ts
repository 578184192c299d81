// Decides how the mover continues or abandons a move that has begun earlier.
import type { Move } from '../../../core/progress/moves/index.ts';
import { addressKey, type Pod, recordOf } from '../../../core/sidecar/handover/index.ts';
import { proxyRevision, revisionName } from '../../../core/workload/index.ts';
import type { PodMove } from '../move-context.ts';
import { chooseWay, type WayContext } from './choose-way.ts';

/** The move that the pod records is finished or taken back. An upgrade to a third revision has to wait for its turn. */
export async function chooseResumed(
  context: WayContext,
  pod: Pod,
  { namespace, to: wanted, isRecalled, reason }: Move,
) {
  const recorded = revisionName(proxyRevision(pod.metadata) ?? '');
  const to = isRecalled === true || wanted === recordOf(pod)?.from.revision ? wanted : recorded;
  const wasRescue = recordOf(pod)?.isRescue === true;
  // A move that undoes an upgrade is a rescue. One that undoes a rescue is an upgrade.
  const isRescue = isRecalled === true || (to === recorded ? wasRescue : !wasRescue);
  const request = { namespace, ways: ['in-place'], hasBegun: true } as const;
  let choice = await chooseWay(context, pod, { ...request, to, isUrgent: isRescue });
  // Otherwise a move that has been stopped would leave the pod on its bridge.
  if (isRecalled === true && choice.kind === 'refused')
    choice = await chooseWay(context, pod, { ...request, to: recorded });
  const continuesUpgrade = reason === 'interrupted' && !isRescue && !wasRescue;
  return choice.kind === 'in-place' ? { ...choice, move: { ...choice.move, continuesUpgrade } } : choice;
}

/** Returns the recorded move, marked as failed. It starts no bridge, and restarts the pod's own proxy with its present image. */
export function abandonedMove(
  pod: Pod,
  { namespace, because: failure }: Readonly<Record<'namespace' | 'because', string>>,
): PodMove {
  const { name, uid, annotations = {} } = pod.metadata;
  const { revision = '', image = '' } = recordOf(pod) ?? {};
  const destination = { revision, image, address: annotations[addressKey] ?? '' };
  return { namespace, name, uid, destination, injected: pod, isRescue: true, failure };
}
