// Lets only one call move a pod at a time. The pod's record names that call. A later call takes over at once, because
// it cannot know whether the earlier one still runs.
import { claimedMetadata, type Metadata, type Pod, recordKey, recordOf } from '../../core/sidecar/handover/index.ts';
import { TransientError } from '../../core/std/errors.ts';
import type { PodClient } from './pod-client.ts';

/** A call that takes over needs longer than this to replace a proxy. */
const validMs = 3000;

/** A request to a proxy was not sent, because the call may have lost its claim. The proxy is not to blame. */
export class ClaimError extends TransientError {}

export class Claim {
  readonly id: string = crypto.randomUUID();
  readonly #pod: PodClient;
  readonly #nowMs: () => number;
  #isTaken = false;
  /** The record without the ID that this call has written, or has tried to; null removes the record. */
  #released: string | null | undefined;
  #resourceVersion: string | undefined;
  /** The start of the last read that confirmed this claim. */
  #confirmedMs = Number.NEGATIVE_INFINITY;

  constructor(pod: PodClient, nowMs: () => number) {
    this.#pod = pod;
    this.#nowMs = nowMs;
  }

  /** Whether another call has taken over. It may have finished already. */
  isLost(pod: Pod): boolean {
    const isOwn = recordOf(pod)?.call === this.id;
    this.#isTaken ||= isOwn;
    return this.#isTaken && !isOwn && (pod.metadata.annotations?.[recordKey] ?? null) !== this.#released;
  }

  /** Returns whether the pod has changed. A pod without a record gets the ID together with its first record. */
  async take(pod: Pod): Promise<boolean> {
    if (this.#isTaken || recordOf(pod) === undefined) return false;
    this.#resourceVersion = pod.metadata.resourceVersion;
    await this.hold(claimedMetadata(pod, this.id));
    return true;
  }

  /**
   * Call it before each change, because an observation can take seconds.
   * @throws TransientError if the record has changed since
   */
  async confirm({ metadata }: Pod): Promise<void> {
    const beganMs = this.#nowMs();
    const present = (await this.#pod.read())?.metadata;
    if (present?.annotations?.[recordKey] !== metadata.annotations?.[recordKey])
      throw new TransientError(`something else changes the annotation ${recordKey}`);
    this.#resourceVersion = present?.resourceVersion;
    this.#confirmedMs = beganMs;
  }

  /**
   * Call it before a request that changes a proxy, because a proxy cannot reject a late request. After two slow reads, the request is sent
   * anyway. Otherwise a slow API server would block the move.
   * @throws ClaimError if another call has taken over, or if the pod cannot be read
   */
  async renew(): Promise<void> {
    for (let reads = 0; reads < 2 && this.#nowMs() - this.#confirmedMs > validMs; reads++) {
      const beganMs = this.#nowMs();
      const pod = await this.#pod.read().catch((cause: Error) => {
        throw new ClaimError(cause.message, { cause });
      });
      if (pod === undefined || this.isLost(pod)) throw new ClaimError('another call has taken over the move');
      this.#confirmedMs = beganMs;
    }
  }

  /** With this metadata, the API server rejects a patch if the pod has changed since `confirm`. */
  guard(metadata: object): object {
    return { ...metadata, resourceVersion: this.#resourceVersion };
  }

  /** Writes metadata if the pod has not changed since `confirm`. */
  async write(metadata: object): Promise<void> {
    await this.#pod.patch({ metadata: this.guard(metadata) });
  }

  /** Writes a record with the ID. */
  async hold(metadata: object): Promise<void> {
    await this.write(metadata);
    this.#isTaken = true;
  }

  /** Writes a record without the ID, or removes the record. */
  async release(pod: Pod, metadata: Metadata): Promise<void> {
    await this.confirm(pod);
    this.#released = metadata.annotations[recordKey];
    await this.write(metadata);
  }
}
