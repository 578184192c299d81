import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Pod, recordKey } from '../../../core/sidecar/handover/index.ts';
import { moverKey } from '../../../core/workload/index.ts';
import { CrashedBridges } from './crashed-bridges.ts';

const record = { revision: 'new', image: 'b', from: { revision: 'old', image: 'a' }, drained: 'c1' };
const annotations = { [moverKey]: 'bridged', [recordKey]: JSON.stringify(record) };
const metadata = { name: 'web', namespace: 'shop', uid: 'u', annotations };
const name = 'fairway-proxy-1';

function podWith(state: object, containerID = 'c1'): Pod {
  return {
    metadata,
    spec: { containers: [], ephemeralContainers: [{ name }] },
    status: {
      containerStatuses: [{ name: 'istio-proxy', containerID }],
      ephemeralContainerStatuses: [{ name, state }],
    },
  };
}

/** Each request gets the next answer. */
function clusterOf(...answers: readonly (Pod | number)[]) {
  const left = [...answers];
  const send = () => {
    const answer = left.shift() ?? assert.fail('too many requests');
    return Promise.resolve(typeof answer === 'number' ? { status: answer, body: {} } : { status: 200, body: answer });
  };
  return { send, follow: () => assert.fail() };
}

const ended = { terminated: { exitCode: 137 } };
for (const [title, answers, expected] of [
  ['runs', [podWith({ running: {} })], []],
  ['has ended', [podWith(ended)], ['u']],
  ['has ended after the restart of the pod’s own proxy', [podWith(ended, 'c2')], []],
  ['has ended while the API server fails', [503, podWith(ended)], ['u']],
  ['is in a deleted pod', [404], []],
] as const)
  test(`a bridge that ${title} has ${expected.length === 0 ? 'not ' : ''}crashed`, async () => {
    const [bridges, cluster] = [new CrashedBridges(), clusterOf(...answers)];
    bridges.put({ metadata });
    bridges.put({ metadata: { ...metadata, uid: 'unmarked', annotations: {} } });
    await bridges.read(cluster);
    assert.deepEqual([...(await bridges.read(cluster))], expected);
    bridges.remove('u');
    assert.equal((await bridges.read(cluster)).size, 0);
  });

test('many changed pods of one namespace do not delay those of another', async () => {
  const bridges = new CrashedBridges();
  for (let i = 0; i < 3000; i++) bridges.put({ metadata: { ...metadata, namespace: 'noisy', uid: `n${i}` } });
  bridges.put({ metadata });
  const cluster = clusterOf(...Array.from({ length: 20 }, () => podWith(ended)));
  assert.deepEqual([...(await bridges.read(cluster))], ['u']);
});

test('while the watch is behind, each crash is found without an event', async () => {
  const bridges = new CrashedBridges(() => true);
  const uids = Array.from({ length: 50 }, (_, i) => `u${i}`);
  for (const uid of uids) bridges.put({ metadata: { ...metadata, namespace: uid, uid } });
  const readThreeTimes = async (state: object) => {
    const send = async ({ path }: { readonly path: string }) => {
      const pod = podWith(state);
      return { status: 200, body: { ...pod, metadata: { ...pod.metadata, uid: path.split('/')[4] } } };
    };
    const read = () => bridges.read({ send, follow: () => assert.fail() });
    return (await read().then(read).then(read)).size;
  };
  assert.deepEqual([await readThreeTimes({ running: {} }), await readThreeTimes(ended)], [0, 50]);
});

test('a pod that has changed does not wait for the others while the watch is behind', async () => {
  const bridges = new CrashedBridges(() => true);
  const send = async () => ({ status: 200, body: podWith(ended) });
  const read = () => bridges.read({ send, follow: () => assert.fail() });
  for (let i = 0; i < 100; i++) bridges.put({ metadata: { ...metadata, uid: `other-${i}` } });
  for (let i = 0; i < 5; i++) await read();
  bridges.put({ metadata });
  assert.deepEqual([...(await read())], ['u']);
});
