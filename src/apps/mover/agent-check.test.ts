import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Pod, type Step, usualPolicy } from '../../core/sidecar/handover/index.ts';
import { TransientError } from '../../core/std/errors.ts';
import type { Cluster } from '../../ports/cluster.ts';
import type { PodHttp } from '../../ports/pod-http.ts';
import { movePod } from './move-pod.ts';
import { SimulatedPod } from './testing/simulated-pod.ts';

/** The status of the answer of the bridge's agent at a time. Undefined: it refuses the connection. */
type Agent = (nowMs: number) => number | 'hangs' | undefined;

/** The kubelet reports the first container of the pod's own proxy as not ready from `unreadyAtMs` on. */
async function moveWith(
  pod: SimulatedPod,
  agent: Agent,
  { isRescue = false, unreadyAtMs = Number.POSITIVE_INFINITY },
  context = pod.context(),
) {
  const podHttp: PodHttp = async (request) => {
    const status = [15000, 15020, 15200].includes(request.port) ? 200 : agent(context.nowMs());
    if (status === undefined) throw new TransientError('connection refused');
    if (status === 'hangs') {
      await context.sleep(10_000);
      throw new TransientError('no answer', { hasTimedOut: true });
    }
    return status === 200 ? await context.podHttp(request) : { status, body: '' };
  };
  const send: Cluster['send'] = async (request) => {
    const answer = await context.cluster.send(request);
    const [own] = (answer.body as Partial<Pod>).status?.initContainerStatuses ?? [];
    if (own !== undefined && pod.starts === 1 && context.nowMs() >= unreadyAtMs) Object.assign(own, { ready: false });
    return answer;
  };
  const timesMs = new Map<Step['kind'], number>();
  const onStep = ({ kind }: Step): void => void timesMs.set(kind, context.nowMs());
  const cluster = { ...context.cluster, send };
  const outcome = await movePod({ ...context, podHttp, cluster }, { ...pod.move, isRescue }, onStep);
  return { text: `${outcome.kind}: ${'because' in outcome ? outcome.because : ''}`, timesMs };
}

/** A context whose gate never allows the restart of the pod's own proxy. */
function withoutRestart(pod: SimulatedPod) {
  const context = pod.context();
  context.gate.enter = () => Promise.resolve({ kind: 'never', because: 'it captures DNS' });
  return context;
}

const answersUntil =
  (endMs: number): Agent =>
  (nowMs) =>
    nowMs < endMs ? 200 : undefined;

const cases: readonly (readonly [string, string, Agent, RegExp, number])[] = [
  ['upgrade', 'has no status port', answersUntil(0), /^failed: .*does not answer on port 15\d+/, 1],
  ['upgrade', 'stops answering before the old proxy closes', answersUntil(8000), /^failed: .*does not answer/, 1],
  ['upgrade', 'stops answering while the probes pass', answersUntil(16_000), /^done/, 2],
  ['upgrade', 'never gets ready', () => 503, /^failed: .*agent .* is not ready/, 1],
  ['upgrade', 'gets ready long after its Envoy', (nowMs) => (nowMs < 25_000 ? 503 : 200), /^done/, 2],
  ['rescue', 'has no status port', answersUntil(0), /^done/, 2],
];

for (const [move, what, agent, expected, starts] of cases)
  test(`the ${move} of a pod whose bridge has an agent that ${what}`, async () => {
    const pod = new SimulatedPod();
    assert.match((await moveWith(pod, agent, { isRescue: move === 'rescue' })).text, expected);
    assert.deepEqual([pod.starts, pod.open], [starts, [15000]]);
  });

for (const [isRescue, step, expected] of [
  [false, 'recover', /^failed: .*does not answer on port/],
  [true, 'restart', /^done/],
] as const)
  test(`the step ${step} does not wait for connections if the agent of the bridge fails the probes`, async () => {
    const pod = new SimulatedPod({ active: 1 });
    const { text, timesMs } = await moveWith(pod, answersUntil(30_000), { isRescue, unreadyAtMs: 60_000 });
    assert.match(text, expected);
    assert.deepEqual([timesMs.get(step), pod.open], [61_000, [15000]]);
  });

