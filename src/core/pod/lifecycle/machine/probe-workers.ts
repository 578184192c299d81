// The probe workers: one per probe, with its own period. A worker sends probes while its container runs, and pauses otherwise. sync/probe.ts
// interprets the answers; runtime-answers.ts reacts to a changed result.

import type { ContainerStatus } from '../pod.ts';
import type { ContainerEntry } from '../pod-containers.ts';
import { newestRun } from '../runtime-records.ts';
import { statusLookup } from '../status/status-lookup.ts';
import {
  adoptRun,
  firstProbeMs,
  initialResult,
  nextTickMs,
  probeKinds,
  probeOf,
  probePeriodMs,
  probeTimeoutMs,
} from '../sync/probe.ts';
import type { ProbeResult, ProbeWorker } from './state.ts';
import { containers, never, nextId, randomBetween, type TransitionContext } from './transition-context.ts';

/** Creates one worker for each probe of the main containers and sidecars. */
export function addProbes(context: TransitionContext): void {
  const { inits, mains } = containers(context);
  const workers: ProbeWorker[] = [];
  for (const { container, role } of [...inits, ...mains]) {
    if (role === 'init') continue;
    for (const kind of probeKinds) {
      const spec = probeOf(container, kind);
      if (spec !== undefined) workers.push(newWorker(context, container.name, { kind, periodMs: probePeriodMs(spec) }));
    }
  }
  context.state.probes = workers;
}

/** After its start a kubelet spreads the first probes over one period. */
function newWorker(
  context: TransitionContext,
  container: string,
  { kind, periodMs }: Pick<ProbeWorker, 'kind' | 'periodMs'>,
): ProbeWorker {
  const startedRecently = context.nowMs - context.state.kubeletStartedAtMs < periodMs;
  return {
    container,
    kind,
    baseMs: context.nowMs + (startedRecently ? Math.floor(randomBetween(context, 0, periodMs)) : 0),
    periodMs,
    nextMs: never,
    call: undefined,
    attempts: 0,
    instance: undefined,
    published: undefined,
    lastResult: undefined,
    resultRun: 0,
    onHold: false,
    ended: false,
  };
}

/** Called after each change of the cached status: assigns workers to new runs, and pauses those that have nothing to probe. */
export function updateProbeWorkers(context: TransitionContext): void {
  const { state } = context;
  if (state.probes.length === 0) return;
  const statusOf = statusLookup(state.cached);
  let changed = false;
  const probes = state.probes.map((worker) => {
    const next = worker.ended ? worker : updateWorker(context, worker, statusOf(worker.container));
    changed ||= next !== worker;
    return next;
  });
  if (changed) state.probes = probes;
}

function updateWorker(
  context: TransitionContext,
  worker: ProbeWorker,
  status: ContainerStatus | undefined,
): ProbeWorker {
  const adopted = adopt(context, worker, status);
  if (awaitsFirstTick(context, adopted))
    return adopted.nextMs === never ? { ...adopted, nextMs: nextTickMs(worker, context.nowMs, 0) } : adopted;
  const startedAt = status?.state.running?.startedAt;
  const idle = startedAt === undefined || adopted.onHold || status!.started === (worker.kind === 'startup');
  if (idle) return adopted.nextMs === never ? adopted : { ...adopted, nextMs: never };
  if (adopted.nextMs !== never) return adopted;
  const { container } = containers(context).byName.get(worker.container)!;
  const notBefore = firstProbeMs(probeOf(container, worker.kind)!, startedAt);
  return { ...adopted, nextMs: nextTickMs(worker, context.nowMs, notBefore) };
}

function adopt(context: TransitionContext, worker: ProbeWorker, status: ContainerStatus | undefined): ProbeWorker {
  if (status?.containerID === undefined) return worker;
  const run = newestRun(context.state.runtime, worker.container);
  if (run === undefined || (run.containerID ?? run.id) !== status.containerID || run.id === worker.instance)
    return worker;
  return { ...adoptRun(worker, run.id, firstResult(context, worker, run.id, status)), call: undefined, nextMs: never };
}

/** A container from before the kubelet's restart has no initial result, so that it keeps its flags. A sidecar that had started counts as started. */
function firstResult(
  context: TransitionContext,
  { kind, container }: ProbeWorker,
  run: string,
  { started }: ContainerStatus,
): ProbeResult | undefined {
  const flags = context.state.flagsBeforeRestart[run];
  const keepsStarted = kind === 'startup' && started && !context.policy.gates.ChangeContainerStatusOnKubeletRestart;
  if (flags === undefined) return keepsStarted ? undefined : initialResult[kind];
  const seeded = kind === 'startup' && flags.started && containers(context).byName.get(container)?.role === 'sidecar';
  return seeded ? 'success' : undefined;
}

