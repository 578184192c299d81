// The state of a host's daemon, its inputs and its effects. `machine.ts` has the diagram.

/** It is written to disk before the effects begin. */
export interface HostState {
  /** The revision whose proxy serves; undefined on a new machine. */
  readonly serving?: string | undefined;
  /** The last valid request. */
  readonly requested?: string | undefined;
  /** The last revision that did not work here. While a proxy is ready, it is not tried again until another one has been requested. */
  readonly failed?: Failure | undefined;
  readonly phase: Phase;
}

export interface Failure {
  readonly revision: string;
  readonly because: string;
}

export type Phase =
  /** With `retryAtMs`, the machine's first proxy has failed. */
  | { readonly at: 'idle'; readonly retryAtMs?: number }
  /** With `retryAtMs`, the last attempt failed, for example because the disk is full. */
  | {
      readonly at: 'downloading' | 'verifying';
      readonly revision: string;
      readonly attempts: number;
      readonly retryAtMs?: number | undefined;
      /** Why the last attempt failed. */
      readonly downloadError?: string;
    }
  | { readonly at: 'staged' | 'testing' | 'joining' | 'draining'; readonly revision: string; readonly sinceMs: number };

export type HostInput =
  /** The text of the tag; undefined if it is missing or cannot be read. */
  | { readonly kind: 'tag'; readonly text: string | undefined; readonly isPin?: boolean }
  /** All bytes have arrived. `fetched` or `fetch-failed` follows. */
  | { readonly kind: 'downloaded'; readonly revision: string }
  | { readonly kind: 'fetched'; readonly revision: string }
  /** `isFinal`: the artifact itself is wrong, for example its signature, so another attempt cannot help. */
  | { readonly kind: 'fetch-failed'; readonly revision: string; readonly because: string; readonly isFinal: boolean }
  | { readonly kind: 'ready'; readonly revision: string }
  | { readonly kind: 'intercepted'; readonly revision: string }
  /** `isCrash`: the process has ended without a drain. */
  | { readonly kind: 'exited'; readonly revision: string; readonly because: string; readonly isCrash?: true }
  /** The proxy that `drain` has ended. */
  | { readonly kind: 'drained'; readonly revision: string }
  /** No proxy has been ready for `startMs`. It is repeated. */
  | { readonly kind: 'unserved' }
  | { readonly kind: 'tick' }
  /** The daemon has started with a state from the disk. */
  | { readonly kind: 'resume' };

/** Each effect may be repeated: it does nothing if its result is there already. Proxies that `stop` ends are not answered. */
export type HostEffect =
  /** Download, verify and unpack. Answered by `fetched` or `fetch-failed`. */
  | { readonly kind: 'fetch'; readonly revision: string }
  /**
   * Start a proxy, unless one of this revision runs that does not drain. Answered by `ready`, also if it ran already, and
   * by `exited` when it ends.
   */
  | { readonly kind: 'start'; readonly revision: string }
  /** As `start`, but no connection of a client reaches the proxy. */
  | { readonly kind: 'test'; readonly revision: string }
  /** Replace the interception rules by those of this revision, in one transaction. Answered by `intercepted` or `exited`. */
  | { readonly kind: 'intercept'; readonly revision: string }
  /** Close the ports, wait for the connections up to the configured limit, and end. Answered by `drained`. */
  | { readonly kind: 'drain'; readonly revision: string }
  | { readonly kind: 'stop'; readonly revision: string }
  /** Remove all artifacts but these. */
  | { readonly kind: 'keep'; readonly revisions: readonly string[] }
  | { readonly kind: 'log'; readonly level: 'info' | 'warn' | 'error'; readonly message: string };

export interface HostPolicy {
  /** The time in which a new proxy must get ready. */
  readonly startMs: number;
  /** The pause after a failed download. It doubles with each attempt, up to `longestRetryMs`. */
  readonly retryMs: number;
  readonly longestRetryMs: number;
}

export const usualHostPolicy: HostPolicy = { startMs: 120_000, retryMs: 5000, longestRetryMs: 600_000 };

export const newHost: HostState = { phase: { at: 'idle' } };

/** When the next `tick` is due; undefined if none is. */
export function dueAtMs(policy: HostPolicy, { phase }: HostState): number | undefined {
  if (phase.at === 'idle' || phase.at === 'downloading') return phase.retryAtMs;
  if (phase.at === 'staged') return phase.sinceMs;
  return phase.at === 'testing' || phase.at === 'joining' ? phase.sinceMs + policy.startMs : undefined;
}

/** Whose interception rules a machine needs while no proxy is ready; undefined on a new machine without a version. */
export function revisionOfRules({ serving, phase }: HostState): string | undefined {
  return serving ?? (phase.at === 'staged' || phase.at === 'joining' ? phase.revision : undefined);
}

export function hasNewProxy(phase: Phase): phase is Phase & { at: 'testing' | 'joining' | 'draining' } {
  return phase.at === 'testing' || phase.at === 'joining' || phase.at === 'draining';
}

export function isAt({ phase }: HostState, at: Phase['at'], revision: string): boolean {
  return phase.at === at && phase.at !== 'idle' && phase.revision === revision;
}
