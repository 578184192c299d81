// Starts, watches and ends the proxies of this machine, as the state machine of core/vm/host requests.
import type { HostInput } from '../../../core/vm/host/index.ts';
import type { Host } from '../../../ports/host.ts';
import { awaitProbes } from './await-probes.ts';
import { closePorts, endOrphans } from './end-envoys.ts';
import { killIfHung } from './hung-agent.ts';
import { findJoiningDefect } from './joining-defect.ts';
import { type Folders, slotPath, slots } from './layout.ts';
import { hasRecordedAnswers } from './old-answers.ts';
import { keepEntry, register, registerServing } from './register.ts';
import {
  fetchAdmin,
  findRunning,
  isReady,
  isRunning,
  markDraining,
  type Running,
  readAdmin,
  readReadiness,
  startProxy,
} from './running.ts';
import { SlotOrder } from './slot-order.ts';

interface Watched extends Running {
  readonly sinceMs: number;
  /** Whether it was reported as ready. */
  readonly isReported: boolean;
}

const pollMs = 200;
const quietPollMs = 1000;
/** A proxy that ends earlier is reported only after this time, so that it does not start in a loop. */
const shortestRunMs = 5000;

export class Proxies {
  readonly #folders: Folders;
  readonly #host: Host;
  readonly #feed: (input: HostInput) => void;
  readonly #watched = new Map<number, Watched>();
  /** The PIDs of agents that were killed because they hung. */
  readonly #hung = new Set<number>();
  readonly #order: SlotOrder;

  /** Finds the proxies that an earlier daemon has started. */
  constructor(folders: Folders, host: Host, feed: (input: HostInput) => void) {
    this.#folders = folders;
    this.#host = host;
    this.#feed = feed;
    this.#order = new SlotOrder(host, folders);
    for (const proxy of findRunning(host, folders)) this.#watch({ ...proxy, sinceMs: 0, isReported: true });
  }

