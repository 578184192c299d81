// Bridges that start late, or cannot be ended. None may serve a pod whose record does not show it.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { hasUnfinishedCall, type Pod, startKey } from '../../core/sidecar/handover/index.ts';
import { injectedPod } from '../../core/sidecar/handover/testing/pod.ts';
import { TransientError } from '../../core/std/errors.ts';
import type { ClusterRequest } from '../../ports/cluster.ts';
import type { MoveContext, PodMove } from './move-context.ts';
import { movePod } from './move-pod.ts';
import { movePods } from './move-pods.ts';
import { SimulatedPod } from './testing/simulated-pod.ts';

const ownAdminPort = 15000;

/** Pulls that fail at once. A kubelet reports each failure for about ten seconds, and doubles its back-off. */
function failingPulls(nowMs: number): string {
  const hasJustFailed = [10, 40, 95, 190, 365].some(
    (seconds) => nowMs >= 1000 * seconds && nowMs < 1000 * (seconds + 10),
  );
  return hasJustFailed ? 'ErrImagePull' : 'ImagePullBackOff';
}

function changingAt(atMs: number): (nowMs: number) => string {
  return (nowMs) => (nowMs < atMs ? 'ImagePullBackOff' : 'ErrImagePull');
}

/** The bridge starts at `atMs`, whatever the pod's annotations say by then. */
function startingAt(pod: SimulatedPod, atMs: number, reasonAt: string | ((nowMs: number) => string)): MoveContext {
  const context = pod.context();
  const send = async (request: ClusterRequest) => {
    const response = await context.cluster.send(request);
    const { status, ...rest } = response.body as Pod;
    if (status === undefined || context.nowMs() >= atMs) return response;
    const reason = typeof reasonAt === 'string' ? reasonAt : reasonAt(context.nowMs());
    const waiting = status.ephemeralContainerStatuses?.map(({ name }) => ({ name, state: { waiting: { reason } } }));
    return { ...response, body: { ...rest, status: { ...status, ephemeralContainerStatuses: waiting } } };
  };
  return { ...context, cluster: { ...context.cluster, send } };
}

for (const [what, atMs, reason] of [
  ['a pull of four minutes', 240_000, 'ContainerCreating'],
  ['a repeated pull that ends after the first minute', 100_000, 'ImagePullBackOff'],
  ['a repeated pull of four minutes', 280_000, 'ImagePullBackOff'],
] as const) {
  test(`a pod moves after ${what}`, async () => {
    const pod = new SimulatedPod();
    const { kind } = await movePod(startingAt(pod, atMs, reason), pod.move, () => {});
    assert.deepEqual([kind, pod.open, pod.bridges], ['done', [ownAdminPort], 1]);
  });

  test(`a bridge with a defect is ended after ${what}`, async () => {
    const pod = new SimulatedPod({ isRejected: true });
    const { kind } = await movePod(startingAt(pod, atMs, reason), pod.move, () => {});
    assert.deepEqual([kind, pod.open, hasUnfinishedCall(pod)], ['failed', [ownAdminPort], false]);
  });
}

for (const [what, reason, expected] of [
  ['first pull hangs', 'ContainerCreating', ['stopped', 360, true]],
  ['repeated pull hangs', 'ImagePullBackOff', ['stopped', 360, true]],
  ['status changes before the kubelet can know that no bridge may start', changingAt(63_000), ['stopped', 360, true]],
  ['pulls keep failing', failingPulls, ['failed', 120, false]],
  ['image name is invalid', 'InvalidImageName', ['failed', 120, false]],
] as const)
  test(`a move whose ${what} ends as ${expected[0]} after ${expected[1]} s`, async () => {
    const pod = new SimulatedPod();
    const context = startingAt(pod, Number.POSITIVE_INFINITY, reason);
    const { kind } = await movePod(context, pod.move, () => {});
    assert.deepEqual([kind, context.nowMs() / 1000, hasUnfinishedCall(pod)], expected);
    assert.equal(pod.metadata.annotations?.[startKey], undefined);
  });

