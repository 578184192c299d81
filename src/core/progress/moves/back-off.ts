// When the mover tries a pod again.
import { isUrgent, type Pending } from './pending.ts';

export interface Try {
  readonly count: number;
  readonly reason: Pending['reason'];
  readonly endedMs: number;
  readonly waitMs: number;
}

/** A hold or a rollback must begin soon after the cause of its refusal has gone, such as an injector that was down. */
const backOff = { firstMs: 5000, longestMs: 3_600_000, rescueMs: 300_000, interruptedMs: 60_000 };

/** A back-off ends when the key changes. The label of the namespace may have caused the refusal. Crashes have their own back-off. */
export const triedKey = (uid: string, of: Pending, hasCrashed = of.hasCrashed === true): string =>
  `${uid} ${of.to} ${of.labelled ?? ''} ${hasCrashed}`;

/** Holds and rollbacks accept more than upgrades, so the back-off of an upgrade does not delay them. */
export function lastTry(tried: ReadonlyMap<string, Try>, uid: string, of: Pending): Try | undefined {
  const last = tried.get(triedKey(uid, of));
  return last && !isUrgent(last) && isRescue(of.reason) ? undefined : last;
}

const isRescue = (reason: Pending['reason']): boolean => reason === 'held' || reason === 'rollback';

export function markStalled(tried: ReadonlyMap<string, Try>, pending: Pending): Pending {
  const wasResumed = (uid: string): boolean => lastTry(tried, uid, pending)?.reason === 'interrupted';
  const isStalled = pending.reason === 'interrupted' && pending.pods.keys().every(wasResumed);
  return isStalled ? { ...pending, isStalled } : pending;
}

/** Nothing checks the new proxy of an interrupted move. So that move does not inherit the back-off of earlier refusals, and its own is short. */
export function againMs(last: Try | undefined, { reason }: Pending): number {
  if (last === undefined) return 0;
  const limitMs = last.reason === 'interrupted' ? backOff.interruptedMs : backOff.firstMs;
  return last.endedMs + (reason === 'interrupted' ? Math.min(last.waitMs, limitMs) : last.waitMs);
}

/** @param pauseMs replaces the back-off */
export function nextTry(last: Try | undefined, { reason }: Pending, nowMs: number, pauseMs?: number): Try {
  const isNewlyInterrupted = reason === 'interrupted' && last?.reason !== reason;
  const count = isNewlyInterrupted ? 0 : (last?.count ?? 0);
  const longestMs = isRescue(reason) ? backOff.rescueMs : backOff.longestMs;
  const waitMs = pauseMs ?? Math.min(backOff.firstMs * 2 ** count, longestMs);
  return { count: count + 1, reason, endedMs: nowMs, waitMs };
}
