import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Pod } from '../../core/sidecar/handover/index.ts';
import { TransientError } from '../../core/std/errors.ts';
import type { Cluster } from '../../ports/cluster.ts';
import type { PodHttp } from '../../ports/pod-http.ts';
import { movePod } from './move-pod.ts';
import { SimulatedPod } from './testing/simulated-pod.ts';

/** The status of the answer of the bridge's agent at a time. Undefined: it does not answer. */
type Agent = (nowMs: number) => number | undefined;

/** The kubelet reports the first container of the pod's own proxy as not ready from `unreadyAtMs` on. */
async function moveWith(pod: SimulatedPod, agent: Agent, unreadyAtMs = Number.POSITIVE_INFINITY) {
  const context = pod.context();
  const podHttp: PodHttp = async (request) => {
    const status = [15000, 15020, 15200].includes(request.port) ? 200 : agent(context.nowMs());
    if (status === undefined) throw new TransientError('connection refused');
    return status === 200 ? await context.podHttp(request) : { status, body: '' };
  };
  const send: Cluster['send'] = async (request) => {
    const answer = await context.cluster.send(request);
    const [own] = (answer.body as Partial<Pod>).status?.initContainerStatuses ?? [];
    if (own !== undefined && pod.starts === 1 && context.nowMs() >= unreadyAtMs) Object.assign(own, { ready: false });
    return answer;
  };
  let recoveredMs: number | undefined;
  const outcome = await movePod(
    { ...context, podHttp, cluster: { ...context.cluster, send } },
    pod.move,
    ({ kind }) => {
      if (kind === 'recover') recoveredMs ??= context.nowMs();
    },
  );
  return { text: `${outcome.kind}: ${'because' in outcome ? outcome.because : ''}`, recoveredMs };
}

const cases: readonly (readonly [string, Agent, RegExp, number])[] = [
  ['has no status port', () => undefined, /^failed: .*does not answer on port 15\d+/, 1],
  ['never gets ready', () => 503, /^failed: .*is not ready/, 1],
  ['gets ready some seconds after its Envoy', (nowMs) => (nowMs < 9000 ? 503 : 200), /^done/, 2],
  ['stops answering while the probes pass', (nowMs) => (nowMs < 9000 ? 200 : undefined), /^done/, 2],
];

for (const [what, agent, expected, starts] of cases)
  test(`the move of a pod whose bridge has an agent that ${what}`, async () => {
    const pod = new SimulatedPod();
    assert.match((await moveWith(pod, agent)).text, expected);
    assert.deepEqual([pod.starts, pod.open], [starts, [15000]]);
  });

test('a closed proxy restarts without waiting for its connections if the agent of the bridge fails the probes', async () => {
  const pod = new SimulatedPod({ active: 1 });
  const { text, recoveredMs } = await moveWith(pod, (nowMs) => (nowMs < 30_000 ? 200 : undefined), 60_000);
  assert.match(text, /^failed: .*does not answer on port/);
  assert.deepEqual([recoveredMs, pod.open], [61_000, [15000]]);
});
