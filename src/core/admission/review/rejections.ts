// Finds the controllers whose pods the API server rejects after Krispr has changed their label or added the shutdown guard. No roll-out keeps
// the old pods then, so their workload would lose one pod after the other. Controllers report each rejection in an Event.
import { asObject, textAt } from '../../std/json.ts';
import type { Labels } from '../../workload/index.ts';

/** The field selector of these Events. */
export const failedCreations = 'reason=FailedCreate';

/** Matches the API server's message for a pod that is outside of the minimum, maximum or ratio of a LimitRange. */
const limitRangeFailure = /(?:usage|ratio) per (?:Container|Pod)/;

/** Causes that come from the injection. Full quotas, policies and webhooks that are down can end by themselves, or affect every revision. */
const injectionCause =
  / is invalid: |webhook "[^"]*(?:sidecar-injector\.istio\.io|inject\.fairway\.dev)" denied|violates PodSecurity .*"istio-|must specify .*istio-/;

/** A later webhook has merged its own hook into that of the guard, or a policy forbids the hook or the longer grace period. */
export function mayRejectGuard(message: string): boolean {
  if (/spec\.containers\[\d+\]\.lifecycle\.preStop/.test(message)) return true;
  const policy = /denied (?:the )?request.*(?:preStop|grace ?period|(?<![\w/-])lifecycle(?![\w/-]))/is;
  return policy.test(message) && !injectionCause.test(message);
}

/** The time from a review to the Event about its pod, at most. */
const eventDelayMs = 60_000;
/** Earlier Events can still be about pods with the new label, because a controller tries again within milliseconds. */
const settleMs = 2000;
/** Each other replica of the server labels a pod too, before it knows of the rejection. */
const mostRepeats = 4;
/** Each other replica can add the guard once, so this many repeats do not count against the label. More would delay the label's fallback. */
const otherReplicas = 2;
/** Longer than the longest back-off of a controller, which is 1,000 s. */
const retryAfterMs = 1_200_000;
const maxControllers = 10_000;
/** Every client can send reviews with invented owners. */
export const maxOriginLength = 300;

/** The pods of one template of a controller. */
export interface Origin {
  /** A tenant can write the uid of any controller into its own pods and Events. */
  readonly namespace: string;
  readonly uid: string;
  /** A StatefulSet or DaemonSet keeps its uid when its template changes. */
  readonly templateHash: string;
}

export function templateHashOf(labels: Labels): string {
  return labels['controller-revision-hash'] ?? '';
}

interface Attempt {
  readonly templateHash: string;
  /** Empty for the guard and the fallback. */
  readonly revision: string;
  readonly isRejected: boolean;
  readonly sinceMs: number;
  /** Counts later rejections that Krispr's change can cause. */
  readonly repeats?: number;
}

type Attempts = Map<string, Attempt>;

/** All times are those of the server's clock. */
export class Rejections {
  readonly #labels: Attempts = new Map();
  readonly #kinds: Attempts = new Map();
  readonly #guards: Attempts = new Map();
  readonly #fallbacks: Attempts = new Map();

