import assert from 'node:assert/strict';
import { test } from 'node:test';
import { injectedPod } from '../../core/sidecar/handover/testing/pod.ts';
import { listServer } from '../shared/testing/list-server.ts';
import { meshedNamespaces, revisionSelectors, selectPods } from './select-pods.ts';

test('pods that have ended or are ending are chosen only by their name', async () => {
  const items = [
    injectedPod('a', { metadata: { name: 'running' } }),
    injectedPod('a', { metadata: { name: 'ending', deletionTimestamp: '2026-01-01T00:00:00Z' } }),
    injectedPod('a', { metadata: { name: 'ended' }, status: { phase: 'Succeeded' } }),
  ];
  const send = ({ path }: { readonly path: string }) =>
    Promise.resolve({ status: 200, body: { metadata: {}, items: path.includes('/pods') ? items : [] } });
  const cluster = { send, follow: () => assert.fail() };
  const chosen = async (...workloads: readonly string[]) =>
    (await selectPods(cluster, { namespace: 'shop', workloads, selector: undefined })).map(
      ({ metadata }) => metadata.name,
    );
  assert.deepEqual(await chosen(), ['running']);
  assert.deepEqual(await chosen('pod/ending'), ['ending']);
});

test('the pods of a DeploymentConfig are chosen by its name, and by that of their ReplicationController', async () => {
  const podOf = (config: string) => {
    const ownerReferences = [{ kind: 'ReplicationController', name: `${config}-3`, controller: true }];
    return injectedPod('a', { metadata: { name: config, labels: { deploymentconfig: config }, ownerReferences } });
  };
  const items = ['web', 'cart'].map(podOf);
  const send = ({ path }: { readonly path: string }) =>
    Promise.resolve({ status: 200, body: { metadata: {}, items: path.includes('/pods') ? items : [] } });
  for (const name of ['deploymentconfig/web', 'dc/web', 'rc/web-3']) {
    const choice = { namespace: 'shop', workloads: [name], selector: undefined };
    assert.deepEqual(await selectPods({ send, follow: () => assert.fail() }, choice), [items[0]], name);
  }
});

test('a namespace whose pods are all ending is an error, except with --all-namespaces', async () => {
  const items = [injectedPod('a', { metadata: { name: 'ending', deletionTimestamp: '2026-01-01T00:00:00Z' } })];
  const send = () => Promise.resolve({ status: 200, body: { metadata: {}, items } });
  const cluster = { send, follow: () => assert.fail() };
  const choice = { namespace: 'shop', workloads: [], selector: undefined };
  await assert.rejects(selectPods(cluster, choice), /no pod with a proxy/);
  assert.deepEqual(await selectPods(cluster, { ...choice, allNamespaces: true }), []);
});

test('--all-namespaces chooses the namespaces with proxies', async () => {
  const inNamespace = (namespace: string) => {
    const pod = injectedPod('a');
    return { ...pod, metadata: { ...pod.metadata, namespace } };
  };
  const plain = { metadata: { name: 'web', namespace: 'plain' } };
  const items = [inNamespace('shop'), plain, inNamespace('cart'), inNamespace('shop')];
  const paths: string[] = [];
  const send = ({ path }: { readonly path: string }) => {
    paths.push(path);
    return Promise.resolve({ status: 200, body: { metadata: {}, items } });
  };
  assert.deepEqual(await meshedNamespaces({ send, follow: () => assert.fail() }, 'app=web'), ['cart', 'shop']);
  assert.match(paths.join(), /labelSelector=app%3Dweb/);
});

for (const kind of ['ReplicationController', 'Job'])
  test(`the selector of a ${kind} can lose pods`, async () => {
    const items = [{ metadata: { name: 'web', namespace: 'shop' }, spec: { selector: { 'istio.io/rev': 'a' } } }];
    const send = ({ path }: { readonly path: string }) =>
      Promise.resolve({ status: 200, body: { items: path.includes(`/${kind.toLowerCase()}s`) ? items : [] } });
    const [found] = await revisionSelectors({ send, follow: () => assert.fail() }, () => 0)('shop');
    assert.equal(found?.kind, kind);
  });

test('a root namespace that the account may not read is reported', async () => {
  const send = ({ path }: { readonly path: string }) => {
    const isForbidden = path.includes('/namespaces/istio-system/authorizationpolicies');
    return Promise.resolve({ status: isForbidden ? 403 : 200, body: { items: [] } });
  };
  const unread: string[] = [];
  await revisionSelectors({ send, follow: () => assert.fail() }, () => 0, { onUnread: (root) => unread.push(root) })(
    'shop',
  );
  assert.deepEqual(unread, ['istio-system']);
});

for (const [label, isForMachines, expected] of [
  ['a', false, ''],
  ['a', true, 'istio-b'],
  ['1-24-0', false, 'istio-a'],
  ['prod', false, 'istio-b'],
] as const)
  test(`${isForMachines ? 'machines' : 'pods'} in a namespace with the label ${label} are not discovered by [${expected}]`, async () => {
    const configmaps = Object.entries({ a: label, b: 'b' }).map(([revision, selected]) => ({
      metadata: { name: `istio-${revision}`, namespace: 'istio-system', labels: { 'istio.io/rev': revision } },
      data: { mesh: `discoverySelectors: [{matchLabels: {istio.io/rev: ${selected}}}]` },
    }));
    const namespaces = [{ metadata: { name: 'shop', labels: { 'istio.io/rev': label } } }];
    const cluster = { ...listServer({ configmaps, namespaces }), follow: () => assert.fail() };
    const read = revisionSelectors(cluster, () => 0, { isForMachines });
    for (const namespace of ['shop', 'istio-system'])
      assert.equal((await read(namespace)).map(({ name }) => name).join(), expected);
  });

test('pods that begin to move at the same time share one read of their namespace', async () => {
  let reads = 0;
  const send = ({ path }: { readonly path: string }) => {
    if (path.includes('/namespaces/shop/replicasets')) reads++;
    return Promise.resolve({ status: 200, body: { items: [] } });
  };
  const read = revisionSelectors({ send, follow: () => assert.fail() }, () => 0);
  await Promise.all(['shop', 'shop', 'cart', 'shop'].map((namespace) => read(namespace)));
  assert.equal(reads, 1);
  await read('shop');
  assert.equal(reads, 2);
});

test('the lists of all namespaces are read again 10 s after a read has ended, or after it has failed', async () => {
  let [nowMs, reads] = [0, 0];
  const send = ({ path }: { readonly path: string }) => {
    const isCounted = path.startsWith('/apis/networking.k8s.io/v1/networkpolicies');
    if (isCounted) [nowMs, reads] = [nowMs + 30_000, reads + 1];
    return Promise.resolve({ status: isCounted && reads === 1 ? 500 : 200, body: { items: [] } });
  };
  const read = revisionSelectors({ send, follow: () => assert.fail() }, () => nowMs);
  await assert.rejects(read('shop'), /HTTP 500/);
  for (const expected of [2, 2, 3]) {
    await read('shop');
    assert.equal(reads, expected);
    nowMs += 6000;
  }
});
