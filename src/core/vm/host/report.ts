// What mxagent reports about its machine at `GET /status`, for mxrc.
import type { Failure, HostState } from './state.ts';

/** It is not intercepted, so it also answers while no proxy works. */
export const reportPort = 15_199;

export interface HostReport {
  /** The last valid tag, or the pin. */
  readonly requested?: string | undefined;
  /** Changes at the end of the phase `draining`. */
  readonly serving?: string | undefined;
  /** The revision that gets all new connections in the phase `draining`. */
  readonly joined?: string | undefined;
  /** False from the start of a download until the change has ended or failed. */
  readonly isIdle: boolean;
  /** Why the last attempt of a download failed, or why none can begin. It is repeated. */
  readonly downloadError?: string | undefined;
  readonly failed?: Failure | undefined;
  /** How often the proxy of `serving` has crashed in the last hour. Missing if it has not. */
  readonly crashes?: number | undefined;
  /** The revision of `mxagent pin`. The tag has no effect while there is one. */
  readonly pinned?: string | undefined;
}

/** `diskError` is why the state cannot be written. No download begins then. */
export function reportHost(
  { requested, serving, phase, failed }: HostState,
  { pinned, crashes, diskError }: Pick<HostReport, 'pinned' | 'crashes'> & { readonly diskError: string | undefined },
): HostReport {
  const downloadError = diskError ?? (phase.at === 'downloading' ? phase.downloadError : undefined);
  const joined = phase.at === 'draining' ? phase.revision : undefined;
  return { requested, serving, joined, isIdle: phase.at === 'idle', downloadError, failed, crashes, pinned };
}
