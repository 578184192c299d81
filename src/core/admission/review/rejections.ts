// Finds the controllers whose pods the API server rejects after Krispr has changed their label. No roll-out keeps the old pods then, so
// their workload would lose one pod after the other. Controllers report each rejection in an Event.
import { asObject, textAt } from '../../std/json.ts';

/** The field selector of these Events. */
export const failedCreations = 'reason=FailedCreate';

/** Causes that come from the injection. Full quotas, policies and webhooks that are down can end by themselves, or affect every revision. */
const injectionCause =
  / is invalid: |webhook "[^"]*(?:sidecar-injector\.istio\.io|inject\.fairway\.dev)" denied|violates PodSecurity .*"istio-|must specify .*istio-|maximum \w+ usage per /;

/** The time from a review to the Event about its pod, at most. */
const eventDelayMs = 60_000;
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
}

/** All times are those of the server's clock. */
export class Rejections {
  readonly #attempts = new Map<string, Attempt>();

  /** Krispr has given a pod this revision. */
  labelled({ namespace, uid, templateHash }: Origin, revision: string, nowMs: number): void {
    const key = `${namespace}/${uid}`;
    if (key.length + templateHash.length > maxOriginLength) return;
    this.#attempts.delete(key);
    if (this.#attempts.size >= maxControllers) this.#attempts.delete(this.#attempts.keys().next().value as string);
    this.#attempts.set(key, { templateHash, revision, isRejected: false, sinceMs: nowMs });
  }

  /**
   * Takes a new or changed Event of `failedCreations`. If pods then fail for another cause, their own revision may be broken, so the
   * new one is tried again. Further rejections by the injection do not show that: another replica may have labelled those pods.
   */
  failed(event: unknown, nowMs: number): void {
    const { metadata, involvedObject } = asObject(event);
    const key = `${textAt(asObject(metadata), 'namespace')}/${textAt(asObject(involvedObject), 'uid')}`;
    const attempt = this.#attempts.get(key);
    if (attempt === undefined) return;
    const message = textAt(asObject(event), 'message')?.slice(0, 2000) ?? '';
    const isInjection = injectionCause.test(message);
    const isOver = attempt.isRejected
      ? !isInjection && !message.includes('exceeded quota')
      : nowMs - attempt.sinceMs > eventDelayMs;
    if (isOver) this.#attempts.delete(key);
    else if (isInjection && !attempt.isRejected)
      this.#attempts.set(key, { ...attempt, isRejected: true, sinceMs: nowMs });
  }

  /** Whether such a pod was rejected with this revision in the last 20 minutes. */
  has({ namespace, uid, templateHash }: Origin, revision: string, nowMs: number): boolean {
    const attempt = this.#attempts.get(`${namespace}/${uid}`);
    if (attempt?.isRejected !== true || nowMs - attempt.sinceMs >= retryAfterMs) return false;
    return attempt.revision === revision && attempt.templateHash === templateHash;
  }
}
