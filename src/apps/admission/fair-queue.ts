// Shares the processor among clients. Reviews run one after the other, so a client with many large ones would otherwise delay all others
// beyond the API servers' timeouts, and the probes of the server too.

/** The namespace is part of it, because an API server sends the reviews of all tenants from one address. */
export interface Client {
  readonly address: string;
  readonly namespace: string;
}

export interface Time {
  readonly nowMs: () => number;
  /** Runs after the event loop has read from the sockets. */
  readonly after: (ms: number, run: () => void) => void;
}

export interface Task {
  /** The memory that it keeps while it waits. */
  readonly bytes: number;
  /** Must not throw. */
  readonly run: () => void;
  /** Called instead of `run` if the waiting tasks need too much memory. */
  readonly cut: () => void;
}

interface Waiting {
  readonly keys: readonly [address: string, tenant: string];
  readonly bytes: number;
  /** Removed afterwards, so that it does not keep its body; see `memoryBudget`. */
  task: Task | undefined;
}

const levels = [0, 1] as const;
/** The key for the time of the address that ran last, or of the last tenant of an address. */
const floorKey = ({ keys }: Waiting, level: 0 | 1): string => (level === 0 ? '*' : `${keys[0]} *`);

const realTime: Time = {
  nowMs: () => performance.now(),
  after: (ms, run) => void (ms === 0 ? setImmediate(run) : setTimeout(run, ms)),
};

/** Added to a namespace's time, so that small reviews come before large ones. Without the limit, many small ones could starve a large one. */
const estimateMs = (bytes: number): number => Math.min(bytes / 5000, 10);
const halfLifeMs = 5000;
/** A new connection needs several turns of the event loop, so a pause follows each longer review. */
const slowMs = 20;
const pauseMs = 10;
/** A review that takes this long is heavy. Heavy tenants then pause for the duration of that review, so that others can open connections. */
const heavyMs = 100;

/**
 * Runs first the review of the client that has used the least time lately. A client that was idle starts with the time of the last one that ran
 * (start-time fair queuing). Otherwise it would have all turns until it has used as much as an API server.
 */
export class FairQueue {
  readonly #time: Time;
  readonly #waiting = new Set<Waiting>();
  readonly #usedMs = new Map<string, number>();
  /** The tenants whose last review was heavy. */
  readonly #heavy = new Set<string>();
  #heavyWaitUntilMs = 0;
  readonly #limitBytes: number;
  #bytes = 0;
  #halvedMs = 0;
  #isRunning = false;

  constructor(limitBytes: number, time = realTime) {
    this.#limitBytes = limitBytes;
    this.#time = time;
  }

  /** Returns a function that cancels it. */
  add({ address, namespace }: Client, task: Task): () => void {
    const waiting: Waiting = { keys: [address, `${address} ${namespace}`], bytes: task.bytes, task };
    for (const level of levels) this.#raise(waiting.keys[level], floorKey(waiting, level));
    this.#waiting.add(waiting);
    this.#bytes += task.bytes;
    while (this.#bytes > this.#limitBytes) this.#cutLargest();
    if (!this.#isRunning) this.#time.after(0, () => this.#runNext());
    this.#isRunning = true;
    return () => this.#remove(waiting);
  }

  #runNext(): void {
    const { nowMs, after } = this.#time;
    const beganMs = nowMs();
    const next = this.#findNext(beganMs);
    this.#isRunning = this.#waiting.size > 0;
    if (next === undefined) return this.#isRunning ? after(pauseMs, () => this.#runNext()) : undefined;
    for (const level of levels) this.#raise(floorKey(next, level), next.keys[level]);
    next.task?.run();
    this.#remove(next);
    const tookMs = nowMs() - beganMs;
    for (const key of next.keys) this.#usedMs.set(key, (this.#usedMs.get(key) ?? 0) + tookMs);
    if (tookMs < heavyMs) this.#heavy.delete(next.keys[1]);
    else {
      this.#heavy.add(next.keys[1]);
      this.#heavyWaitUntilMs = beganMs + 2 * tookMs;
    }
    if (beganMs - this.#halvedMs > halfLifeMs) this.#halve(beganMs);
    after(tookMs > slowMs ? pauseMs : 0, () => this.#runNext());
  }

  #raise(key: string, toKey: string): void {
    const ms = this.#usedMs.get(toKey) ?? 0;
    if (ms > (this.#usedMs.get(key) ?? 0)) this.#usedMs.set(key, ms);
  }

  /** Only open connections have reviews here, so the list is short. */
  #findNext(nowMs: number): Waiting | undefined {
    const usedMs = ({ keys, bytes }: Waiting, level: 0 | 1): number =>
      (this.#usedMs.get(keys[level]) ?? 0) + level * estimateMs(bytes);
    let next: Waiting | undefined;
    for (const each of this.#waiting) {
      if (nowMs < this.#heavyWaitUntilMs && this.#heavy.has(each.keys[1])) continue;
      if (next === undefined || (usedMs(each, 0) - usedMs(next, 0) || usedMs(each, 1) - usedMs(next, 1)) < 0)
        next = each;
    }
    return next;
  }

  #remove(waiting: Waiting): void {
    if (this.#waiting.delete(waiting)) this.#bytes -= waiting.bytes;
    waiting.task = undefined;
  }

  /** The largest task of the address that needs the most memory. */
  #cutLargest(): void {
    const sum = (some: readonly Waiting[]): number => some.reduce((total, { bytes }) => total + bytes, 0);
    const groups = Array.from(Map.groupBy(this.#waiting, ({ keys }) => keys[0]).values(), (some) => ({
      some,
      bytes: sum(some),
    }));
    const larger = <T extends { readonly bytes: number }>(a: T, b: T): T => (b.bytes >= a.bytes ? b : a);
    const largest = groups.reduce(larger).some.reduce(larger);
    const { task } = largest;
    this.#remove(largest);
    task?.cut();
  }

  #halve(nowMs: number): void {
    this.#halvedMs = nowMs;
    for (const [key, ms] of this.#usedMs)
      if (ms < 1) this.#usedMs.delete(key);
      else this.#usedMs.set(key, ms / 2);
    for (const key of this.#heavy) if (!this.#usedMs.has(key)) this.#heavy.delete(key);
  }
}
