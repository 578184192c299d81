// A queue in which namespaces take turns, so that one tenant's many entries do not delay those of others.

export class TurnQueue<T> {
  /** The first namespace has the next turn. */
  readonly #entries = new Map<string, readonly T[]>();

  get isEmpty(): boolean {
    return this.#entries.size === 0;
  }

  push(namespace: string, entry: T): void {
    this.#entries.set(namespace, [...(this.#entries.get(namespace) ?? []), entry]);
  }

  shift(): T | undefined {
    const [first] = this.#entries;
    if (first === undefined) return undefined;
    const [namespace, [entry, ...others]] = first;
    this.#entries.delete(namespace);
    if (others.length > 0) this.#entries.set(namespace, others);
    return entry;
  }
}
