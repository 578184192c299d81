// Runs tasks one after the other. A task that fails is logged, and the next one runs.
import type { Context } from '../part.ts';

export class Queue {
  readonly #log: Context['log'];
  #last = Promise.resolve();

  constructor({ log }: Context) {
    this.#log = log;
  }

  add(task: () => Promise<void> | void): void {
    this.#last = this.#last
      .then(task)
      .catch((error: unknown) => this.#log('error', 'unexpected error', { problem: String(error) }));
  }

  /** Resolves when the tasks that were added so far have ended. */
  finished(): Promise<void> {
    return this.#last;
  }
}
