// Compares how Istio's pilot-agent and ours stop the real Envoy. With `--compat istio` there must be no difference.
// Without it, every difference must belong to an improvement of core/sidecar/proxy/policy.ts, and every improvement
// must cause a difference.
import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { join } from 'node:path';
import { describe, type TestContext, test } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { type Improvement, improvements } from '../../src/core/sidecar/proxy/index.ts';
import { crashEnvoy } from '../envoy/crash.ts';
import { until } from '../envoy/scene.ts';
import type { AgentVariant } from './agent-scene.ts';
import { failRenewal } from './failed-renewal.ts';
import { maxWaitMs, type RealAgent, type RealOptions, requestThrough, startRealAgent } from './real-agent.ts';

type Facts = Readonly<Record<string, unknown>>;

interface Trial extends Outcome {
  readonly options: RealOptions;
  /** Runs the trial and returns the observed facts by name. */
  readonly observe: (running: RealAgent) => Promise<Facts>;
}

interface Outcome {
  readonly what: string;
  /** The improvement that changes each fact. */
  readonly improves: Readonly<Record<string, Improvement>>;
}

const onZero = { EXIT_ON_ZERO_ACTIVE_CONNECTIONS: 'true' };
/** Drain deadline of trials that do not test the deadline. */
const farDeadline = { FAIRWAY_DRAIN_DEADLINE: '600s' };
/** More polls than an agent makes in this time: ours polls at most four times per second. */
const pollsBeyond = (seconds: number): number => 4 * seconds;
/** Long enough on a slow machine for an event that must not happen. */
const longEnoughMs = 10_000;

