// Which workloads the results of moves stop, and for how long.
import type { Way } from '../../rollout/fleet/index.ts';
import { cutText } from '../../std/cut-text.ts';
import { dayMs } from '../../std/duration.ts';
import { escapeControls } from '../../std/escape-controls.ts';
import { withoutUndefined } from '../../std/json.ts';
import { formatRfc3339, parseRfc3339 } from '../../std/rfc3339.ts';
import { validRevisionName } from '../../workload/index.ts';
import { endsWithMove, isFailure, type Stop } from '../index.ts';
import { stopsOthersTest } from './limits.ts';
import { type Move, type Pending, stopKey } from './pending.ts';

export type MoveResult =
  /** `staysBecause`: why a bridge still serves the pod. `uncheckedBecause`: why the proxy of a new pod was not checked. */
  | {
      readonly kind: 'moved';
      readonly way: Way;
      /** Set if the mover first had to finish an earlier move: the revision of that move. */
      readonly to?: string;
      readonly staysBecause?: string;
      readonly uncheckedBecause?: string;
      /** Why a move in place has failed before the pod was replaced. */
      readonly earlierFailure?: string;
    }
  /** `pauseMs`: no pod of the workload is tried for this time. `hasEnded`: its application has ended and will not restart. */
  | ({
      readonly kind: 'failed' | 'refused';
      readonly way: Way;
      readonly to?: string;
      readonly because: string;
      readonly pauseMs?: number | undefined;
      readonly hasEnded?: true;
      /** See `Refusal`. */
      readonly isLasting?: true;
    } & Pick<Stop, 'remedy' | 'cause'>)
  /** Nothing is wrong with the pod. For example, it is starting or has gone. `isSoon`: the next try gets no back-off. */
  | { readonly kind: 'later'; readonly because: string; readonly isSoon?: true };

/** Most refusals also end when a pod of the workload is marked as moving. A try alone is not enough, because most are refused again. */
export function remainingStops(stops: readonly Stop[], pending: readonly Pending[], nowMs: number): readonly Stop[] {
  const mayWait = mayWaitTest(pending);
  const begun = new Set(pending.filter(({ reason }) => reason === 'interrupted').map(stopKey));
  const stopsOthers = stopsOthersTest(stops, pending);
  return stops.flatMap((stop) => {
    if (endsWithMove(stop) && begun.has(stopKey(stop))) return [];
    // Jobs also fail for their own reasons, so they must not stop a cluster for long.
    if (stop.keptUntil !== undefined) return nowMs < (parseRfc3339(stop.keptUntil) ?? 0) ? stop : [];
    if (mayWait(stop)) return stop;
    // The stop may still count for other workloads. Without `from`, Krispr does not downgrade pods that have arrived.
    const { from: _, ...counted } = stop;
    return stopsOthers(stop) ? counted : [];
  });
}

/** Whether a workload may still wait for a revision. That is assumed while pods of its namespace have unknown owners. */
export function mayWaitTest(pending: readonly Pending[]): (move: Parameters<typeof stopKey>[0]) => boolean {
  const workloads = new Set(pending.map(stopKey));
  const unread = new Set(pending.filter(({ isOwnerUnread }) => isOwnerUnread).map(({ namespace }) => namespace));
  return (move) => workloads.has(stopKey(move)) || unread.has(move.namespace);
}

export function stopsAfter(stops: readonly Stop[], begun: Move, result: MoveResult, nowMs: number): readonly Stop[] {
  // The failure of an earlier move must not stop moves to the revision that is wanted now, such as that of a hold.
  const earlier = result.kind === 'failed' ? result.to : undefined;
  const move = { ...begun, to: earlier ?? begun.to };
  const before = stops.find((stop) => stopKey(stop) === stopKey(move));
  if (result.kind === 'later') return stops;
  const isReplaced = before?.keptUntil !== undefined && result.kind === 'failed';
  if (before !== undefined && isFailure(before) && !isReplaced) return stops;
  const others = stops.filter((stop) => stop !== before);
  if (result.kind === 'moved') return others;
  const { namespace, kind, name, to, pod } = move;
  // On the way back, the revision that the pod leaves is the likelier cause.
  if (result.hasEnded === true && move.isBackward) return stops;
  const [message, remedy] = [shortened(`${pod.name}: ${result.because}`), shortened(remedyOf(move, result))];
  const from = result.kind === 'failed' && earlier === undefined ? validRevisionName(move.from) : undefined;
  const keptUntil = result.hasEnded === true ? formatRfc3339(nowMs + dayMs) : undefined;
  const more = withoutUndefined({ cause: result.cause, from, keptUntil });
  return [...others, { namespace, kind, name, to, because: `move-${result.kind}`, message, remedy, ...more }];
}

/** Krispr's webhook gives new pods the old revision, unless their template or namespace has the label of the new one. */
export function remedyOf(move: Pending, { kind, remedy, to: earlier }: Unmoved): string {
  const { namespace, from, to, leavesRetired } = move;
  // With `earlier`, the move that has failed led to another revision.
  if (kind !== 'failed' || earlier !== undefined || !isUpgrade(move)) return remedy;
  if (leavesRetired) return `${remedy}. New pods get ${to}, because ${validRevisionName(from)} is retired`;
  const hold = `fairway hold -n ${namespace} --revision ${validRevisionName(from)} --because REASON`;
  return `${remedy}. New pods may still get ${to}; to prevent that, run in this cluster: ${hold}`;
}

/** Also one that has begun earlier. */
function isUpgrade({ reason, from, to, isHeld, isBackward }: Pending): boolean {
  return reason === 'upgrade' || (from !== to && !isHeld && !isBackward);
}

type Unmoved = Extract<MoveResult, { readonly remedy: string }>;

const shortened = (text: string): string => cutText(escapeControls(text), 400);
