// Limits the memory of listed objects, for each namespace. An object counts until it is garbage collected, so callers release nothing.
import { isDeepStrictEqual } from 'node:util';
import { TransientError } from '../../core/std/errors.ts';

/** This is enough for more than 10,000 usual pods. */
const namespaceMiB = 64;
const totalMiB = 128;
/** A namespace can always keep this much, whatever others keep. It is enough for more than 1,000 usual pods. */
const reservedMiB = 8;
/** A collection pauses the program, so a tenant must not cause many. */
const collectEveryMs = 10_000;

interface Heap {
  readonly collectGarbage: () => void;
  readonly nowMs: () => number;
}

interface Copy {
  readonly namespace: string;
  readonly uid: string | undefined;
  readonly bytes: number;
}

export class KeptCopies {
  readonly #latest = new Map<string, WeakRef<object>>();
  /** By namespace. */
  readonly #bytes = new Map<string, number>();
  #totalBytes = 0;
  #heap: Heap | undefined;
  #collectedMs = Number.NEGATIVE_INFINITY;
  readonly #collected = new FinalizationRegistry<Copy>(({ namespace, uid = '', bytes }) => {
    this.#add(namespace, -bytes);
    if (this.#latest.get(uid)?.deref() === undefined) this.#latest.delete(uid);
  });

  /** Turns the limits on. They suit only a program that repeats failed reads, because garbage counts until it is collected. */
  limit(heap: Heap): void {
    this.#heap = heap;
  }

  /**
   * Returns an equal value that is still in memory, or else `value`. So 25 moves of a namespace keep each list once. Nothing may change the result.
   * @throws TransientError if the namespace keeps too much
   */
  keep<T>(value: T, copy: Copy): T {
    if (typeof value !== 'object' || value === null) return value;
    const { namespace, uid, bytes } = copy;
    const earlier = uid === undefined ? undefined : this.#latest.get(uid)?.deref();
    if (isDeepStrictEqual(earlier, value)) return earlier as T;
    if (this.#heap !== undefined) this.#checkRoom(copy, this.#heap);
    this.#add(namespace, bytes);
    if (uid !== undefined) this.#latest.set(uid, new WeakRef(value));
    // A shallow copy of the value still keeps its metadata in memory.
    this.#collected.register((value as { readonly metadata?: object }).metadata ?? value, copy);
    return value;
  }

  #checkRoom({ namespace, bytes }: Copy, { collectGarbage, nowMs }: Heap): void {
    const ownMiB = ((this.#bytes.get(namespace) ?? 0) + bytes) / 2 ** 20;
    const isFull = (this.#totalBytes + bytes) / 2 ** 20 > totalMiB;
    if (ownMiB <= (isFull ? reservedMiB : namespaceMiB)) return;
    if (nowMs() - this.#collectedMs >= collectEveryMs) {
      this.#collectedMs = nowMs();
      collectGarbage();
    }
    const limit = isFull ? `${reservedMiB} MiB, and all namespaces together ${totalMiB} MiB` : `${namespaceMiB} MiB`;
    throw new TransientError(`the listed objects of namespace ${namespace} need more than ${limit}`);
  }

  #add(namespace: string, bytes: number): void {
    const sum = (this.#bytes.get(namespace) ?? 0) + bytes;
    if (sum === 0) this.#bytes.delete(namespace);
    else this.#bytes.set(namespace, sum);
    this.#totalBytes += bytes;
  }
}

/** The limits are for the whole process. */
export const keptCopies = new KeptCopies();
