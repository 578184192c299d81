import assert from 'node:assert/strict';
import { test } from 'node:test';
import { keptBytes } from '../../core/std/kept-bytes.ts';
import { isNear, lostSelections } from '../../core/workload/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { readSelecting, readSelectingFor } from './selecting-objects.ts';

const answering = (status: number): ApiServer => ({
  send: async ({ path }) => ({ status: path.includes('/istio-system/') ? status : 200, body: { items: [] } }),
});

test('the configuration of the whole mesh is skipped only if the account may not read it', async () => {
  assert.deepEqual(await readSelectingFor(answering(403), 'shop'), []);
  await assert.rejects(readSelectingFor(answering(500), 'shop'), /HTTP 500/);
});

const labels = { 'istio.io/rev': 'a' };
const peer = { namespaceSelector: {}, podSelector: { matchLabels: labels } };
const injector = { name: 'rev.object.sidecar-injector.istio.io', clientConfig: { service: { namespace: 'mesh' } } };
const other = { name: 'other.example', clientConfig: { service: { namespace: 'db' } } };

const meshConfig = (mesh: string) => ({ metadata: { name: 'istio-a' }, data: { mesh } });
const configMaps: Readonly<Record<string, readonly object[]>> = {
  mesh: ['rootNamespace: shared', '[', 'rootNamespace: db/envoyfilters?'].map(meshConfig),
  db: [meshConfig('rootNamespace: db')],
};

/** A cluster with one object for the revision a, and a control plane in the namespace mesh, whose root namespace is shared. */
function clusterWith(plural: string, namespace: string, spec: object): ApiServer {
  const itemsAt = (path: string): readonly object[] => {
    if (path.includes('/mutatingwebhook')) return [{ metadata: { name: 'x' }, webhooks: [injector, other] }];
    if (path.includes('/configmaps')) return configMaps[path.split('/')[4] ?? ''] ?? [];
    const isListed = path.replace(`namespaces/${namespace}/`, '').split(/[/?]/)[4] === plural;
    return isListed ? [{ metadata: { name: 'x', namespace, labels }, spec }] : [];
  };
  return { send: async ({ path }) => ({ status: 200, body: { items: itemsAt(path) } }) };
}

for (const [plural, namespace, spec, count] of [
  ['wasmplugins', 'shop', {}, 1],
  ['ciliumnetworkpolicies', 'shop', { endpointSelector: { matchLabels: labels } }, 1],
  ['globalnetworkpolicies', '', { selector: "istio.io/rev == 'a'" }, 1],
  ['telemetries', 'istio-system', {}, 1],
  ['proxyconfigs', 'shop', {}, 1],
  ['grpcroutes', 'db', {}, 1],
  ['tcproutes', 'db', {}, 1],
  ['virtualservices', 'shop', {}, 1],
  ['destinationrules', 'db', {}, 1],
  ['serviceentries', 'db', {}, 1],
  ['networkpolicies', 'db', { ingress: [{ from: [peer] }] }, 1],
  ['envoyfilters', 'mesh', {}, 1],
  ['envoyfilters', 'shared', {}, 1],
  ['peerauthentications', 'shared', {}, 1],
  ['peerauthentications', 'db', { mtls: { mode: 'DISABLE' } }, 1],
  ['peerauthentications', 'db', { mtls: { mode: 'STRICT' } }, 0],
  ['envoyfilters', 'db', {}, 0],
] as const)
  test(`a pod of shop loses ${count} of the ${plural} in ${namespace}`, async () => {
    const cluster = clusterWith(plural, namespace, spec);
    const pods = [{ namespace: 'shop', before: labels, after: { 'istio.io/rev': 'b' } }];
    const versions = { versionOf: () => undefined, matches: () => false };
    for (const objects of [await readSelectingFor(cluster, 'shop'), await readSelecting(cluster)])
      assert.equal(lostSelections(objects, pods, versions).length, count);
  });

test('a ServiceEntry without the label counts if it selects pods by their revision', async () => {
  const entry = { metadata: { name: 'x', namespace: 'shop' }, spec: { workloadSelector: { labels } } };
  const send: ApiServer['send'] = async ({ path }) => ({
    status: 200,
    body: { items: /serviceentries(?!.*labelSelector)/.test(path) && !path.includes('istio-system') ? [entry] : [] },
  });
  for (const objects of [await readSelectingFor({ send }, 'shop'), await readSelecting({ send })])
    assert.equal(objects.map(({ kind }) => kind).join(), 'ServiceEntry');
});

