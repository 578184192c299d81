// Finds the controllers whose pods the API server rejects after Krispr has changed their label. No roll-out keeps the old pods then, so
// their workload would lose one pod after the other. Controllers report each rejection in an Event.
import { asObject, textAt } from '../../std/json.ts';

/** The field selector of these Events. */
export const failedCreations = 'reason=FailedCreate';

/** Matches the API server's message for a pod that is outside of the minimum, maximum or ratio of a LimitRange. */
const limitRangeFailure = /(?:usage|ratio) per (?:Container|Pod)/;

/** Causes that come from the injection. Full quotas, policies and webhooks that are down can end by themselves, or affect every revision. */
const injectionCause =
  / is invalid: |webhook "[^"]*(?:sidecar-injector\.istio\.io|inject\.fairway\.dev)" denied|violates PodSecurity .*"istio-|must specify .*istio-/;

/** A quota is often full for other reasons, so this counts only for a pod that grows. */
const sizeQuotaFailure = /exceeded quota: \S+ requested: \S*(?:cpu|memory)=/;

/** The time from a review to the Event about its pod, at most. */
const eventDelayMs = 60_000;
/** Earlier Events can still be about pods with the new label, because a controller tries again within milliseconds. */
const settleMs = 2000;
/** Each other replica of the server labels a pod too, before it knows of the rejection. */
const mostRepeats = 4;
/** Longer than the longest back-off of a controller, which is 1,000 s. */
const retryAfterMs = 1_200_000;
const maxControllers = 10_000;
/** Every client can send reviews with invented owners. */
const maxOriginLength = 300;

/** The pods of one template of a controller. */
export interface Origin {
  /** A tenant can write the uid of any controller into its own pods and Events. */
  readonly namespace: string;
  readonly uid: string;
  /** A StatefulSet or DaemonSet keeps its uid when its template changes. */
  readonly templateHash: string;
  /** See `growsInUpgrade`. */
  readonly grows?: boolean;
}

interface Attempt {
  readonly templateHash: string;
  readonly revision: string;
  readonly grows: boolean;
  readonly isRejected: boolean;
  readonly sinceMs: number;
  /** Rejections by the injection since the first one. */
  readonly repeats?: number;
}

/** All times are those of the server's clock. */
export class Rejections {
  readonly #attempts = new Map<string, Attempt>();

  /** Krispr has given a pod this revision. */
  labelled({ namespace, uid, templateHash, grows = false }: Origin, revision: string, nowMs: number): void {
    const key = `${namespace}/${uid}`;
    if (key.length + templateHash.length > maxOriginLength) return;
    this.#attempts.delete(key);
    if (this.#attempts.size >= maxControllers) this.#attempts.delete(this.#attempts.keys().next().value as string);
    this.#attempts.set(key, { templateHash, revision, grows, isRejected: false, sinceMs: nowMs });
  }

  /** Takes a new or changed Event of `failedCreations`. */
  failed(event: unknown, nowMs: number): void {
    const { metadata, involvedObject } = asObject(event);
    const key = `${textAt(asObject(metadata), 'namespace')}/${textAt(asObject(involvedObject), 'uid')}`;
    const attempt = this.#attempts.get(key);
    if (attempt === undefined) return;
    const next = afterFailure(attempt, textAt(asObject(event), 'message')?.slice(0, 2000) ?? '', nowMs);
    if (next === undefined) this.#attempts.delete(key);
    else this.#attempts.set(key, next);
  }

  /** Whether such a pod was rejected with this revision in the last 20 minutes. */
  has({ namespace, uid, templateHash }: Origin, revision: string, nowMs: number): boolean {
    const attempt = this.#attempts.get(`${namespace}/${uid}`);
    if (attempt?.isRejected !== true || nowMs - attempt.sinceMs >= retryAfterMs) return false;
    return attempt.revision === revision && attempt.templateHash === templateHash;
  }
}

/** Undefined: the new revision is tried again, because pods fail with their own revision too. A full quota does not show that. */
function afterFailure(attempt: Attempt, message: string, nowMs: number): Attempt | undefined {
  const ageMs = nowMs - attempt.sinceMs;
  const isInjection = injectionCause.test(message) || limitRangeFailure.test(message);
  if (!attempt.isRejected) {
    if (ageMs > eventDelayMs) return undefined;
    const isCause = isInjection || (attempt.grows && sizeQuotaFailure.test(message));
    return isCause ? { ...attempt, isRejected: true, sinceMs: nowMs } : attempt;
  }
  if (ageMs <= settleMs || message.includes('exceeded quota')) return attempt;
  const { repeats = 0 } = attempt;
  return isInjection && repeats < mostRepeats ? { ...attempt, repeats: repeats + 1 } : undefined;
}
