import assert from 'node:assert/strict';
import { test } from 'node:test';
import { moverKey, revisionKey } from '../../workload/index.ts';
import { presentMetadata } from './metadata.ts';
import { bridgePrefix, type Pod, proxyName } from './pod.ts';
import { recordKey } from './record.ts';
import { bridgeRefusal, busyBecause, moverRefusal, podRefusal } from './refusal.ts';
import { drainedAnnotations, injectedPod } from './testing/pod.ts';

const time = '2027-01-04T00:00:00Z';
const to = { revision: 'new', image: 'proxyv2:new', address: 'istiod-new:15012' };
const ready = injectedPod('old');
const unready: Pod = {
  ...ready,
  metadata: { ...ready.metadata, creationTimestamp: time },
  status: { phase: 'Running' },
};
const crashed: Pod = { ...unready, status: { containerStatuses: [{ name: proxyName, restartCount: 1 }] } };
const name = `${bridgePrefix}1`;
const bridged: Pod = {
  ...ready,
  spec: { ...ready.spec, ephemeralContainers: [{ name }] },
  status: { ephemeralContainerStatuses: [{ name, state: { running: { startedAt: time } } }] },
};
const annotated = (pod: Pod, key: string, value: string): Pod => ({
  ...pod,
  metadata: { name: 'web', annotations: { [key]: value } },
});

const lost: Pod = {
  ...unready,
  metadata: { ...unready.metadata, annotations: drainedAnnotations() },
  status: { containerStatuses: [{ name: proxyName, containerID: 'old' }] },
};

const toA = JSON.stringify({ revision: 'a', image: 'a', from: { revision: 'b', image: 'b' }, call: 'x' });

for (const [title, pod, minutes, isUrgent, waits] of [
  ['that is starting', unready, 5, false, true],
  ['that does not get ready during a rollback', unready, 5, true, false],
  ['whose proxy has crashed', crashed, 0, false, false],
  ['whose bridge has crashed', lost, 5, false, false],
  ['with a new bridge of `fairway move`', bridged, 5, false, true],
  ['with such a bridge during a hold', bridged, 5, true, false],
  ['that the command has just begun for the same hold', annotated(bridged, recordKey, toA), 1, true, true],
  ['that the command does not finish for the same hold', annotated(bridged, recordKey, toA), 3, true, false],
  ['with an old bridge', bridged, 31, false, false],
  ['with its own bridge', annotated(bridged, moverKey, 'bridged'), 5, false, false],
] as const)
  test(`the mover ${waits ? 'waits' : 'does not wait'} for a pod ${title}`, () => {
    assert.equal(
      busyBecause(pod, Date.parse(time) + minutes * 60_000, isUrgent ? 'a' : undefined) !== undefined,
      waits,
    );
  });

test('a pod that is not ready moves only back, and only if it runs', () => {
  const refusals = [
    podRefusal(unready),
    podRefusal(unready, true),
    podRefusal({ ...unready, status: { phase: 'Pending' } }, true),
  ];
  assert.deepEqual(
    refusals.map((each) => each?.because),
    ['it is not ready', undefined, 'it is not ready'],
  );
});

test('`fairway move` leaves a pod to the mover while that moves it', () => {
  assert.match(moverRefusal(annotated(ready, moverKey, 'moving'))?.because ?? '', /the mover/);
  assert.equal(moverRefusal(annotated(ready, moverKey, 'bridged')), undefined);
});

test('a continued move that fails also undoes the metadata of the interrupted one', () => {
  const record = {
    revision: 'new',
    image: 'proxyv2:new',
    from: { revision: 'old', image: 'proxyv2:old', label: 'old' },
  };
  const { labels, annotations } = presentMetadata(annotated(ready, recordKey, JSON.stringify(record)));
  assert.deepEqual([labels[revisionKey], annotations[recordKey]], ['old', null]);
});

