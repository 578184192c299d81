// Finds the controllers whose pods the API server rejects after Krispr has changed their label. No roll-out keeps the old pods then, so
// their workload would lose one pod after the other. Controllers report each rejection in an Event.
import { asObject, textAt } from '../../std/json.ts';
import { needsLess, type QuotaRequest, quotaRequestOf } from './quota-request.ts';
import type { Verdict } from './verdict.ts';

/** The field selector of these Events. */
export const failedCreations = 'reason=FailedCreate';

/** Matches the API server's message for a pod that is outside of the minimum, maximum or ratio of a LimitRange. */
const limitRangeFailure = /(?:usage|ratio) per (?:Container|Pod)/;

/** Causes that come from the injection. Policies and webhooks that are down can end by themselves, or affect every revision. */
const injectionCause =
  / is invalid: |webhook "[^"]*(?:sidecar-injector\.istio\.io|inject\.fairway\.dev)" denied|violates PodSecurity .*"istio-|must specify .*istio-/;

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
}

interface Attempt {
  readonly templateHash: string;
  readonly revision: string;
  readonly isRejected: boolean;
  readonly sinceMs: number;
  /** Rejections by the injection since the first one. */
  readonly repeats?: number;
  /** From this time on, an exceeded quota counts as a rejection. */
  readonly quotaCountsFromMs: number;
  /** The size of the rejected pod, until a pod with its own label turns out to be smaller. */
  readonly request?: QuotaRequest | undefined;
}

type Labelled = Pick<Extract<Verdict, { kind: 'label' }>, 'revision' | 'because' | 'movesBack'>;

/** All times are those of the server's clock. */
export class Rejections {
  readonly #attempts = new Map<string, Attempt>();

  /** Krispr has given a pod this revision. */
  labelled({ namespace, uid, templateHash }: Origin, { revision, because, movesBack }: Labelled, nowMs: number): void {
    const key = `${namespace}/${uid}`;
    if (key.length + templateHash.length > maxOriginLength) return;
    const last = this.#attempts.get(key);
    // A quota is often full for other reasons. So it only delays an upgrade, and only that of a pod which can keep its label.
    const mayWait = (because === 'age' || because === 'forced') && !movesBack;
    const quotaCountsFromMs = mayWait
      ? last?.revision === revision
        ? last.quotaCountsFromMs
        : 0
      : nowMs + eventDelayMs;
    this.#attempts.delete(key);
    if (this.#attempts.size >= maxControllers) this.#attempts.delete(this.#attempts.keys().next().value as string);
    this.#attempts.set(key, { templateHash, revision, isRejected: false, sinceMs: nowMs, quotaCountsFromMs });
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

/** Undefined: the new revision is tried again, because pods fail with their own revision too. */
function afterFailure(attempt: Attempt, message: string, nowMs: number): Attempt | undefined {
  const ageMs = nowMs - attempt.sinceMs;
  const isInjection = injectionCause.test(message) || limitRangeFailure.test(message);
  if (!attempt.isRejected) {
    if (ageMs > eventDelayMs) return undefined;
    const request = nowMs >= attempt.quotaCountsFromMs ? quotaRequestOf(message) : undefined;
    return isInjection || request !== undefined ? { ...attempt, isRejected: true, sinceMs: nowMs, request } : attempt;
  }
  if (message.includes('exceeded quota')) return afterFullQuota(attempt, quotaRequestOf(message), nowMs);
  if (ageMs <= settleMs) return attempt;
  const { repeats = 0 } = attempt;
  return isInjection && repeats < mostRepeats ? { ...attempt, repeats: repeats + 1 } : undefined;
}

/** If pods with their own label are as large, the new revision is not the cause. */
function afterFullQuota(attempt: Attempt, request: QuotaRequest | undefined, nowMs: number): Attempt {
  if (attempt.request === undefined || request === undefined) return attempt;
  if (needsLess(request, { than: attempt.request })) return { ...attempt, request: undefined };
  if (nowMs - attempt.sinceMs <= settleMs) return attempt;
  return { ...attempt, isRejected: false, sinceMs: nowMs, quotaCountsFromMs: nowMs + retryAfterMs };
}
