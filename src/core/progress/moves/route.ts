// From which revision to which a group of pods moves, and in which direction that is.
import { type Fleet, remutateAfterMs } from '../../rollout/fleet/index.ts';
import { isLowerVersion } from '../../rollout/plan/index.ts';
import { revisionBeforeMove } from '../../workload/index.ts';
import type { Replicas } from './pod-index.ts';

export interface Route {
  readonly from: string;
  readonly to: string;
  readonly bucket: string;
  /** An upgrade to a higher version. Others lead to a lower version, or to one that is not known. */
  readonly isForward?: true;
  /** A move to a lower version, for whatever reason. */
  readonly isBackward?: true;
  /** `from` is retired, so no hold can name it. */
  readonly leavesRetired?: true;
  /** For an upgrade at a pace that is a duration: how long new pods keep the old revision after a deploy. */
  readonly remutateAfterMs?: number;
}

/** @param reason that of `Pending` */
export function routeOf(
  { metadata, revision }: Replicas,
  target: { readonly revision: string; readonly bucket: string } | undefined,
  reason: string,
  fleet: Fleet,
): Route {
  const { revision: to = revision, bucket = '' } = target ?? {};
  // The record of a move that has begun already names its destination. A rescue that takes over from `fairway move` starts there.
  const hasBegun = to === revision && reason !== 'held' && reason !== 'rollback';
  const from = (hasBegun && revisionBeforeMove(metadata)) || revision;
  const isUpgrade = reason === 'upgrade';
  const afterMs = isUpgrade && typeof fleet.mover.pace === 'number' ? remutateAfterMs(fleet, bucket, from) : 0;
  return {
    from,
    to,
    bucket,
    ...(isUpgrade && isLowerVersion(from, to, fleet) && { isForward: true }),
    ...(isLowerVersion(to, from, fleet) && { isBackward: true }),
    ...(fleet.revisions?.get(from)?.retired === true && { leavesRetired: true }),
    ...(afterMs > 0 && { remutateAfterMs: afterMs }),
  };
}
