// Chooses the slot of a new proxy. An Envoy whose agent was killed may still serve in its slot, and ends when the slot is used again.
import type { Host } from '../../../ports/host.ts';
import type { Folders } from './layout.ts';
import { findLast } from './running.ts';

export class SlotOrder {
  readonly #files: Host['files'];
  /** The file that keeps `#lastReady` for the next daemon. */
  readonly #path: string;
  #last: number;
  #lastReady: number;

  constructor(host: Host, folders: Folders) {
    this.#files = host.files;
    this.#path = `${folders.run}/last-ready`;
    this.#last = findLast(host, folders)?.slot ?? -1;
    this.#lastReady = Number(host.files.read(this.#path) ?? -1);
  }

  markReady(slot: number): void {
    if (slot !== this.#lastReady) this.#files.write(this.#path, String(slot));
    this.#lastReady = slot;
  }

  /** The next slot in turn. It skips that of the last ready proxy, because all later starts may fail. */
  take(unused: readonly number[]): number {
    const free = unused.filter((slot) => slot !== this.#lastReady);
    this.#last = free.find((slot) => slot > this.#last) ?? free[0] ?? unused[0] ?? 0;
    return this.#last;
  }
}