/** The new run still has `started` of the run before (kubelet_pods.go, convertToAPIContainerStatuses). */
function awaitsFirstTick({ state }: TransitionContext, { kind, instance, published }: ProbeWorker): boolean {
  if (kind !== 'startup' || instance === undefined) return false;
  return published === undefined && state.flagsBeforeRestart[instance] === undefined;
}

/** At that tick the worker publishes its initial result, and sends no probe (prober/worker.go, doProbe). Returns whether a worker did. */
export function resetKeptStarted(context: TransitionContext): boolean {
  const { state, nowMs } = context;
  const isDue = (worker: ProbeWorker): boolean => worker.nextMs <= nowMs && awaitsFirstTick(context, worker);
  if (!state.probes.some(isDue)) return false;
  state.probes = state.probes.map((worker) =>
    isDue(worker) ? { ...worker, published: initialResult.startup, nextMs: never } : worker,
  );
  return true;
}

/**
 * If the status shows a container as started but not ready, its readiness is probed at once, and the period starts again. In a real kubelet
 * this races with the update of the status: if the worker still reads the status `before`, in which the container does not run, the first
 * probe follows a full period later (recorded pod `kubelet-restart`).
 */
export function triggerReadiness(
  context: TransitionContext,
  before: (name: string) => ContainerStatus | undefined,
): void {
  const { state } = context;
  if (!state.probes.some(({ kind, nextMs }) => kind === 'readiness' && nextMs !== never)) return;
  const statusOf = statusLookup(state.cached);
  state.probes = state.probes.map((worker) => {
    if (worker.kind !== 'readiness' || worker.nextMs === never || worker.call !== undefined) return worker;
    const status = statusOf(worker.container);
    if (status?.state.running === undefined || !status.started || status.ready) return worker;
    const wasRunning = before(worker.container)?.state.running !== undefined;
    return restartPeriod(context, worker, { startedAt: status.state.running.startedAt, wasRunning });
  });
}

function restartPeriod(
  context: TransitionContext,
  worker: ProbeWorker,
  { startedAt, wasRunning }: { readonly startedAt: number; readonly wasRunning: boolean },
): ProbeWorker {
  const { nowMs } = context;
  const { container } = containers(context).byName.get(worker.container)!;
  const notBeforeMs = firstProbeMs(probeOf(container, worker.kind)!, startedAt);
  const readsOldStatus = !wasRunning && randomBetween(context, 0, 1) >= 0.5;
  const next = { ...worker, baseMs: nowMs };
  return { ...next, nextMs: notBeforeMs <= nowMs && !readsOldStatus ? nowMs : nextTickMs(next, nowMs, notBeforeMs) };
}

/** Sends the probes that are due. A worker that still waits for an answer skips its ticks. */
export function sendDueProbes(context: TransitionContext): void {
  const { state, nowMs } = context;
  for (let index = 0; index < state.probes.length; index++) {
    const worker = state.probes[index]!;
    if (worker.nextMs > nowMs || worker.call !== undefined) continue;
    const fired = { ...sendProbe(context, worker), attempts: 1, nextMs: nextTickMs(worker, nowMs, 0) };
    state.probes = state.probes.with(index, fired);
  }
}

/** Sends one probe. */
export function sendProbe(context: TransitionContext, worker: ProbeWorker): ProbeWorker {
  const { container } = containers(context).byName.get(worker.container) as ContainerEntry;
  const spec = probeOf(container, worker.kind)!;
  const call = nextId(context);
  const instance = worker.instance!;
  context.effects.push({ kind: 'probe', call, instance, probe: worker.kind, spec, timeoutMs: probeTimeoutMs(spec) });
  return { ...worker, call };
}

/** While the pod terminates, main containers are probed for readiness only. Sidecars are still probed, but the results have no effect. */
export function stopMainProbes(context: TransitionContext): void {
  const { byName } = containers(context);
  context.state.probes = context.state.probes.map((worker) =>
    worker.kind === 'readiness' || byName.get(worker.container)?.role !== 'main'
      ? worker
      : { ...worker, ended: true, nextMs: never, call: undefined },
  );
}
