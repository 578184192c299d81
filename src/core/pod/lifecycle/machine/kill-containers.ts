// Stops containers: preStop hook, the wait of sidecars for other containers, then the signal; the runtime kills after the rest of the grace
// period (kubelet: kuberuntime_container.go, kuberuntime_termination_order.go). A kill is over when the runtime reports `exited`, and its sleep action has ended.

import { defaultGraceSeconds } from '../pod.ts';
import type { ContainerEntry } from '../pod-containers.ts';
import { isAlive, runOf } from '../runtime-records.ts';
import { killGraceSeconds, remainingSeconds, runsPreStop, stopWindowSeconds } from '../termination/grace-period.ts';
import { stopsAfter } from '../termination/termination-order.ts';
import type { Instance, Kill, KillReason } from './state.ts';
import { containers, emitEvent, never, nextId, type TransitionContext } from './transition-context.ts';

export interface KillOptions {
  readonly reason: KillReason;
  /** Default: "Stopping container NAME". */
  readonly message?: string | undefined;
  /** Replaces the grace period that follows from the reason and the pod. 0: no preStop. */
  readonly graceSeconds?: number | undefined;
}

/** Starts to stop every running container. Their preStop hooks start together; main containers come first in the list of effects. */
export function beginKillAll(context: TransitionContext, options: KillOptions): void {
  const known = containers(context);
  const alive = context.state.runtime.instances.filter(isAlive);
  for (const entry of [...known.mains, ...known.inits, ...known.ephemerals]) {
    for (const instance of alive) {
      if (instance.container !== entry.container.name) continue;
      const waitsFor = stopsAfter(entry, known, alive).map(({ id }) => id);
      beginKill(context, instance, { ...options, waitsFor });
    }
  }
}

export function beginKill(
  context: TransitionContext,
  instance: Instance,
  options: KillOptions & { readonly waitsFor?: readonly string[] },
): void {
  const { container: name, id } = instance;
  const entry = containers(context).byName.get(name);
  const message = options.message ?? `Stopping container ${name}`;
  emitEvent(context, { type: 'Normal', reason: 'Killing', message, container: name });
  const graceSeconds = options.graceSeconds ?? graceSecondsFor(context, options.reason, entry);
  const kill = newKill(context, { instance, entry, graceSeconds, waitsFor: options.waitsFor ?? [] });
  const handler = entry?.container.lifecycle?.preStop;
  if (entry === undefined || handler === undefined || !runsPreStop(entry.container, graceSeconds)) {
    putKill(context, signalOrWait(context, kill));
    return;
  }
  const timeoutMs = graceSeconds * 1000;
  context.effects.push({ kind: 'runHook', call: kill.call, instance: id, hook: 'preStop', handler, timeoutMs });
  putKill(context, kill);
}

interface NewKill {
  readonly instance: Instance;
  readonly entry: ContainerEntry | undefined;
  readonly graceSeconds: number;
  readonly waitsFor: readonly string[];
}

function newKill(context: TransitionContext, { instance, entry, graceSeconds, waitsFor }: NewKill): Kill {
  const { nowMs, policy } = context;
  return {
    instance: instance.id,
    container: instance.container,
    stage: 'preStop',
    startedAtMs: nowMs,
    graceSeconds,
    deadlineMs: nowMs + graceSeconds * 1000,
    waitingSinceMs: nowMs,
    call: nextId(context),
    waitsFor,
    preStopPending: false,
    signal: policy.gates.ContainerStopSignals ? entry?.container.lifecycle?.stopSignal : undefined,
  };
}

function graceSecondsFor({ state }: TransitionContext, reason: KillReason, entry: ContainerEntry | undefined): number {
  if (entry === undefined) return 1;
  return killGraceSeconds(reason, entry.container, {
    specSeconds: state.api.spec.terminationGracePeriodSeconds ?? defaultGraceSeconds,
    deletionSeconds: state.api.metadata.deletionGracePeriodSeconds,
  });
}

function putKill(context: TransitionContext, kill: Kill): void {
  const others = context.state.kills.filter(({ instance }) => instance !== kill.instance);
  context.state.kills = [...others, kill];
}

