// Shares the event loop among long answers. The search of a tenant's page can take seconds, and a leader must renew its Lease in between.
import { TurnQueue } from './turn-queue.ts';

export interface LoopTimers {
  readonly nowMs: () => number;
  /** Calls `next` in a later turn of the event loop. */
  readonly after: (ms: number, next: () => void) => void;
}

const loopTimers: LoopTimers = {
  nowMs: () => performance.now(),
  after: (ms, next) => void (ms === 0 ? setImmediate(next) : setTimeout(next, ms)),
};

/** Usual pages take less time, and need no pause. */
const slowMs = 250;

export class ParseTurns {
  #isTaken = false;
  readonly #waiting = new TurnQueue<() => void>();
  readonly #timers: LoopTimers;

  constructor(timers = loopTimers) {
    this.#timers = timers;
  }

  /** The turn lasts until the caller returns to the event loop. A slow turn is followed by a pause, in which only short answers are parsed. */
  take(namespace: string): Promise<void> {
    return new Promise((resume) => {
      this.#waiting.push(namespace, resume);
      if (!this.#isTaken) this.#pass();
    });
  }

  #pass(): void {
    const { nowMs, after } = this.#timers;
    const resume = this.#waiting.shift();
    this.#isTaken = resume !== undefined;
    if (resume === undefined) return;
    const beganMs = nowMs();
    resume();
    after(0, () => {
      const tookMs = nowMs() - beganMs;
      if (tookMs < slowMs) this.#pass();
      else after(Math.min(tookMs / 4, 1000), () => this.#pass());
    });
  }
}
