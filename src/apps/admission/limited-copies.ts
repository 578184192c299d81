// Copies of objects that tenants write. Each namespace has a limit, so that it cannot use up the server's memory.
import { keptBytes } from '../../core/std/kept-bytes.ts';

const namespaceBytes = 2 * 2 ** 20;

export class LimitedCopies<T extends { readonly namespace: string }> {
  readonly #byUid = new Map<string, { readonly copy: T; readonly bytes: number }>();
  readonly #usedBytes = new Map<string, number>();
  readonly #shrink: (copy: T) => T;

  /** @param shrink returns a small substitute for a copy that does not fit. It stays until the object changes. */
  constructor(shrink: (copy: T) => T) {
    this.#shrink = shrink;
  }

  set(uid: string, copy: T): void {
    this.delete(uid);
    const bytes = keptBytes(copy);
    const fits = (this.#usedBytes.get(copy.namespace) ?? 0) + bytes <= namespaceBytes;
    this.#byUid.set(uid, fits ? { copy, bytes } : { copy: this.#shrink(copy), bytes: 0 });
    if (fits) this.#use(copy.namespace, bytes);
  }

  /** Returns whether there was a copy. */
  delete(uid: string): boolean {
    const kept = this.#byUid.get(uid);
    if (kept !== undefined) this.#use(kept.copy.namespace, -kept.bytes);
    return this.#byUid.delete(uid);
  }

  values(): readonly T[] {
    return Array.from(this.#byUid.values(), ({ copy }) => copy);
  }

  #use(namespace: string, bytes: number): void {
    const used = (this.#usedBytes.get(namespace) ?? 0) + bytes;
    if (used === 0) this.#usedBytes.delete(namespace);
    else this.#usedBytes.set(namespace, used);
  }
}
