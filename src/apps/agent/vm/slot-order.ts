// Chooses the slot of a new proxy. An Envoy whose agent was killed may still serve in its slot, and ends when the slot is used again.

export class SlotOrder {
  #last: number;
  #lastReady: number | undefined;

  /** @param last the slot of the latest start, or -1 */
  constructor(last: number) {
    this.#last = last;
  }

  markReady(slot: number): void {
    this.#lastReady = slot;
  }

  /** The next slot in turn. It skips that of the last ready proxy, because all later starts may fail. */
  take(unused: readonly number[]): number {
    const free = unused.filter((slot) => slot !== this.#lastReady);
    this.#last = free.find((slot) => slot > this.#last) ?? free[0] ?? unused[0] ?? 0;
    return this.#last;
  }
}