/** After preStop: sends the signal, unless other containers must end first. */
function signalOrWait(context: TransitionContext, kill: Kill): Kill {
  const remaining = remainingSeconds(kill.graceSeconds, context.nowMs - kill.startedAtMs);
  if (remaining <= 0 || !mustWait(context, kill)) return sendSignal(context, kill, remaining);
  const deadlineMs = context.nowMs + remaining * 1000;
  return { ...kill, stage: 'waiting', waitingSinceMs: context.nowMs, graceSeconds: remaining, deadlineMs };
}

function mustWait({ state }: TransitionContext, { waitsFor }: Kill): boolean {
  return waitsFor.some((id) => isRunning(state, id) || state.kills.some(({ instance }) => instance === id));
}

function isRunning({ runtime }: TransitionContext['state'], instance: string): boolean {
  const run = runOf(runtime, instance);
  return run !== undefined && isAlive(run);
}

/** A container that has ended during its sleep action needs no signal. */
function afterPreStop(context: TransitionContext, kill: Kill): void {
  if (isRunning(context.state, kill.instance)) return putKill(context, signalOrWait(context, kill));
  context.state.kills = context.state.kills.filter(({ instance }) => instance !== kill.instance);
}

function sendSignal(context: TransitionContext, kill: Kill, remaining: number): Kill {
  const call = nextId(context);
  const timeoutMs = stopWindowSeconds(remaining) * 1000;
  context.effects.push({ kind: 'stopContainer', call, instance: kill.instance, signal: kill.signal, timeoutMs });
  return { ...kill, stage: 'stopping', call, deadlineMs: never };
}

/** The runtime answered the preStop call of the kill. */
export function finishPreStop(context: TransitionContext, kill: Kill, failure: string | undefined): void {
  if (failure !== undefined) reportFailedPreStop(context, kill, failure);
  afterPreStop(context, kill);
}

function reportFailedPreStop(context: TransitionContext, { container }: Kill, failure: string): void {
  const message = `PreStopHook failed: ${failure}`;
  emitEvent(context, { type: 'Warning', reason: 'FailedPreStopHook', message, container });
}

/** Starts the next step of every kill whose deadline has passed or whose wait is over. */
export function advanceKills(context: TransitionContext): void {
  const { nowMs } = context;
  for (const kill of context.state.kills) {
    const isDue = nowMs >= kill.deadlineMs;
    if (kill.stage === 'preStop' && isDue) {
      context.effects.push({ kind: 'cancelHook', call: kill.call, instance: kill.instance });
      afterPreStop(context, { ...kill, preStopPending: true });
    } else if (kill.stage === 'waiting' && (isDue || !mustWait(context, kill))) {
      putKill(context, sendSignal(context, kill, remainingSeconds(kill.graceSeconds, nowMs - kill.waitingSinceMs)));
    } else if (kill.stage === 'stopping' && isDue) {
      putKill(context, sendSignal(context, kill, 0));
    }
  }
}

/** The runtime could not stop the container. The kubelet tries again after its usual delay for errors. */
export function retryStop(context: TransitionContext, kill: Kill): void {
  putKill(context, { ...kill, deadlineMs: context.nowMs + 10_000 });
}

/** The container has ended or its record is gone: the kill is over, and a preStop command that still ran in it has failed. */
export function endKill(context: TransitionContext, instance: string): void {
  const kill = context.state.kills.find((each) => each.instance === instance);
  if (kill === undefined) return;
  const hook = containers(context).byName.get(kill.container)?.container.lifecycle?.preStop;
  // The kubelet itself sleeps, and does not watch the container meanwhile (handlers.go, runSleepHandler).
  if (kill.stage === 'preStop' && hook?.sleep !== undefined) return;
  if (kill.stage === 'preStop') context.effects.push({ kind: 'cancelHook', call: kill.call, instance });
  if ((kill.stage === 'preStop' || kill.preStopPending) && hook?.exec !== undefined) {
    reportFailedPreStop(context, kill, 'the container ended before its hook');
  }
  context.state.kills = context.state.kills.filter((each) => each !== kill);
}
