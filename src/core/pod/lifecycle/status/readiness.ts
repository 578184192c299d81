// `started` and `ready` of a container's status, from its state and the results of its probes (kubelet: prober_manager.go, UpdatePodStatus).

import type { ProbeResult } from '../machine/state.ts';
import type { ContainerStatus } from '../pod.ts';
import type { ContainerEntry } from '../pod-containers.ts';

export interface RunProbeResults {
  /** undefined: there is no result for this run yet. */
  readonly startup: ProbeResult | undefined;
  readonly readiness: ProbeResult | undefined;
  /** The flags of a container that ran before the kubelet restarted. They count until a probe has a result. */
  readonly beforeRestart: { readonly started: boolean; readonly ready: boolean } | undefined;
  /** `started` of the previous status counts until the startup probe has a result, even if that status is of the run before. */
  readonly keepsStarted?: boolean;
}

/** The status with both flags; the same object if nothing changes. */
export function withReadiness(
  entry: ContainerEntry,
  status: ContainerStatus,
  results: RunProbeResults,
): ContainerStatus {
  if (entry.role === 'ephemeral') return status;
  const started = isStarted(entry, status, results);
  const ready = isReady(entry, status, { started, results });
  return started === status.started && ready === status.ready ? status : { ...status, started, ready };
}

function isStarted(
  { container }: ContainerEntry,
  status: ContainerStatus,
  { startup, beforeRestart, keepsStarted = false }: RunProbeResults,
): boolean {
  if (!status.state.running) return false;
  if (container.startupProbe === undefined || startup === 'success') return true;
  return startup === undefined && (beforeRestart?.started ?? (keepsStarted && status.started));
}

function isReady(
  { container, role }: ContainerEntry,
  status: ContainerStatus,
  { started, results }: { readonly started: boolean; readonly results: RunProbeResults },
): boolean {
  if (role === 'init') {
    if (status.state.terminated) return status.state.terminated.exitCode === 0;
    return status.state.waiting !== undefined && status.ready;
  }
  if (!status.state.running || !started) return false;
  if (container.readinessProbe === undefined || results.readiness === 'success') return true;
  return results.readiness === undefined && results.beforeRestart?.ready === true;
}