  /** Krispr has given a pod this revision. */
  labelled(origin: Origin, revision: string, nowMs: number): void {
    begin(this.#labels, origin, revision, nowMs);
  }

  /** Krispr has given a pod this revision with the kind of sidecar of its predecessors. */
  keptKind(origin: Origin, revision: string, nowMs: number): void {
    begin(this.#kinds, origin, revision, nowMs);
  }

  guarded(origin: Origin, nowMs: number): void {
    begin(this.#guards, origin, '', nowMs);
  }

  /** Krispr has given a pod the revision of the running pods, because the new proxy fails. */
  fellBack(origin: Origin, nowMs: number): void {
    begin(this.#fallbacks, origin, '', nowMs);
  }

  /** Takes a new or changed Event of `failedCreations`. The guard and the kind are given up before the label, so that the workload still moves. */
  failed(event: unknown, nowMs: number): void {
    const { metadata, involvedObject } = asObject(event);
    const key = `${textAt(asObject(metadata), 'namespace')}/${textAt(asObject(involvedObject), 'uid')}`;
    const message = textAt(asObject(event), 'message')?.slice(0, 2000) ?? '';
    fail(this.#fallbacks, key, { message, nowMs, isCause: !isFullQuota(message) });
    const mayBeGuard = mayRejectGuard(message);
    const guard = fail(this.#guards, key, { message, nowMs, isCause: mayBeGuard });
    if (mayBeGuard && guard?.isRejected === true && (guard.repeats ?? 0) <= otherReplicas) return;
    const failure = { message, nowMs, isCause: injectionCause.test(message) || limitRangeFailure.test(message) };
    const kind = fail(this.#kinds, key, failure);
    const mayBeKind = kind?.isRejected === true && kind.repeats === undefined;
    if (!mayBeKind) fail(this.#labels, key, failure);
  }

  /** Whether such a pod was rejected with this revision in the last 20 minutes. */
  has(origin: Origin, revision: string, nowMs: number): boolean {
    return latestRejected(this.#labels, origin, nowMs)?.revision === revision;
  }

  /** Whether a pod was rejected after `fellBack`, in the last 20 minutes. Every reason but a full quota counts, because the old injector may be down. */
  hasRejectedFallback(origin: Origin, nowMs: number): boolean {
    return latestRejected(this.#fallbacks, origin, nowMs) !== undefined;
  }

  /** As `has`, for a pod that kept its kind of sidecar. */
  hasKeptKind(origin: Origin, revision: string, nowMs: number): boolean {
    return latestRejected(this.#kinds, origin, nowMs)?.revision === revision;
  }

  /** As `has`, for a pod with the shutdown guard. */
  hasGuarded(origin: Origin, nowMs: number): boolean {
    return latestRejected(this.#guards, origin, nowMs) !== undefined;
  }
}

function begin(attempts: Attempts, { namespace, uid, templateHash }: Origin, revision: string, nowMs: number): void {
  const key = `${namespace}/${uid}`;
  if (key.length + templateHash.length > maxOriginLength) return;
  setNewest(attempts, key, { templateHash, revision, isRejected: false, sinceMs: nowMs });
}

/** Sets the entry of a controller. Removes the oldest one if the map is full. */
export function setNewest<T>(entries: Map<string, T>, key: string, value: T): void {
  entries.delete(key);
  if (entries.size >= maxControllers) entries.delete(entries.keys().next().value as string);
  entries.set(key, value);
}

function latestRejected(attempts: Attempts, { namespace, uid, templateHash }: Origin, nowMs: number) {
  const attempt = attempts.get(`${namespace}/${uid}`);
  const isRecent = attempt?.isRejected === true && nowMs - attempt.sinceMs < retryAfterMs;
  return isRecent && attempt.templateHash === templateHash ? attempt : undefined;
}

interface Failure {
  readonly message: string;
  /** Krispr's change can cause this message. */
  readonly isCause: boolean;
  readonly nowMs: number;
}

function fail(attempts: Attempts, key: string, failure: Failure): Attempt | undefined {
  const attempt = attempts.get(key);
  const next = attempt && afterFailure(attempt, failure);
  if (next === undefined) attempts.delete(key);
  else attempts.set(key, next);
  return next;
}

/** Undefined: the change is tried again, because pods fail without it too. A full quota does not show that. */
function afterFailure(attempt: Attempt, { message, isCause, nowMs }: Failure): Attempt | undefined {
  const ageMs = nowMs - attempt.sinceMs;
  if (!attempt.isRejected) {
    if (ageMs > eventDelayMs) return undefined;
    return isCause ? { ...attempt, isRejected: true, sinceMs: nowMs } : attempt;
  }
  if (ageMs <= settleMs || isFullQuota(message)) return attempt;
  const { repeats = 0 } = attempt;
  return isCause && repeats < mostRepeats ? { ...attempt, repeats: repeats + 1 } : undefined;
}

function isFullQuota(message: string): boolean {
  return message.includes('exceeded quota');
}