for (const [spec, count] of [
  [{ host: 'web.shop.svc.cluster.local', subsets: [{ labels }] }, 1],
  [{ host: '*.shop.svc.example', subsets: [{ labels }] }, 1],
  [{ host: 'web.example', subsets: [{ labels }] }, 1],
  [{ host: '*', subsets: [{ labels }] }, 1],
  [{ host: 'web.cart.svc.cluster.local', subsets: [{ labels }] }, 0],
  [{ host: 'web', subsets: [{ labels }] }, 0],
  [{ host: 'web.example', workloadSelector: { matchLabels: labels } }, 0],
] as const)
  test(`shop loses ${count} DestinationRules of another namespace with ${JSON.stringify(spec)}`, async () => {
    const rule = { metadata: { name: 'x', namespace: 'edge' }, spec };
    const send: ApiServer['send'] = async ({ path }) => ({
      status: 200,
      body: { items: /v1beta1\/destinationrules(?!.*labelSelector)/.test(path) ? [rule] : [] },
    });
    const pods = [{ namespace: 'shop', before: labels, after: { 'istio.io/rev': 'b' } }];
    const versions = { versionOf: () => undefined, matches: () => false };
    for (const objects of [await readSelectingFor({ send }, 'shop'), await readSelecting({ send })])
      assert.equal(lostSelections(objects, pods, versions).length, count);
  });

test('the selector of a ServiceEntry in the root namespace is only for the pods there', () => {
  const entry = { kind: 'ServiceEntry', name: 'x', namespace: 'istio-system', path: [], crossesNamespaces: false };
  const near = (namespace: string) => isNear({ ...entry, selector: { matchLabels: labels } }, namespace);
  assert.deepEqual(['istio-system', 'shop'].map(near), [true, false]);
});

/** RBAC answers before the API server looks for the type. */
function forbidding(discovery: { readonly status: number; readonly body: object }): ApiServer {
  const { send } = clusterWith('envoyfilters', 'shop', {});
  return {
    send: async (request) => {
      if (request.path === '/apis/extensions.istio.io/v1alpha1') return discovery;
      return request.path.includes('/trafficextensions') ? { status: 403, body: {} } : await send(request);
    },
  };
}

const serving = (name: string) => ({ status: 200, body: { resources: [{ name }] } });

test('an account needs no right for a type that the cluster does not serve', async () => {
  for (const discovery of [{ status: 404, body: {} }, serving('wasmplugins')])
    assert.equal((await readSelectingFor(forbidding(discovery), 'shop')).length, 1);
  for (const discovery of [{ status: 403, body: {} }, serving('trafficextensions')])
    await assert.rejects(readSelectingFor(forbidding(discovery), 'shop'), /HTTP 403/);
});

test('a forbidden type does not hide the objects of other types', async () => {
  const skipped: string[] = [];
  const objects = await readSelecting(forbidding(serving('trafficextensions')), ([, kind]) => skipped.push(kind));
  assert.deepEqual([objects.map(({ kind }) => kind), skipped], [['EnvoyFilter'], ['TrafficExtension']]);
});

const many = (count: number, item: object): readonly object[] => Array.from({ length: count }, () => item);

for (const [what, plural, spec, isTooLarge] of [
  [
    'many empty rules',
    'networkpolicies',
    { podSelector: { matchLabels: labels }, ingress: many(20_000, {}) },
    undefined,
  ],
  ['many selectors', 'networkpolicies', { ingress: [{ from: many(2000, peer) }] }, true],
  ['many patches', 'envoyfilters', { configPatches: many(2000, { match: { proxy: { proxyVersion: '1' } } }) }, true],
] as const)
  test(`little is kept of an object with ${what}, and it still loses pods`, async () => {
    const kept = await readSelectingFor(clusterWith(plural, 'shop', spec), 'shop');
    assert.ok(keptBytes(kept) < 4096);
    const pods = [{ namespace: 'shop', before: labels, after: { 'istio.io/rev': 'b' } }];
    const lost = lostSelections(kept, pods, { versionOf: () => undefined, matches: () => false });
    assert.deepEqual(
      lost.map(({ selecting }) => selecting.isTooLarge),
      [isTooLarge],
    );
  });

test('a VirtualService of another namespace without the label loses the callers that it matches by their revision', async () => {
  const route = { metadata: { name: 'x', namespace: 'db' }, spec: { http: [{ match: [{ sourceLabels: labels }] }] } };
  const itemsAt = (path: string) => (/v1beta1\/virtualservices(?!.*labelSelector)/.test(path) ? [route] : []);
  const cluster: ApiServer = { send: async ({ path }) => ({ status: 200, body: { items: itemsAt(path) } }) };
  const pods = [{ namespace: 'shop', before: labels, after: { 'istio.io/rev': 'b' } }];
  const versions = { versionOf: () => undefined, matches: () => false };
  for (const objects of [await readSelectingFor(cluster, 'shop'), await readSelecting(cluster)])
    assert.equal(lostSelections(objects, pods, versions).length, 1);
});
