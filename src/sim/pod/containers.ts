// Starts, signals and stops simulated containers, and runs their hooks.
import type { RuntimeEffect, RuntimeInput } from '../../core/pod/lifecycle/index.ts';
import type { Node, Run } from './node.ts';
import { createProcess, type Exit, type Progress } from './process/process.ts';

type Deliver = (input: RuntimeInput) => void;

/** Starts a container. Delivers `started` or `failed`, and `exited` when its process has ended. */
export function startRun(node: Node, effect: RuntimeEffect & { kind: 'startContainer' }, deliver: Deliver): void {
  const { container, instance, call, sandbox, role } = effect;
  if (node.lostSandboxes.has(sandbox)) {
    const message = `sandbox container "${sandbox}" is not running`;
    return node.after('failedStart', () => deliver({ kind: 'failed', call, reason: 'CreateContainerError', message }));
  }
  const number = node.countAttempt(`run ${container.name}`);
  const behaviour = node.behaviour.run(container, role, number);
  if (behaviour.kind === 'fails') {
    const { reason, message } = behaviour;
    return node.after('failedStart', () => deliver({ kind: 'failed', call, reason, message }));
  }
  const files = node.files.view(container, instance);
  const process = createProcess(behaviour.program, files, { isPid1: !node.behaviour.sharesProcesses });
  const run: Run = {
    instance,
    container,
    sandbox,
    number,
    files,
    process,
    deliver,
    startedAtMs: 0,
    state: 'starting',
    wake: 0,
    untilMs: 0,
  };
  node.runs.set(instance, run);
  node.after('start', () => {
    run.startedAtMs = node.clock.nowMs;
    run.state = 'running';
    node.observe({ kind: 'run', what: 'started', container: container.name, run: number });
    // The process runs before `started` is delivered, so that a probe sees the files that it creates at once.
    advance(node, run, process.wake(node.clock.nowMs));
    deliver({ kind: 'started', call, containerID: `simulated://${instance}` });
  });
}

/** Schedules the next wake-up of the run's process, or ends the run with it. */
function advance(node: Node, run: Run, progress: Progress): void {
  if (run.state !== 'running') return;
  if (progress.kind === 'ended') return endRun(node, run, progress.exit);
  const wake = ++run.wake;
  run.untilMs = progress.untilMs;
  afterWait(node, progress, () => {
    if (run.state === 'running' && run.wake === wake) advance(node, run, run.process.wake(node.clock.nowMs));
  });
}

/** Calls back when the wait of a process may be over. */
function afterWait(node: Node, { untilMs, orUntil }: Progress & { kind: 'waiting' }, call: () => void): void {
  if (orUntil === 'file changes') node.files.onNextChange(() => node.in(0, call));
  else node.clock.at(untilMs, call);
}

/** Ends a run. The engine receives `exited` after the runtime's delay. */
export function endRun(node: Node, run: Run, exit: Exit): void {
  run.state = 'ended';
  const { code, reason, message } = exit;
  node.observe({ kind: 'run', what: 'ended', container: run.container.name, exitCode: code, reason });
  node.after('exit', () => run.deliver({ kind: 'exited', instance: run.instance, exitCode: code, reason, message }));
}

/** Sends the stop signal, and KILL after the time-out. */
export function stopRun(node: Node, effect: RuntimeEffect & { kind: 'stopContainer' }): void {
  const run = node.runs.get(effect.instance);
  if (run === undefined) return;
  const name = (effect.signal ?? 'TERM').replace(/^SIG/, '');
  node.after('signal', () => signalRun(node, run, name));
  node.in(effect.timeoutMs, () => signalRun(node, run, 'KILL'));
}

function signalRun(node: Node, run: Run, signal: string): void {
  // If a repeated wait ends now, the next one has begun when the signal arrives.
  if (run.state === 'running' && run.untilMs === Number.POSITIVE_INFINITY)
    advance(node, run, run.process.wake(node.clock.nowMs));
  if (run.state !== 'running') return;
  const ignored = run.process.ignores(signal) ? { ignored: true as const } : {};
  node.observe({ kind: 'signal', container: run.container.name, signal, ...ignored });
  advance(node, run, run.process.signal(signal, node.clock.nowMs));
}

/** Runs a hook next to the container's process, with the same files. */
export function runHook(node: Node, effect: RuntimeEffect & { kind: 'runHook' }, deliver: Deliver): void {
  const { call, hook, handler } = effect;
  const run = node.runs.get(effect.instance);
  if (run === undefined)
    return node.in(0, () => deliver({ kind: 'failed', call, message: 'the container does not exist' }));
  const process = createProcess(node.behaviour.hook(run.container, run.number, hook, handler), run.files);
  node.hooks.set(call, { run, hook });
  node.observe({ kind: 'hook', container: run.container.name, hook, what: 'began' });
  const proceed = (progress: Progress): void => {
    if (!node.hooks.has(call)) return;
    if (progress.kind === 'waiting') return afterWait(node, progress, () => proceed(process.wake(node.clock.nowMs)));
    node.hooks.delete(call);
    const { code } = progress.exit;
    node.observe({ kind: 'hook', container: run.container.name, hook, what: code === 0 ? 'ended' : 'failed' });
    deliver(code === 0 ? { kind: 'done', call } : { kind: 'failed', call, message: `the hook exited with ${code}` });
  };
  const startMs = handler.sleep === undefined ? node.delay(handler.exec === undefined ? 'request' : 'exec') : 0;
  node.in(startMs, () => proceed(process.wake(node.clock.nowMs)));
}

/** Stops a hook that the engine no longer waits for. */
export function cancelHook(node: Node, call: number): void {
  const running = node.hooks.get(call);
  if (running?.run === undefined) return;
  node.hooks.delete(call);
  node.observe({ kind: 'hook', container: running.run.container.name, hook: running.hook, what: 'cut' });
}