const trials: readonly Trial[] = [
  {
    what: 'exit on zero with an active stream, then a second SIGTERM',
    options: { env: ({ app }) => ({ ...onZero, ...farDeadline, ISTIO_KUBE_APP_PROBERS: probers(app) }) },
    observe: async (running) => {
      const stream = await holdStream(running);
      terminate(running);
      await until('a poll of the counters', () => running.recorder.counts.length > 0, maxWaitMs);
      const drained = await seenFromOutside(running);
      terminate(running);
      const polls = running.recorder.counts.length;
      const second = await running.exitsOr('further polls', () => running.recorder.counts.length > polls + 4);
      running.app.release();
      return { ...drained, second, stream: await stream.answer, ...(await theEnd(running)) };
    },
    improves: {
      '/healthz/ready': 'status-until-exit',
      '/metrics': 'status-until-exit',
      '/stats/prometheus': 'status-until-exit',
      '/app-health/a/livez': 'status-until-exit',
      '/app-lifecycle/a/prestopz': 'status-until-exit',
      second: 'hasten',
      stream: 'hasten',
    },
  },
  {
    what: 'exit on zero, and the last stream ends',
    options: { env: () => ({ ...onZero, ...farDeadline }) },
    observe: heldByStream('polls of the counters', 2),
    improves: {},
  },
  {
    what: 'exit on zero, with one poll between two short connections',
    options: { env: () => ({ ...onZero, ...farDeadline }), counts: ['envoy', 'zero'] },
    observe: heldByStream('polls after the zero', 3),
    improves: { held: 'prompt-exit', stream: 'prompt-exit' },
  },
  {
    what: 'exit on zero with a stream that does not end',
    options: { env: () => ({ ...onZero, FAIRWAY_DRAIN_DEADLINE: '3s' }) },
    observe: heldByStream('polls after the deadline', pollsBeyond(3)),
    improves: { held: 'drain-deadline', stream: 'drain-deadline' },
  },
  {
    what: "exit on zero with a connection to the agent's own listener on IPv6",
    options: { env: () => ({ ...onZero, ...farDeadline }) },
    observe: heldByConnection('envoyStatus', '::1', '/healthz/ready'),
    improves: { held: 'listeners-by-address' },
  },
  {
    what: 'exit on zero requests with an idle connection',
    options: { env: () => ({ ...onZero, ...farDeadline }), args: ['--exit-on-zero', 'requests'] },
    observe: heldByConnection('inbound', '127.0.0.1', '/'),
    improves: { held: 'exit-on-zero', asks: 'exit-on-zero' },
  },
  {
    what: 'exit on zero, and the kernel still has a response that Envoy has finished',
    options: { env: () => ({ ...onZero, ...farDeadline }) },
    observe: async (running) => {
      const stalled = await holdConnection(running.ports.inbound, '127.0.0.1', '/large', 'Connection: close\r\n');
      stalled.pause();
      terminate(running);
      const held = await running.exitsOr(
        'polls of the counters',
        () => running.recorder.counts.length > pollsBeyond(3),
      );
      stalled.destroy();
      return { held, ...(await theEnd(running)) };
    },
    improves: { held: 'send-queues' },
  },
  {
    what: 'exit on zero, with one late answer',
    options: { env: () => ({ ...onZero, ...farDeadline }), counts: ['envoy', 'late'] },
    observe: heldByStream('polls after the late one', 3),
    improves: {},
  },
  {
    what: 'exit on zero without the counter',
    options: {
      env: () => ({ ...onZero, ...farDeadline }),
      counts: Array.from({ length: 99 }, () => 'nothing' as const),
      config: { terminationDrainDuration: '60s' },
    },
    observe: async (running) => {
      const stream = await holdStream(running);
      terminate(running);
      await until('a poll of the counters', () => running.recorder.counts.length > 0, maxWaitMs);
      await Promise.race([running.code(), pause(longEnoughMs)]);
      const held = running.hasEnded() ? 'ended' : 'goes on';
      running.app.release();
      const streamAnswer = await stream.answer;
      terminate(running);
      return { held, stream: streamAnswer, ...(await theEnd(running)) };
    },
    improves: { held: 'missing-counter', stream: 'missing-counter' },
  },
  {
    what: '/drain, then SIGTERM while a stream runs',
    options: { env: () => ({ ...onZero, ...farDeadline }) },
    observe: async (running) => {
      const stream = await holdStream(running);
      const asked = await running.status('/drain', 'POST');
      await until('the drain', () => running.recorder.posts.length > 0, maxWaitMs);
      const ready = await running.status('/healthz/ready');
      const served = await requestThrough(running.ports.outbound);
      terminate(running);
      const held = await running.exitsOr('polls of the counters', () => running.recorder.counts.length > 1);
      running.app.release();
      return { asked, ready, served, held, stream: await stream.answer, ...(await theEnd(running)) };
    },
    improves: { held: 'finish-after-drain', stream: 'finish-after-drain', asks: 'finish-after-drain' },
  },
  {
    what: 'exit on zero with an idle connection, after the port of the application has closed',
    // The agent shares the machine's network here, and would wait for the send queues of other programs.
    options: {
      env: () => ({
        ...onZero,
        ...farDeadline,
        FAIRWAY_WITHOUT: 'send-queues',
        ISTIO_META_POD_PORTS: '[{"containerPort":1}]',
      }),
    },
    observe: heldByConnection('inbound', '127.0.0.1', '/'),
    improves: { held: 'end-with-app', asks: 'end-with-app' },
  },
  {
    what: 'the application runs longer than the drain',
    options: {
      env: ({ app }) => ({ ...farDeadline, ISTIO_META_POD_PORTS: JSON.stringify([{ containerPort: app }]) }),
      config: { terminationDrainDuration: '1s' },
    },
    observe: async (running) => {
      terminate(running);
      const atWork = await running.exitsOr('dials beyond the drain', () => running.app.dials() > 3);
      const callsOut = await requestThrough(running.ports.outbound);
      running.app.close();
      return { atWork, callsOut, ...(await theEnd(running)) };
    },
    improves: { atWork: 'wait-for-app', callsOut: 'wait-for-app' },
  },
  {
    what: '/quitquitquit, with an access log that Envoy has not written yet',
    options: { config: { fileFlushInterval: '600s' } },
    observe: async (running) => {
      for (let i = 0; i < 5; i++) await requestThrough(running.ports.inbound, `/${i}`);
      await running.status('/quitquitquit', 'POST'); // Istio's may be gone before it has answered
      return { ...(await theEnd(running)), written: running.logged('/4') };
    },
    improves: { written: 'soft-stop' },
  },
  {
    what: 'Envoy crashes',
    options: {},
    observe: async (running) => {
      crashEnvoy(envoyOf(running));
      const end = await theEnd(running);
      const terminationLog = existsSync(join(running.folder, 'termination-log'));
      return { ...end, terminationLog, limits: running.recorder.limits };
    },
    improves: { code: 'exit-code', terminationLog: 'exit-code', limits: 'health-limit' },
  },
  {
    what: 'SIGTERM, and the drain duration passes',
    options: { config: { terminationDrainDuration: '2s' } },
    observe: async (running) => {
      const stream = await holdStream(running);
      terminate(running);
      return { ...(await theEnd(running)), stream: await stream.answer };
    },
    improves: {},
  },
];

const certificate: Outcome = {
  what: 'the CA fails to renew a certificate that a client requests',
  improves: { answer: 'held-certificate' },
};

describe('stopping a proxy', { concurrency: 5 }, () => {
  compare(certificate, failRenewal);
  for (const trial of trials)
    compare(trial, async (t, who) => trial.observe(await startRealAgent(t, who, trial.options)));
});

test('every improvement causes a difference', () => {
  const shown = new Set([certificate, ...trials].flatMap(({ improves }) => Object.values(improves)));
  assert.deepEqual([...shown].toSorted(), improvements.toSorted());
});

/**
 * With `--compat istio` nothing may differ, and without it only the facts of `improves`. Real processes sometimes race,
 * so a failed comparison is reported and repeated once; a real difference fails again.
 */