test('an agent that hangs does not delay the recovery from a crash of its bridge', async () => {
  const pod = new SimulatedPod({ active: 1, bridgeDiesAtMs: 45_000 });
  const { timesMs } = await moveWith(pod, () => 'hangs', { isRescue: true });
  assert.equal(timesMs.get('recover'), 45_000);
});

test('a move says what to do if the agent of its bridge keeps hanging', async () => {
  await assert.rejects(
    moveWith(new SimulatedPod(), () => 'hangs', {}),
    /cannot end the second proxy.*replace the pod/,
  );
});

test('a rescue waits for connections while the agent of its bridge starts', async () => {
  const agent: Agent = (nowMs) => (nowMs < 9000 ? 503 : 200);
  const { timesMs } = await moveWith(new SimulatedPod({ active: 1 }), agent, { isRescue: true, unreadyAtMs: 0 });
  assert.ok((timesMs.get('restart') ?? 0) > usualPolicy.connectionsMs);
});

for (const [what, agent, expected] of [
  ['answers', () => 200, /^stays/],
  ['is silent for some seconds', (nowMs: number) => (nowMs < 7000 ? undefined : 200), /^stays/],
  ['has no status port', answersUntil(0), /^done/],
  ['gets ready long after its Envoy', (nowMs: number) => (nowMs < 25_000 ? 503 : 200), /^stays/],
  ['never gets ready', () => 503, /^done/],
  ['hangs for half a minute', (nowMs: number) => (nowMs < 30_000 ? 'hangs' : 200), /^stays/],
  ['hangs for a minute', (nowMs: number) => (nowMs < 60_000 ? 'hangs' : 200), /^done/],
  ['is silent, and then never gets ready', (nowMs: number) => (nowMs < 4000 ? undefined : 503), /^done/],
] as const)
  test(`the rescue of a pod whose proxy should not restart, with an agent that ${what}`, async () => {
    const pod = new SimulatedPod();
    const context = withoutRestart(pod);
    assert.match((await moveWith(pod, agent, { isRescue: true }, context)).text, expected);
  });

test('the rescue of an unready pod does not ask a hanging agent again before the restart', async () => {
  const pod = new SimulatedPod({ active: 1 });
  const context = withoutRestart(pod);
  const agent: Agent = (nowMs) => (nowMs < 75_000 ? 'hangs' : 200);
  const { timesMs } = await moveWith(pod, agent, { isRescue: true, unreadyAtMs: 70_000 }, context);
  assert.deepEqual([timesMs.get('restart'), pod.starts], [70_000, 2]);
});

test('the rescue of a pod that was never ready retries an agent that has timed out', async () => {
  const pod = new SimulatedPod();
  const context = withoutRestart(pod);
  const agent: Agent = (nowMs) => (nowMs < 30_000 ? 'hangs' : 200);
  assert.match((await moveWith(pod, agent, { isRescue: true, unreadyAtMs: 0 }, context)).text, /^stays/);
});

test('a second rescue restarts the proxy of an unready pod without asking a hanging agent again', async () => {
  const pod = new SimulatedPod();
  await moveWith(pod, () => 200, { isRescue: true }, withoutRestart(pod));
  const context = withoutRestart(pod);
  const startMs = context.nowMs();
  const agent: Agent = () => (pod.starts === 1 ? 'hangs' : 200);
  const { timesMs } = await moveWith(pod, agent, { isRescue: true, unreadyAtMs: 0 }, context);
  assert.equal(timesMs.get('restart'), startMs + 31_500);
});

test('a later upgrade keeps a bridge that passes the probes, even if it cannot reach its agent', async () => {
  const pod = new SimulatedPod();
  const context = withoutRestart(pod);
  for (const agent of [() => 200, answersUntil(0)])
    assert.match((await moveWith(pod, agent, {}, context)).text, /^stays/);
});