test('a move that continues needs no memory for a third proxy', () => {
  const record = { revision: 'new', image: 'proxyv2:new', from: { revision: 'old', image: 'proxyv2:old' } };
  const spec = { ...bridged.spec, resources: { limits: { memory: '512Mi' } } };
  const pod = annotated({ ...bridged, spec }, recordKey, JSON.stringify(record));
  const metrics = { metadata: pod.metadata, containers: [{ name: 'app', usage: { memory: '400Mi' } }] };
  const isRefused = (change: object): boolean => bridgeRefusal(pod, { ...to, ...change }, metrics) !== undefined;
  assert.deepEqual([{}, { revision: 'other' }, { image: 'proxyv2:newer' }].map(isRefused), [false, true, true]);
});

const sockets = '/var/run/secrets/workload-spiffe-uds';
for (const [what, mountPath, volume, isShared, isRefused] of [
  ['its own socket', sockets, { emptyDir: {} }, false, false],
  ['the socket of SPIRE', sockets, { csi: {} }, false, true],
  ['the socket of SPIRE below /run', '/run/secrets/workload-spiffe-uds/', { hostPath: {} }, false, true],
  ['the socket of another container', '/var/run/secrets/credential-uds', { emptyDir: {} }, true, true],
  ['the socket for a gRPC application', '/etc/istio/proxy', { emptyDir: {} }, true, true],
  ['another shared volume', '/var/log', { hostPath: {} }, true, false],
] as const)
  test(`a pod whose proxy mounts ${what} ${isRefused ? 'does not begin to move' : 'moves'}`, () => {
    const volumeMounts = [
      { name: 'v', mountPath },
      { name: 'istio-data', mountPath: '/var/lib/istio/data' },
    ];
    const spec = {
      containers: [{ name: 'app', volumeMounts: isShared ? [{ name: 'v', mountPath: '/v' }] : [] }],
      initContainers: [{ name: proxyName, volumeMounts }],
      volumes: [{ name: 'v', ...volume }],
    };
    assert.equal(bridgeRefusal({ ...ready, spec }, to)?.because.includes(mountPath), isRefused || undefined);
    assert.equal(bridgeRefusal({ ...bridged, spec: { ...bridged.spec, ...spec } }, to), undefined);
  });

for (const [kind, restartPolicy, isRefused] of [
  ['Job', 'OnFailure', true],
  ['Job', 'Never', false],
  ['PyTorchJob', 'Always', true],
  ['ReplicaSet', 'Always', false],
] as const)
  test(`a pod of a ${kind} with restartPolicy ${restartPolicy} ${isRefused ? 'does not move' : 'moves'}`, () => {
    const metadata = { name: 'a', ownerReferences: [{ kind, name: 'a', controller: true }] };
    const pod = { ...ready, metadata, spec: { ...ready.spec, restartPolicy } };
    assert.equal(bridgeRefusal(pod, to)?.because.includes('backoffLimit'), isRefused || undefined);
  });

for (const [key, value, isRefused] of [
  ['status.sidecar.istio.io/port', '15025', true],
  ['status.sidecar.istio.io/port', '15020', true],
  ['proxy.istio.io/config', 'statusPort: 15020', true],
  ['proxy.istio.io/config', 'concurrency: 2\n# statusPort: 15020', false],
  ['proxy.istio.io/config', '{"proxyAdminPort":15000}', true],
  ['proxy.istio.io/config', 'concurrency: 2', false],
] as const)
  test(`a pod with the annotation ${key}=${value} ${isRefused ? 'does not move' : 'moves'}`, () => {
    assert.equal(bridgeRefusal(annotated(ready, key, value), to)?.because.includes(key), isRefused || undefined);
  });

for (const [seconds, isRefused] of [
  [600, false],
  [601, true],
] as const)
  test(`a pod whose proxy sleeps for ${seconds} s in its hook ${isRefused ? 'is refused' : 'can move'}`, () => {
    const containers = [{ name: proxyName, lifecycle: { preStop: { sleep: { seconds } } } }];
    assert.equal(bridgeRefusal({ ...ready, spec: { containers } }, to) !== undefined, isRefused);
  });