test('a call forbids the start by emptying the annotation, so that the mover does not take over', async () => {
  const [pod, values] = [new SimulatedPod(), new Set<string | undefined>()];
  const context = startingAt(pod, Number.POSITIVE_INFINITY, 'ErrImagePull');
  await movePod(context, pod.move, () => values.add(pod.metadata.annotations?.[startKey]));
  assert.deepEqual([...values], [undefined, '}', '']);
});

function wayBack(pod: SimulatedPod): PodMove {
  const destination = { revision: 'old', image: 'proxyv2:old', address: 'istiod-old:15012' };
  return { ...pod.move, destination, injected: injectedPod('old'), isRescue: true };
}

for (const reason of ['ContainerCreating', 'ImagePullBackOff'])
  test(`the way back waits for a bridge in ${reason}, and ends it`, async () => {
    const pod = new SimulatedPod();
    const context = startingAt(pod, 800_000, reason);
    const back = async () => [(await movePod(context, wayBack(pod), () => {})).kind, hasUnfinishedCall(pod)];
    await movePod(context, pod.move, () => {});
    assert.deepEqual(await back(), ['stopped', true]);
    assert.deepEqual([...(await back()), pod.open], ['done', false, [ownAdminPort]]);
  });

test('the way back ends as soon as the kubelet reports that the repeated pull has failed', async () => {
  const pod = new SimulatedPod();
  const context = startingAt(pod, Number.POSITIVE_INFINITY, changingAt(400_000));
  await movePod(context, pod.move, () => {});
  const { kind } = await movePod(context, wayBack(pod), () => {});
  assert.deepEqual([kind, context.nowMs(), hasUnfinishedCall(pod)], ['done', 400_000, false]);
});

test('a pod that waits for a pull on its way back does not stop the others of its workload', async () => {
  const pod = new SimulatedPod();
  const context = startingAt(pod, Number.POSITIVE_INFINITY, 'ImagePullBackOff');
  await movePod(context, pod.move, () => {});
  const [kinds, twice] = [
    [] as string[],
    Array.from({ length: 2 }, () => ({ pod: injectedPod('old'), move: wayBack(pod) })),
  ];
  const options = { parallel: 1, signal: new AbortController().signal, onStep: () => {} };
  await movePods(context, twice, { ...options, onResult: (_, { kind }) => kinds.push(kind) });
  assert.deepEqual(kinds, ['stopped', 'stopped']);
});

/** The ports of the bridge cannot be reached until `untilMs`. */
function unreachable(untilMs: number) {
  const pod = new SimulatedPod({ isCut: (port, nowMs) => port !== ownAdminPort && nowMs < untilMs });
  const context = pod.context();
  const send = async (request: ClusterRequest) => {
    const response = await context.cluster.send(request);
    // The kubelet has no probe for an ephemeral container.
    for (const each of (response.body as Pod).status?.ephemeralContainerStatuses ?? [])
      Object.assign(each, { ready: false });
    return response;
  };
  const call = () => movePod({ ...context, cluster: { ...context.cluster, send } }, pod.move, () => {});
  return { pod, context, call };
}

test('a move continues if its bridge answers before it could be ended', async () => {
  const { pod, call } = unreachable(80_000);
  assert.deepEqual([(await call()).kind, pod.open, pod.cuts], ['done', [ownAdminPort], 0]);
});

test('a pod keeps its record until its bridge has been ended', async () => {
  const { pod, context, call } = unreachable(400_000);
  await assert.rejects(call(), TransientError);
  await assert.rejects(call(), TransientError);
  assert.deepEqual([hasUnfinishedCall(pod), pod.metadata.labels?.['istio.io/rev']], [true, 'old']);
  await context.sleep(200_000);
  assert.deepEqual([(await call()).kind, pod.open, pod.bridges], ['done', [ownAdminPort], 1]);
});
