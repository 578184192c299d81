// Handles the runtime's answers and observations: finds the pass, kill, probe or container that each belongs to. An answer to a call that
// was given up changes nothing.

import { runOf } from '../runtime-records.ts';
import { afterAnswer, nextTickMs, probeOf } from '../sync/probe.ts';
import type { ExitedInput, RuntimeInput } from './input.ts';
import { endKill, finishPreStop, retryStop } from './kill-containers.ts';
import { sendProbe } from './probe-workers.ts';
import { answerPass } from './run-step.ts';
import type { ProbeWorker } from './state.ts';
import {
  containers,
  emitEvent,
  randomBetween,
  replaceInstance,
  runtimeChanged,
  runtimeChangedTwice,
  type TransitionContext,
} from './transition-context.ts';
import { probeChanged } from './update-status.ts';

export function handleRuntimeInput(context: TransitionContext, input: RuntimeInput): void {
  switch (input.kind) {
    case 'exited':
      return exited(context, input);
    case 'recordLost':
      return recordLost(context, input.instance);
    case 'unknown':
      return becameUnknown(context, input.instance);
    case 'sandboxLost':
      return sandboxLost(context, input.sandbox);
    case 'probed':
      return probed(context, input);
    default:
      return answered(context, input);
  }
}

function answered(context: TransitionContext, input: Extract<RuntimeInput, { readonly call: number }>): void {
  const { state } = context;
  if (state.pass?.awaiting === input.call) {
    answerPass(context, input);
    return;
  }
  const kill = state.kills.find(({ call }) => call === input.call);
  if (kill === undefined) return;
  const failure = input.kind === 'failed' ? input.message : undefined;
  if (kill.stage === 'preStop') finishPreStop(context, kill, failure);
  else if (kill.stage === 'stopping' && failure !== undefined) retryStop(context, kill);
}

/** A container has ended. Only the first report of its end counts. */
function exited(context: TransitionContext, input: ExitedInput): void {
  const run = runOf(context.state.runtime, input.instance);
  if (run === undefined || run.state === 'exited') return;
  replaceInstance(context, run.id, {
    state: 'exited',
    exitCode: input.exitCode,
    signal: input.signal,
    reason: input.reason ?? (input.exitCode === 0 ? 'Completed' : 'Error'),
    message: input.message,
    finishedAtMs: context.nowMs,
  });
  endKill(context, run.id);
  abandonPostStart(context, run.id);
  if (isBrief(context, run.startedAtMs) && randomBetween(context, 0, 1) >= 0.5) runtimeChangedTwice(context);
  else runtimeChanged(context);
}

/**
 * Two relists may show the start and the end of a container that ran for less than a second. Then the worker syncs the pod twice. (In
 * recordings an init container that fails at once shows CrashLoopBackOff a second after its end.)
 */
function isBrief({ nowMs, policy }: TransitionContext, startedAtMs: number): boolean {
  return policy.timing.kind === 'kubelet' && nowMs - startedAtMs < 1000;
}

/** A postStart hook fails when its container ends, unless it is a sleep action. */
function abandonPostStart(context: TransitionContext, instance: string): void {
  const { pass } = context.state;
  const step = pass?.steps[0];
  if (step?.at !== 'postStart' || step.instance !== instance || pass?.awaiting === undefined) return;
  const name = runOf(context.state.runtime, instance)?.container ?? '';
  if (containers(context).byName.get(name)?.container.lifecycle?.postStart?.sleep !== undefined) return;
  context.effects.push({ kind: 'cancelHook', call: pass.awaiting, instance });
  answerPass(context, { kind: 'failed', call: pass.awaiting, message: 'the container has ended' });
}

function recordLost(context: TransitionContext, instance: string): void {
  const { runtime } = context.state;
  if (runOf(runtime, instance) === undefined) return;
  context.state.runtime = { ...runtime, instances: runtime.instances.filter(({ id }) => id !== instance) };
  endKill(context, instance);
  runtimeChanged(context);
}

function becameUnknown(context: TransitionContext, instance: string): void {
  if (runOf(context.state.runtime, instance)?.state !== 'running') return;
  replaceInstance(context, instance, { state: 'unknown' });
  runtimeChanged(context);
}

function sandboxLost(context: TransitionContext, sandbox: string): void {
  const { runtime } = context.state;
  if (!runtime.sandboxes.some(({ id, ready }) => id === sandbox && ready)) return;
  const sandboxes = runtime.sandboxes.map((each) => (each.id === sandbox ? { ...each, ready: false } : each));
  context.state.runtime = { ...runtime, sandboxes };
  runtimeChanged(context);
}

function probed(context: TransitionContext, input: Extract<RuntimeInput, { kind: 'probed' }>): void {
  const { state, nowMs } = context;
  const index = state.probes.findIndex(({ call }) => call === input.call);
  const worker = state.probes[index];
  const container = worker && containers(context).byName.get(worker.container)?.container;
  const spec = worker && container && probeOf(container, worker.kind);
  if (worker === undefined || spec === undefined) return;
  reportProbe(context, worker, input);
  if (input.result === 'unknown' && worker.attempts < 3) {
    state.probes = state.probes.with(index, { ...sendProbe(context, worker), attempts: worker.attempts + 1 });
    return;
  }
  const after = afterAnswer(worker, input.result, spec);
  const nextMs = after.nextMs <= nowMs ? nextTickMs(after, nowMs, 0) : after.nextMs;
  state.probes = state.probes.with(index, { ...after, nextMs });
  if (after.published !== worker.published) probeChanged(context, worker.kind);
}

function reportProbe(
  context: TransitionContext,
  worker: ProbeWorker,
  input: Extract<RuntimeInput, { kind: 'probed' }>,
): void {
  if (input.result === 'success') return;
  const kind = `${worker.kind[0]!.toUpperCase()}${worker.kind.slice(1)}`;
  const how = input.result === 'warning' ? 'warning' : input.result === 'failure' ? 'failed' : 'errored';
  const message = `${kind} probe ${how}: ${input.message ?? ''}`;
  const reason = input.result === 'warning' ? 'ProbeWarning' : 'Unhealthy';
  emitEvent(context, { type: 'Warning', reason, message, container: worker.container });
}
