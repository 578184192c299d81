// Limits the memory of listed objects, for each namespace. An object counts until it is garbage collected, so callers release nothing.
import { isDeepStrictEqual } from 'node:util';
import { TransientError } from '../../core/std/errors.ts';

/** This is enough for more than 10,000 usual pods. */
const namespaceMiB = 64;
const totalMiB = 128;
/** A namespace can always keep this much, whatever others keep. It is enough for about 1,000 usual pods. */
const reservedMiB = 4;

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
  readonly #collected = new FinalizationRegistry<Copy>(({ namespace, uid = '', bytes }) => {
    this.#add(namespace, -bytes);
    if (this.#latest.get(uid)?.deref() === undefined) this.#latest.delete(uid);
  });

  /**
   * Returns an equal value that is still in memory, or else `value`. So 25 moves of a namespace keep each list once. Nothing may change the result.
   * @throws TransientError if the namespace keeps too much
   */
  keep<T>(value: T, copy: Copy): T {
    if (typeof value !== 'object' || value === null) return value;
    const { namespace, uid, bytes } = copy;
    const earlier = uid === undefined ? undefined : this.#latest.get(uid)?.deref();
    if (isDeepStrictEqual(earlier, value)) return earlier as T;
    this.#checkRoom(copy);
    this.#add(namespace, bytes);
    if (uid !== undefined) this.#latest.set(uid, new WeakRef(value));
    // A shallow copy of the value still keeps its metadata in memory.
    this.#collected.register((value as { readonly metadata?: object }).metadata ?? value, copy);
    return value;
  }

  #checkRoom({ namespace, bytes }: Copy): void {
    const ownMiB = ((this.#bytes.get(namespace) ?? 0) + bytes) / 2 ** 20;
    const objects = `the listed objects of namespace ${namespace}`;
    if (ownMiB > namespaceMiB) throw new TransientError(`${objects} need more than ${namespaceMiB} MiB`);
    if (ownMiB > reservedMiB && (this.#totalBytes + bytes) / 2 ** 20 > totalMiB)
      throw new TransientError(`${objects} do not fit beside those of other namespaces into ${totalMiB} MiB`);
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
