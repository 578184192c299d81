// Moves of a pod whose kubelet sees the new image late, as after a restart of the API server.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Step } from '../../core/sidecar/handover/index.ts';
import type { Cluster } from '../../ports/cluster.ts';
import { movePod } from './move-pod.ts';
import { SimulatedPod } from './testing/simulated-pod.ts';

for (const [isReported, starts] of [
  [true, 2],
  [false, 3],
] as const) {
  const kubelet = isReported ? 'a kubelet' : 'a kubelet before 1.34';

  test(`the bridge serves until ${kubelet} has started the new image`, async () => {
    const pod = new SimulatedPod({ kubeletLag: { ms: 50_000, isReported } });
    const context = pod.context();
    const { kind } = await movePod(context, pod.move, () => {});
    assert.deepEqual([kind, pod.open, pod.starts, pod.cuts], ['done', [15000], starts, 0]);
    assert.ok(context.nowMs() > 60_000);
  });

  test(`the pod keeps its old proxy if ${kubelet} does not see the new image`, async () => {
    const pod = new SimulatedPod({ kubeletLag: { ms: 600_000, isReported } });
    const { kind } = await movePod(pod.context(), pod.move, () => {});
    assert.deepEqual([kind, pod.open, pod.cuts], ['failed', [15000], 0]);
  });
}

for (const [isReported, ms, expected] of [
  [true, 50_000, 'done'],
  [true, 150_000, 'done'],
  [false, 50_000, 'done'],
  [false, 600_000, 'stopped'],
] as const)
  test(`a call that continues after the image was set, with a kubelet that lags ${ms} ms and reports it: ${isReported}`, async () => {
    const pod = new SimulatedPod({ kubeletLag: { ms, isReported } });
    let hasRestarted = false;
    const interrupt = ({ kind }: Step): void => {
      assert.ok(!hasRestarted);
      hasRestarted = kind === 'restart';
    };
    await assert.rejects(movePod(pod.context(), pod.move, interrupt));
    const { kind } = await movePod(pod.context(), pod.move, () => {});
    assert.deepEqual([kind, pod.cuts, pod.open.includes(15200)], [expected, 0, expected === 'stopped']);
  });

test('a trial that ends during an outage of the API server waits for the next report of the kubelet', async () => {
  const pod = new SimulatedPod({ hasProbe: true, isUnready: (nowMs) => nowMs > 68_000 && nowMs < 200_000 });
  const context = pod.context();
  const isDown = (): boolean => context.nowMs() > 15_000 && context.nowMs() < 60_000;
  const send: Cluster['send'] = async (request) =>
    isDown() ? { status: 503, body: {} } : await context.cluster.send(request);
  const steps: string[] = [];
  await movePod({ ...context, cluster: { ...context.cluster, send } }, pod.move, ({ kind }) => steps.push(kind));
  assert.deepEqual([steps.includes('restart'), steps.includes('recover')], [false, true]);
});

test('an API server that is always slow prolongs a trial only for a limited time', async () => {
  const pod = new SimulatedPod({ hasProbe: true });
  const context = pod.context();
  const send: Cluster['send'] = (request) => context.sleep(5000).then(() => context.cluster.send(request));
  const { kind } = await movePod({ ...context, cluster: { ...context.cluster, send } }, pod.move, () => {});
  assert.ok(kind === 'done' && context.nowMs() < 400_000, `${kind} after ${context.nowMs()} ms`);
});