  revisions(): readonly string[] {
    return [...this.#watched.values()].map(({ revision }) => revision);
  }

  hasReady(): boolean {
    return this.#open().some(({ isReported }) => isReported);
  }

  /** Whether all proxies drain, or none runs. */
  areClosed(): boolean {
    return this.#open().length === 0;
  }

  /** Where the proxy of a revision runs that does not drain. */
  slotOf(revision: string): number | undefined {
    const proxy = this.#serving(revision);
    return proxy !== undefined && isRunning(this.#host, proxy) ? proxy.slot : undefined;
  }

  start(revision: string): void {
    const present = this.#serving(revision);
    if (present !== undefined) {
      register(this.#host, present);
      return this.#watch({ ...present, isReported: false });
    }
    if (this.#unusedSlots().length < 3) this.#endOldestDrain();
    const slot = this.#order.take(this.#unusedSlots());
    this.#host.processes.killIn(slotPath(this.#folders, slot));
    const proxy = startProxy(this.#host, this.#folders, { revision, slot, isAlone: !this.hasReady() });
    if (proxy === undefined) this.#feed({ kind: 'exited', revision, because: 'it cannot be started' });
    else this.#watch({ ...proxy, sinceMs: this.#host.clock.nowMs(), isReported: false });
  }

  async drain(revision: string): Promise<void> {
    if (this.stop(revision)) return;
    const draining = [...this.#watched.values()].find((each) => each.revision === revision);
    if (draining === undefined) return void this.#reportDrained(revision);
    // An earlier daemon may have been killed before it sent the signal. A second one would end the drain.
    if (await isReady(this.#host, draining.slot)) this.#host.processes.kill(draining.pid, 'SIGTERM');
  }

  /** Returns whether there is a proxy that did not drain yet. */
  stop(revision: string): boolean {
    const proxy = this.#serving(revision);
    if (proxy === undefined) return false;
    this.#watch({ ...proxy, ...markDraining(this.#host, this.#folders, proxy) });
    this.#host.processes.kill(proxy.pid, 'SIGTERM');
    if (!proxy.isReported && this.hasReady()) void fetchAdmin(this.#host, proxy.slot, closePorts);
    return true;
  }

  /** One pass over all proxies. Returns the time until the next one. */
  async poll(): Promise<number> {
    for (const each of this.#watched.values()) await this.#check(each);
    const isQuiet = [...this.#watched.values()].every(({ isReported, isDraining }) => isReported && !isDraining);
    return isQuiet ? quietPollMs : pollMs;
  }

  async #check(proxy: Watched): Promise<void> {
    const [{ revision, isDraining = false }, hasEnded] = [proxy, !isRunning(this.#host, proxy)];
    const serving = () => (isDraining ? this.#open() : this.#open().filter((each) => each.isReported));
    if (isDraining && hasEnded) registerServing(this.#host, serving);
    else if (isDraining || !proxy.isReported) keepEntry(this.#host, proxy, serving);
    if (hasEnded) {
      // Report the exit at once if another proxy runs, so that it is not drained.
      const mayWait = !isDraining && !(proxy.isReported && this.#watched.size > 1);
      if (mayWait && this.#host.clock.nowMs() - proxy.sinceMs < shortestRunMs) return;
      this.#watched.delete(proxy.pid);
      const because = this.#hung.delete(proxy.pid) ? 'its agent did not answer for a minute' : 'its agent ended';
      if (isDraining && this.hasReady()) endOrphans(this.#host, this.#folders, () => this.#unusedSlots());
      if (isDraining) void this.#reportDrained(revision);
      else this.#feed({ kind: 'exited', revision, because, isCrash: true });
    } else if (!isDraining) {
      const readiness = await readReadiness(this.#host, proxy.slot);
      if (readiness === 'ending') this.#replace(proxy);
      else if (!proxy.isReported) await this.#examine(proxy, readiness === 'ready');
    }
  }

  /** The old proxy accepts connections during its shortest drain, so only later probes show whether the application works with the new one. */
  async #reportDrained(revision: string): Promise<void> {
    const [successor] = this.#open();
    if (successor !== undefined) await awaitProbes(this.#host, successor);
    // If another proxy serves now, the change has already ended. The input could then end a later change too early.
    if (this.#open()[0]?.pid === successor?.pid) this.#feed({ kind: 'drained', revision });
  }

  /** Another process has sent SIGTERM. The proxy closes its ports soon, but may run for minutes. A second signal would end its drain. */
  #replace(proxy: Watched): void {
    if (this.#serving(proxy.revision)?.pid !== proxy.pid) return;
    this.#watch({ ...proxy, ...markDraining(this.#host, this.#folders, proxy) });
    this.#feed({ kind: 'exited', revision: proxy.revision, because: 'its agent is shutting down' });
  }

  async #examine(proxy: Watched, hasStarted: boolean): Promise<void> {
    const { revision } = proxy;
    if (await this.#awaitsOlder(proxy)) return;
    const old = this.#open().find(({ isReported, startTicks }) => isReported && startTicks <= proxy.startTicks);
    const admin = ({ slot }: Running) => readAdmin(this.#host, slot);
    const waitedMs = () => this.#host.clock.nowMs() - proxy.sinceMs;
    const joining = { hasStarted, waitedMs, wasOldAlive: () => hasRecordedAnswers(this.#host, this.#folders) };
    const because = old && (await findJoiningDefect({ old: admin(old), fresh: admin(proxy) }, joining));
    // null: a proxy did not answer, so the next poll asks again. It may also have been drained during the requests.
    if (because === null || this.#watched.get(proxy.pid) !== proxy) return;
    if (because !== undefined && this.stop(revision)) return this.#feed({ kind: 'exited', revision, because });
    if (!hasStarted) return;
    this.#watch({ ...proxy, isReported: true });
    endOrphans(this.#host, this.#folders, () => this.#unusedSlots());
    this.#feed({ kind: 'ready', revision });
  }

  /** After a restart of the daemon, all proxies are reported again. The older one comes first, so that the new one is compared with it. */
  async #awaitsOlder(proxy: Watched): Promise<boolean> {
    const older = this.#open().find(({ isReported, startTicks }) => !isReported && startTicks < proxy.startTicks);
    return older !== undefined && (await isReady(this.#host, older.slot));
  }

  /** The proxies that do not drain. */
  #open(): readonly Watched[] {
    return [...this.#watched.values()].filter(({ isDraining }) => isDraining !== true);
  }

  #watch(proxy: Watched): void {
    if (!this.#watched.has(proxy.pid)) void killIfHung(this.#host, proxy, () => this.#hung.add(proxy.pid));
    if (proxy.isReported && proxy.isDraining !== true) this.#order.markReady(proxy.slot);
    this.#watched.set(proxy.pid, proxy);
  }

  #serving(revision: string): Watched | undefined {
    return this.#open().find((each) => each.revision === revision);
  }

  #unusedSlots(): readonly number[] {
    const used = [...this.#watched.values()].map(({ slot }) => slot);
    return slots.filter((slot) => !used.includes(slot));
  }

  /** If the tag changes often, drains end earlier. */
  #endOldestDrain(): void {
    const oldest = [...this.#watched.values()].find(({ isDraining }) => isDraining);
    if (oldest !== undefined) this.#host.processes.kill(oldest.pid, 'SIGTERM');
  }
}