function compare(outcome: Outcome, of: (t: TestContext, who: AgentVariant) => Promise<Facts>): void {
  test(`compared with Istio's agent: ${outcome.what}`, { timeout: 500_000 }, async (t) => {
    const check = async (): Promise<void> => checkDifferences(outcome, await runAll((who) => of(t, who)));
    await check().catch((error: unknown) => {
      t.diagnostic(`repeated: ${outcome.what}: ${String(error)}`);
      return check();
    });
  });
}

interface Results {
  readonly istio: Facts;
  readonly compat: Facts;
  readonly ours: Facts;
}

async function runAll(of: (who: AgentVariant) => Promise<Facts>): Promise<Results> {
  const [istio = {}, compat = {}, ours = {}] = await settleAll([of('istio'), of('ours, compat istio'), of('ours')]);
  return { istio, compat, ours };
}

function checkDifferences({ improves }: Outcome, { istio, compat, ours }: Results): void {
  assert.deepEqual(compat, istio);
  assert.deepEqual(differing(istio, ours), Object.keys(improves).toSorted(), JSON.stringify({ istio, ours }));
}

/** Waits for all runs even if one fails, so that the test can stop everything that was started. */
async function settleAll(runs: readonly Promise<Facts>[]): Promise<readonly Facts[]> {
  await Promise.allSettled(runs);
  return Promise.all(runs);
}

function differing(one: Facts, other: Facts): readonly string[] {
  const names = Object.keys({ ...one, ...other });
  return names.filter((name) => JSON.stringify(one[name]) !== JSON.stringify(other[name])).toSorted();
}

function terminate({ agent }: RealAgent): void {
  agent.process.kill('SIGTERM');
}

/** Keeps a stream open after SIGTERM until the agent has exited or made `polls` polls. */
function heldByStream(happens: string, polls: number): Trial['observe'] {
  return async (running) => {
    const stream = await holdStream(running);
    terminate(running);
    const held = await running.exitsOr(happens, () => running.recorder.counts.length > polls);
    running.app.release();
    return { held, stream: await stream.answer, ...(await theEnd(running)) };
  };
}

/** Keeps an idle connection open after SIGTERM. */
function heldByConnection(port: 'envoyStatus' | 'inbound', host: string, path: string): Trial['observe'] {
  return async (running) => {
    const idle = await holdConnection(running.ports[port], host, path);
    terminate(running);
    const held = await running.exitsOr('polls of the counters', () => running.recorder.counts.length > pollsBeyond(2));
    idle.destroy();
    return { held, ...(await theEnd(running)) };
  };
}

/** Starts a request that the application answers only after `release`; resolves when it has arrived. */
async function holdStream({ ports, app }: RealAgent): Promise<{ readonly answer: Promise<string> }> {
  const answer = requestThrough(ports.inbound, '/hold');
  await until('the stream', () => app.unfinished() > 0, maxWaitMs);
  return { answer };
}

/** A connection that stays open after one request. */
function holdConnection(port: number, host: string, path: string, headers = ''): Promise<Socket> {
  const socket = connect(port, host);
  return new Promise((resolve, reject) => {
    socket.on('error', reject);
    socket.once('data', () => resolve(socket));
    socket.write(`GET ${path} HTTP/1.1\r\nHost: a\r\n${headers}\r\n`);
  });
}

/** The agent's child process, because Istio's agent writes no pid file. */
function envoyOf({ agent }: RealAgent): number {
  const isChild = (pid: string): boolean => {
    try {
      return readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1]?.split(' ')[1] === String(agent.process.pid);
    } catch {
      return false; // it has exited meanwhile
    }
  };
  const [pid = assert.fail('no Envoy')] = readdirSync('/proc').filter((name) => /^\d+$/.test(name) && isChild(name));
  return Number(pid);
}

function probers(port: number): string {
  const handler = { httpGet: { port, path: '/' }, timeoutSeconds: 5 };
  return JSON.stringify({ '/app-health/a/livez': handler, '/app-lifecycle/a/prestopz': handler });
}

/** The answers of the agent and of Envoy during the drain. */
async function seenFromOutside(running: RealAgent): Promise<Facts> {
  const paths = ['/healthz/ready', '/metrics', '/stats/prometheus', '/app-health/a/livez', '/app-lifecycle/a/prestopz'];
  const answers = await Promise.all(paths.map(async (path) => [path, await running.status(path)] as const));
  const inbound = await requestThrough(running.ports.inbound);
  return { ...Object.fromEntries(answers), inbound, outbound: await requestThrough(running.ports.outbound) };
}

/** The exit code and the requests to Envoy. The number of polls is random, so only their kinds count. */
async function theEnd(running: RealAgent): Promise<Facts> {
  const code = await running.code();
  const { posts, counts } = running.recorder;
  return { code, posts, asks: [...new Set(counts)] };
}
