// Shares the processor among clients. Reviews run one after the other, so a client with many large ones would otherwise delay all others
// beyond the API servers' timeouts, and the probes of the server too.

/** Its address, and the namespace of its review: API servers send the reviews of all tenants. */
export interface Client {
  readonly address: string;
  readonly namespace: string;
}

export interface Time {
  readonly nowMs: () => number;
  /** Runs after the event loop has read from the sockets. */
  readonly after: (ms: number, run: () => void) => void;
}

interface Waiting {
  readonly keys: readonly [address: string, tenant: string];
  /** Removed afterwards, so that it does not keep its body; see `memoryBudget`. */
  run: (() => void) | undefined;
}

const realTime: Time = {
  nowMs: () => performance.now(),
  after: (ms, run) => void (ms === 0 ? setImmediate(run) : setTimeout(run, ms)),
};

const halfLifeMs = 5000;
/** A new connection needs several turns of the event loop, so a pause follows each longer review. */
const slowMs = 20;
const pauseMs = 10;

/** Runs first the review of the client that has used the least time lately. */
export class FairQueue {
  readonly #time: Time;
  readonly #waiting = new Set<Waiting>();
  readonly #usedMs = new Map<string, number>();
  #halvedMs = 0;
  #isRunning = false;

  constructor(time = realTime) {
    this.#time = time;
  }

  /** Returns a function that cancels it. `run` must not throw. */
  add({ address, namespace }: Client, run: () => void): () => void {
    const waiting: Waiting = { keys: [address, `${address} ${namespace}`], run };
    this.#waiting.add(waiting);
    if (!this.#isRunning) this.#time.after(0, () => this.#runNext());
    this.#isRunning = true;
    return () => this.#remove(waiting);
  }

  #runNext(): void {
    const { nowMs, after } = this.#time;
    const [next, beganMs] = [this.#findNext(), nowMs()];
    this.#isRunning = next !== undefined;
    if (next === undefined) return;
    next.run?.();
    this.#remove(next);
    const tookMs = nowMs() - beganMs;
    for (const key of next.keys) this.#usedMs.set(key, (this.#usedMs.get(key) ?? 0) + tookMs);
    if (beganMs - this.#halvedMs > halfLifeMs) this.#halve(beganMs);
    after(tookMs > slowMs ? pauseMs : 0, () => this.#runNext());
  }

  /** Each connection has at most one review here, so the list is short. */
  #findNext(): Waiting | undefined {
    const usedMs = ({ keys }: Waiting, level: 0 | 1): number => this.#usedMs.get(keys[level]) ?? 0;
    let next: Waiting | undefined;
    for (const each of this.#waiting)
      if (next === undefined || (usedMs(each, 0) - usedMs(next, 0) || usedMs(each, 1) - usedMs(next, 1)) < 0)
        next = each;
    return next;
  }

  #remove(waiting: Waiting): void {
    this.#waiting.delete(waiting);
    waiting.run = undefined;
  }

  #halve(nowMs: number): void {
    this.#halvedMs = nowMs;
    for (const [key, ms] of this.#usedMs)
      if (ms < 1) this.#usedMs.delete(key);
      else this.#usedMs.set(key, ms / 2);
  }
}
