// Runs the state machine of core/sidecar/proxy: feeds it inputs, performs its effects with time-outs, logs its notes,
// and wakes it when it is due. All decisions are in core/sidecar/proxy/machine.ts.
import {
  beginProxy,
  countOutbound,
  dueAtMs,
  logLine,
  type ProxyEffect,
  type ProxyEvent,
  type ProxyInput,
  type ProxyState,
  terminationMessage,
  transition,
} from '../../../core/sidecar/proxy/index.ts';
import type { Host } from '../../../ports/host.ts';
import type { Child } from '../../../ports/processes.ts';
import { probeSource } from '../addresses.ts';
import type { Context } from '../part.ts';
import { requestAdmin } from './admin.ts';
import { count, readTables } from './count.ts';
import type { EnvoyOptions } from './options.ts';
import { writePidFile } from './pid-file.ts';

export interface Supervisor {
  /** Inputs before `start` are processed after it, so that Envoy is never stopped before it was started. */
  readonly feed: (input: ProxyInput) => void;
  readonly state: () => ProxyState;
  readonly isStarted: () => boolean;
  readonly start: () => void;
  /** The agent's exit code. */
  readonly exited: Promise<number>;
}

type Feed = Supervisor['feed'];

const drainTimeoutMs = 5000;
const dialTimeoutMs = 900;
const checkFilesEveryMs = 50;
const checkProcessesEveryMs = 250;

export function supervise(options: EnvoyOptions, context: Context, closeStatusPort: () => void): Supervisor {
  const { policy, admin } = options;
  const { host } = context;
  const { promise: exited, resolve: exit } = Promise.withResolvers<number>();
  const [firstState, firstEffects] = beginProxy(policy, host.clock.nowMs());
  let state = firstState;
  let isStarted = false;
  const waiting: ProxyInput[] = [];
  let child: Child | undefined;
  let cancelTick: () => void = () => undefined;

  const feed = (input: ProxyInput): void => {
    if (!isStarted) return void waiting.push(input);
    const [next, effects] = transition(policy, state, input, host.clock.nowMs());
    state = next;
    effects.forEach(perform);
    cancelTick();
    const due = dueAtMs(policy, state);
    if (due !== undefined) cancelTick = host.clock.after(due - host.clock.nowMs(), () => feed({ kind: 'tick' }));
  };
  const perform = (effect: ProxyEffect): void => {
    switch (effect.kind) {
      case 'start':
        child = startEnvoy(options, context, feed);
        break;
      case 'watch-app':
        watchApp(host, effect.files, feed, () => state.at === 'draining');
        break;
      case 'signal':
        child?.kill(effect.signal);
        break;
      case 'drain':
        void requestDrain(host, admin, effect.path).then((problem) => feed({ kind: 'drain-answered', problem }));
        break;
      case 'count':
        void count(options, host, { ...effect, pid: child?.pid }).then((reading) => feed({ kind: 'counted', reading }));
        break;
      case 'dial':
        void dial(host, options.appHosts, effect.ports).then(feed);
        break;
      case 'close-status':
        closeStatusPort();
        break;
      case 'log':
        logNote(options, context, effect.event);
        break;
      case 'exit':
        exit(effect.code);
        break;
    }
  };
  const start = (): void => {
    isStarted = true;
    firstEffects.forEach(perform);
    waiting.forEach(feed);
  };
  return { feed, state: () => state, isStarted: () => isStarted, start, exited };
}

function startEnvoy({ program, pidFile }: EnvoyOptions, context: Context, feed: Feed): Child {
  const child = context.host.processes.spawn(program);
  if (child.pid !== undefined) writePidFile(context, pidFile, child.pid);
  void child.ended.then((status) => feed({ kind: 'exited', status }));
  return child;
}

/** Reports when the application has ended: a file exists as long as one of its containers runs. */
function watchApp(host: Host, files: readonly string[], feed: Feed, isNeeded: () => boolean): void {
  const [everyMs, isRunning] =
    files.length > 0
      ? [checkFilesEveryMs, () => files.some((file) => host.files.exists(file))]
      : [checkProcessesEveryMs, host.processes.othersRun];
  const check = (): void => {
    if (!isNeeded()) return;
    if (isRunning()) host.clock.after(everyMs, check);
    else feed({ kind: 'app-exited' });
  };
  host.clock.after(everyMs, check);
}

async function dial(host: Host, appHosts: readonly string[], ports: readonly number[]): Promise<ProxyInput> {
  const open = await openPorts(host, appHosts, ports);
  return { kind: 'dialled', open, outbound: countOutbound(readTables(host)) };
}

function logNote({ terminationLog }: EnvoyOptions, { host, log }: Context, note: ProxyEvent): void {
  const { level, message, fields } = logLine(note);
  log(level, message, fields);
  if (note.kind !== 'died' || terminationLog === '') return;
  const problem = host.files.write(terminationLog, terminationMessage(note));
  if (problem !== undefined) log('debug', 'cannot write the termination message', { problem });
}

async function requestDrain(host: Host, admin: EnvoyOptions['admin'], path: string): Promise<string | undefined> {
  const response = await requestAdmin(host, { method: 'POST', admin, path, timeoutMs: drainTimeoutMs });
  return response.kind === 'failed' ? response.problem : undefined;
}

/** A port is treated as closed only if every address refuses connections, because a time-out may mean a full backlog. */
async function openPorts(host: Host, appHosts: readonly string[], ports: readonly number[]): Promise<number[]> {
  const dials = ports.flatMap((port) => appHosts.map((target) => ({ port, target })));
  const results = await Promise.all(
    dials.map(async ({ port, target }) => {
      const localAddress = probeSource(target);
      const { kind } = await host.net.dial({ host: target, port, timeoutMs: dialTimeoutMs, localAddress });
      return { port, refused: kind === 'refused' };
    }),
  );
  return ports.filter((port) => results.some((result) => result.port === port && !result.refused));
}
