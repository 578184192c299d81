// Outages and crashes of a machine's proxy. They are only in memory, so that a restart of the proxy needs no space on the disk.
import type { HostInput, HostPolicy } from './state.ts';

/** A crash counts for this long. */
const crashWindowMs = 60 * 60_000;

export class ProxyHistory {
  readonly #policy: HostPolicy;
  /** The wait for the next input `unserved` counts from this time. */
  #servedMs: number;
  #crashes: readonly { readonly revision: string; readonly atMs: number }[] = [];

  constructor(policy: HostPolicy, nowMs: number) {
    this.#policy = policy;
    this.#servedMs = nowMs;
  }

  /** Whether the input `unserved` is due. */
  isUnserved(hasReady: boolean, nowMs: number): boolean {
    const isDue = !hasReady && nowMs - this.#servedMs >= this.#policy.startMs;
    if (hasReady || isDue) this.#servedMs = nowMs;
    return isDue;
  }

  /** Only crashes of the revision that serves count. A crash of the new revision during a change fails that change. */
  record(input: HostInput, serving: string | undefined, nowMs: number): void {
    this.#crashes = this.#recent(serving, nowMs);
    if (input.kind === 'exited' && input.isCrash === true && input.revision === serving)
      this.#crashes = [...this.#crashes, { revision: serving, atMs: nowMs }];
  }

  /** How often the proxy has crashed in the last hour; undefined if it has not. */
  countCrashes(serving: string | undefined, nowMs: number): number | undefined {
    return this.#recent(serving, nowMs).length || undefined;
  }

  #recent(serving: string | undefined, nowMs: number) {
    return this.#crashes.filter(({ revision, atMs }) => revision === serving && nowMs - atMs < crashWindowMs);
  }
}
