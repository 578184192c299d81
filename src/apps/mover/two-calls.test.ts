import assert from 'node:assert/strict';
import { test } from 'node:test';
import { recordOf } from '../../core/sidecar/handover/index.ts';
import { injectedPod } from '../../core/sidecar/handover/testing/pod.ts';
import { proxyRevision } from '../../core/workload/index.ts';
import type { MoveContext } from './move-context.ts';
import { movePod } from './move-pod.ts';
import { movePods } from './move-pods.ts';
import { SimulatedPod } from './testing/simulated-pod.ts';

function moveTo(pod: SimulatedPod, revision: string) {
  const destination = { revision, image: `proxyv2:${revision}`, address: `istiod-${revision}:15012` };
  return { ...pod.move, destination, injected: injectedPod(revision) };
}

/** The context of a call that stands still before one of its requests to the API server, until `meanwhile` has ended. */
function delayed(pod: SimulatedPod, isNext: (method: string) => boolean, meanwhile: () => Promise<void>): MoveContext {
  const context = pod.context();
  const send: typeof context.cluster.send = async (request) => {
    if (isNext(request.method) && !request.path.endsWith('/ephemeralcontainers')) await meanwhile();
    return await context.cluster.send(request);
  };
  return { ...context, cluster: { ...context.cluster, send } };
}

for (const revision of ['old', 'new', 'third'])
  test(`a later call to the revision ${revision} takes over at any moment, and a proxy always accepts connections`, async () => {
    const earlier: string[] = [];
    for (let moment = 3, hasMet = true; hasMet; moment++) {
      const pod = new SimulatedPod();
      const onStep = (): void => assert.notDeepEqual(pod.open, [], `moment ${moment}`);
      let requests = 0;
      let later: Promise<{ readonly kind: string }> | undefined;
      const first = delayed(
        pod,
        () => pod.version > 1 && ++requests === moment,
        async () => {
          const { promise, resolve } = Promise.withResolvers<void>();
          later = movePod(pod.context(), moveTo(pod, revision), () => {
            onStep();
            resolve();
          });
          await promise;
        },
      );
      const { kind } = await movePod(first, pod.move, onStep);
      hasMet = later !== undefined;
      if (!hasMet) continue;
      earlier.push(kind);
      assert.deepEqual(
        [(await later)?.kind, pod.open, proxyRevision(pod.metadata)],
        ['done', [15000], revision],
        `moment ${moment}`,
      );
    }
    // At the last moment, the earlier call has only its record left to write.
    assert.deepEqual(new Set(earlier.slice(0, -1)), new Set(['taken-over']));
  });

test('a call that stood still while its pod went back changes nothing more, and begins no further pod', async () => {
  const pod = new SimulatedPod();
  let version: number | undefined;
  const context = delayed(
    pod,
    (method) => method === 'PATCH' && pod.bridges > 0 && version === undefined,
    async () => {
      await movePod(pod.context(), moveTo(pod, 'old'), () => {});
      version = pod.version;
    },
  );
  const results: string[] = [];
  const each = { pod: injectedPod('old'), move: pod.move };
  await movePods(context, [each, { ...each, pod: injectedPod('old', { metadata: { name: 'other' } }) }], {
    parallel: 1,
    signal: new AbortController().signal,
    onStep: () => {},
    onResult: (_, { kind }) => results.push(kind),
  });
  assert.deepEqual([results, pod.open, pod.version], [['taken-over', 'skipped'], [15000], version]);
});

for (const revision of ['old', 'new'])
  test(`a call whose answer arrives after a whole move to ${revision} changes no proxy`, async () => {
    for (let moment = 1, hasMet = true; hasMet; moment++) {
      const pod = new SimulatedPod();
      const context = pod.context();
      let [answers, later]: [number, unknown] = [0, undefined];
      const send: typeof context.cluster.send = async (request) => {
        const answer = await context.cluster.send(request);
        if (pod.bridges > 0 && ++answers === moment)
          later = await movePod(pod.context(), moveTo(pod, revision), () => {});
        return answer;
      };
      await movePod({ ...context, cluster: { ...context.cluster, send } }, pod.move, () => {});
      hasMet = later !== undefined;
      assert.deepEqual(pod.open, [15000], `moment ${moment}`);
    }
  });

