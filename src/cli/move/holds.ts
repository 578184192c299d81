// Reads the hold of a namespace: at the start of a call, and again before each pod, because a hold is how a team stops a move.
import type { MoveContext, PodMove } from '../../apps/mover/move-context.ts';
import { activeHolds, describeHold, type RevisionFacts, wantedRevision } from '../../core/rollout/hold/index.ts';
import { holdConfigMapsOf } from '../shared/cluster-objects.ts';

type Reader = Pick<MoveContext, 'cluster' | 'nowMs'>;

/** The revision of the namespace, and its hold. */
export async function readWanted({ cluster, nowMs }: Reader, namespace: string, rules: RevisionFacts['rules']) {
  const holds = activeHolds(await holdConfigMapsOf(cluster, namespace), nowMs());
  return wantedRevision(namespace, { rules, holds, served: undefined });
}

/** Undefined if no hold keeps the pod from its destination. */
export async function readHoldObstacle(
  reader: Reader,
  { namespace, destination }: Pick<PodMove, 'namespace' | 'destination'>,
  rules: RevisionFacts['rules'],
): Promise<string | undefined> {
  const { hold } = (await readWanted(reader, namespace, rules)) ?? {};
  return hold === undefined || hold.revision === destination.revision ? undefined : describeHold(hold);
}