for (const revision of ['old', 'new'])
  test(`a call whose connection to the pod opens after a whole move to ${revision} changes no proxy`, async () => {
    for (let moment = 1, hasMet = true; hasMet; moment++) {
      const pod = new SimulatedPod();
      const context = pod.context();
      let [posts, later]: [number, unknown] = [0, undefined];
      const podHttp: typeof context.podHttp = async (request) => {
        if (request.method === 'POST' && ++posts === moment)
          later = await movePod(pod.context(), moveTo(pod, revision), () => {});
        return await context.podHttp(request);
      };
      await movePod({ ...context, podHttp }, pod.move, () => {});
      hasMet = later !== undefined;
      assert.deepEqual(pod.open, [15000], `moment ${moment}`);
    }
  });

for (const image of ['proxyv2:third', 'proxyv2:new'])
  test(`a second move to ${image} that is interrupted and then fails leaves the metadata of the first`, async () => {
    const faults = { bridgeDiesAtMs: Number.POSITIVE_INFINITY };
    const pod = new SimulatedPod(faults);
    await movePod(pod.context(), pod.move, () => {});
    const afterFirst = pod.metadata;
    const injected = image === 'proxyv2:new' ? pod.move.injected : injectedPod('third');
    const third = { ...pod.move, injected, destination: { revision: 'third', image, address: 'istiod-third:15012' } };
    await assert.rejects(movePod(pod.context(), third, ({ kind }) => assert.notEqual(kind, 'wait')));
    faults.bridgeDiesAtMs = 0;
    assert.equal((await movePod(pod.context(), third, () => {})).kind, 'failed');
    assert.deepEqual([pod.metadata.labels, recordOf(pod)], [afterFirst.labels, recordOf({ metadata: afterFirst })]);
    assert.equal(pod.metadata.annotations?.['sidecar.istio.io/discoveryAddress'], 'istiod-new:15012');
  });

for (const [what, lastStep, expected] of [
  ['before it has ordered the restart', 'drain', 'leave'],
  ['while the kubelet delays the restart', 'restart', 'keep'],
] as const)
  test(`after a move that stops ${what}, the way back first calls \`${expected}\` for the pod's Services`, async (t) => {
    const pod = new SimulatedPod({ kubeletLag: { ms: 60_000, isReported: true } });
    let isOver = false;
    const stopping = movePod(pod.context(), pod.move, ({ kind }) => {
      if (isOver) throw new Error('a hold');
      isOver = kind === lastStep;
    });
    await assert.rejects(stopping, /a hold/);
    const [context, calls] = [pod.context(), [] as string[]];
    for (const name of ['leave', 'keep', 'enter'] as const) {
      const original = context.gate[name].bind(context.gate) as (argument: unknown) => unknown;
      t.mock.method(context.gate, name, (argument: unknown) => calls.push(name) && original(argument));
    }
    await movePod(context, moveTo(pod, 'old'), () => {});
    assert.equal(calls[0], expected);
  });

for (const between of ['old', 'third'])
  test(`a call that finds its bridge open restores its metadata after an interrupted move to ${between}`, async () => {
    const pod = new SimulatedPod();
    await assert.rejects(movePod(pod.context(), pod.move, ({ kind }) => assert.notEqual(kind, 'restart')));
    await assert.rejects(movePod(pod.context(), moveTo(pod, between), () => assert.equal(pod.bridges, 1)));
    const { kind } = await movePod(pod.context(), pod.move, () => {});
    assert.deepEqual([kind, pod.open, pod.starts, proxyRevision(pod.metadata)], ['done', [15000], 2, 'new']);
  });

test('a move that is repeated after its proxy was restored gives it the new control plane', async () => {
  const faults = { isOwnBroken: true };
  const pod = new SimulatedPod(faults);
  assert.equal((await movePod(pod.context(), pod.move, () => {})).kind, 'stopped');
  faults.isOwnBroken = false;
  assert.deepEqual([(await movePod(pod.context(), pod.move, () => {})).kind, pod.open], ['done', [15000]]);
});

test('a second move that fails after the proxy was restored leaves no empty address', async () => {
  const pod = new SimulatedPod({ isOwnBroken: true, missingImage: 'proxyv2:third' });
  assert.equal((await movePod(pod.context(), pod.move, () => {})).kind, 'stopped');
  assert.equal((await movePod(pod.context(), moveTo(pod, 'third'), () => {})).kind, 'stopped');
  assert.equal(pod.metadata.annotations?.['sidecar.istio.io/discoveryAddress'], undefined);
});
