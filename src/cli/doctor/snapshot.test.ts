// What `doctor` reads from a cluster and finds in it. The answers of the API server are fixed.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { diagnose } from '../../core/admission/injectors/index.ts';
import { moverKey } from '../../core/workload/index.ts';
import type { Cluster, ClusterRequest } from '../../ports/cluster.ts';
import { readSnapshot } from './snapshot.ts';

type Objects = Readonly<Record<string, readonly object[]>>;

const revision = (value: string): object => ({ 'istio.io/rev': value });
const template = (value: string): object => ({ metadata: { labels: revision(value) }, spec: {} });
const named = (name: string, rest: object = {}): object => ({
  metadata: { name, namespace: 'web', uid: name, creationTimestamp: '2026-01-01T00:00:00Z', ...rest },
});
const owned = (kind: string, name: string): object => ({ ownerReferences: [{ kind, name, controller: true }] });
const injected = (value: string) => ({
  annotations: { 'sidecar.istio.io/status': JSON.stringify({ revision: value }) },
});

const injector = {
  metadata: { name: 'istio-sidecar-injector-b-2', labels: revision('b-2') },
  webhooks: [
    {
      name: 'rev.namespace',
      rules: [{ operations: ['CREATE'], resources: ['pods'] }],
      clientConfig: { service: { namespace: 'istio-system', name: 'istiod-b-2' }, caBundle: 'eA==' },
      namespaceSelector: { matchLabels: revision('b-2') },
    },
  ],
};

const cluster: Objects = {
  '/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations': [injector],
  '/api/v1/namespaces': [{ metadata: { name: 'web', labels: revision('b-2') } }],
};

/** Serves lists by path, and the kinds of Argo. Injects dry-run pods with b-2. */
function clusterWith(objects: Objects) {
  const requests: ClusterRequest[] = [];
  const send: Cluster['send'] = (request) => {
    requests.push(request);
    const path = request.path.replace(/\?.*/, '');
    const answer = (status: number, body: object) => Promise.resolve({ status, body });
    if (request.method === 'POST') return answer(201, named('x', { labels: revision('b-2'), ...injected('b-2') }));
    if (path === '/apis/argoproj.io') return answer(200, { preferredVersion: { version: 'v1alpha1' } });
    if (path === '/apis/argoproj.io/v1alpha1')
      return answer(200, { resources: [{ name: 'rollouts', kind: 'Rollout' }] });
    if (/\/services\/|openshift|mutatingadmissionpolicies/.test(path)) return answer(404, {});
    return answer(200, { items: objects[path] ?? [] });
  };
  const follow: Cluster['follow'] = () => assert.fail('nothing is followed');
  return { requests, cluster: { send, follow } };
}

async function findings(objects: Objects, ...codes: readonly string[]): Promise<readonly string[]> {
  const server = clusterWith({ ...cluster, ...objects });
  const snapshot = await readSnapshot({ cluster: server.cluster, namespace: undefined, read: undefined, nowMs: 0 });
  return diagnose(snapshot).flatMap(({ code, severity, path }) =>
    codes.includes(code) ? `${severity} ${code} ${path}` : [],
  );
}

const gone = { spec: { template: template('gone') } };
const templates: readonly (readonly [what: string, path: string, object: object, found: string | undefined])[] = [
  ['a Deployment', '/apis/apps/v1/deployments', { ...named('a'), ...gone }, 'web/Deployment/a'],
  [
    'a CronJob',
    '/apis/batch/v1/cronjobs',
    { ...named('a'), spec: { jobTemplate: { spec: { template: template('gone') } } } },
    'web/CronJob/a',
  ],
  ["Argo's Rollout", '/apis/argoproj.io/v1alpha1/rollouts', { ...named('a'), ...gone }, 'web/Rollout/a'],
  [
    'a ReplicationController',
    '/api/v1/replicationcontrollers',
    { ...named('a'), ...gone },
    'web/ReplicationController/a',
  ],
  [
    'an old ReplicationController of a DeploymentConfig',
    '/api/v1/replicationcontrollers',
    { ...named('a', owned('DeploymentConfig', 'a')), ...gone },
    undefined,
  ],
];
for (const [what, path, object, found] of templates)
  test(`doctor examines the template of ${what}: ${found}`, async () =>
    assert.deepEqual(
      await findings({ [path]: [object] }, 'revision-in-use'),
      found === undefined ? [] : [`warning revision-in-use ${found}`],
    ));

test('doctor reads ReplicaSets as whole objects only if they have no owner', async () => {
  const [all, one] = ['/apis/apps/v1/replicasets', '/apis/apps/v1/namespaces/web/replicasets'];
  const sets = [named('alone'), named('of-web', owned('Deployment', 'web'))];
  const objects = { [all]: sets, [one]: [{ ...named('alone'), ...gone }] };
  assert.deepEqual(await findings(objects, 'revision-in-use'), ['warning revision-in-use web/ReplicaSet/alone']);
});

test('doctor finds running proxies whose revision is gone, once for each workload', async () => {
  const pods = [
    named('db-0', { ...owned('StatefulSet', 'db'), ...injected('a-1') }),
    named('db-1', { ...owned('StatefulSet', 'db'), ...injected('a-1') }),
    named('web-1-x', { ...owned('ReplicaSet', 'web-1'), ...injected('a-1') }),
    named('web-2-x', { ...owned('ReplicaSet', 'web-2'), ...injected('b-2') }),
    named('alone', injected('a-1')),
  ];
  const sets = ['web-1', 'web-2'].map((name) => named(name, owned('Deployment', 'web')));
  const objects = { '/api/v1/pods': pods, '/apis/apps/v1/replicasets': sets };
  const workloads = ['web/StatefulSet/db', 'web/Deployment/web', 'web/Pod/alone'];
  assert.deepEqual(
    await findings(objects, 'proxy-left-behind'),
    workloads.map((workload) => `error proxy-left-behind ${workload}`),
  );
  const istiod = { metadata: { name: 'istiod-a-1', namespace: 'istio-system', labels: revision('a-1') } };
  assert.deepEqual(
    await findings({ ...objects, '/apis/apps/v1/deployments': [istiod] }, 'proxy-left-behind'),
    workloads.map((workload) => `warning proxy-left-behind ${workload}`),
  );
});

const onHost = { ...named('db'), spec: { template: { ...template('b-2'), spec: { hostNetwork: true } } } };
const disabled = { metadata: { name: 'web', labels: { 'istio-injection': 'disabled' } } };
const labelledPods: readonly (readonly [what: string, metadata: object, objects: Objects, isReported: boolean])[] = [
  ['without a proxy', {}, {}, true],
  ['with a proxy', injected('b-2'), {}, false],
  ['that switch injection off', { annotations: { 'sidecar.istio.io/inject': 'false' } }, {}, false],
  ["in the host's network", {}, { '/apis/apps/v1/statefulsets': [onHost] }, false],
  ['in a namespace without injection', {}, { '/api/v1/namespaces': [disabled] }, false],
];
for (const [what, metadata, objects, isReported] of labelledPods)
  test(`doctor ${isReported ? 'reports' : 'accepts'} labelled pods ${what}`, async () => {
    const rest = { labels: revision('b-2'), ...owned('StatefulSet', 'db'), ...metadata };
    const pods = [named('db-0', rest), named('db-1', rest), named('unlabelled')];
    assert.deepEqual(
      await findings({ ...objects, '/api/v1/pods': pods }, 'proxy-missing'),
      isReported ? ['warning proxy-missing web/StatefulSet/db'] : [],
    );
  });

test('doctor finds moved pods that renew their certificates at a control plane that is gone', async () => {
  const { annotations } = injected('a-1');
  const moved = { annotations: { ...annotations, 'fairway.dev/moved-proxy': '{"revision":"b-2"}' } };
  const objects = { '/api/v1/pods': [named('alone', { ...injected('a-1'), ...moved })] };
  assert.deepEqual(await findings(objects, 'proxy-left-behind'), ['error proxy-left-behind web/Pod/alone']);
});

test('doctor accepts moved pods with a separate CA when their first control plane is gone', async () => {
  const record = '{"revision":"b-2","from":{"separateCa":"cert-manager/csr"}}';
  const annotations = { ...injected('a-1').annotations, 'fairway.dev/moved-proxy': record };
  assert.deepEqual(await findings({ '/api/v1/pods': [named('alone', { annotations })] }, 'proxy-left-behind'), []);
});

test('doctor finds a workload with a pod that `fairway move` has not finished', async () => {
  const annotations = { ...injected('a-1').annotations, 'fairway.dev/moved-proxy': '{"revision":"b-2","call":"id"}' };
  const objects = { '/api/v1/pods': [named('alone', { ...injected('a-1'), annotations })] };
  assert.deepEqual(await findings(objects, 'move-unfinished'), ['warning move-unfinished web/Pod/alone']);
});

for (const mark of ['bridged', 'moving'])
  test(`doctor finds a pod that the mover has marked as ${mark}`, async () => {
    const annotations = { ...injected('a-1').annotations, [moverKey]: mark };
    const objects = { '/api/v1/pods': [named('alone', { annotations })] };
    assert.deepEqual(await findings(objects, 'move-unfinished'), ['warning move-unfinished web/Pod/alone']);
  });

test('doctor finds a pod that the mover has taken from its Deployment', async () => {
  const annotations = { ...injected('a-1').annotations, 'fairway.dev/replaced': '{"deployment":"web"}' };
  const objects = { '/api/v1/pods': [named('web-h1-x', { annotations })] };
  assert.deepEqual(await findings(objects, 'move-unfinished'), ['warning move-unfinished web/Pod/web-h1-x']);
});

test('doctor tries no pod in a namespace that is terminating, or that AKS manages', async () => {
  const namespaces = [
    named('ending', { deletionTimestamp: '2026-01-02T00:00:00Z' }),
    named('azure', { labels: { 'kubernetes.azure.com/managedby': 'aks' } }),
    named('web'),
  ];
  const server = clusterWith({ ...cluster, '/api/v1/namespaces': namespaces });
  await readSnapshot({ cluster: server.cluster, namespace: undefined, read: undefined, nowMs: 0 });
  const tried = server.requests.flatMap(({ method, path }) => (method === 'POST' ? path.split('/')[4] : []));
  assert.deepEqual([...new Set(tried)], ['web']);
});

test('doctor finds Services and policies that select pods by an old revision', async () => {
  const objects = {
    '/apis/apps/v1/deployments': [{ ...named('web'), spec: { template: template('b-2') } }],
    '/api/v1/services': [{ ...named('web'), spec: { selector: revision('a-1') } }, named('without-selector')],
    '/apis/security.istio.io/v1beta1/authorizationpolicies': [named('deny', { labels: revision('a-1') })],
  };
  assert.deepEqual(await findings(objects, 'selector-loses-pods', 'config-loses-pods'), [
    'warning selector-loses-pods web/Service/web',
    'warning config-loses-pods web/AuthorizationPolicy/deny',
  ]);
});

test('doctor tries pods in a namespace with a label if there is no other, and finds an injector without pods', async () => {
  const { requests, cluster: connection } = clusterWith(cluster);
  const snapshot = await readSnapshot({ cluster: connection, namespace: undefined, read: undefined, nowMs: 0 });
  const tried = requests.filter(({ method }) => method === 'POST').map(({ path }) => path);
  assert.deepEqual(new Set(tried), new Set(['/api/v1/namespaces/web/pods?dryRun=All']));
  const errors = diagnose(snapshot).filter(({ code }) => code === 'injector-silent' || code === 'order-broken');
  assert.deepEqual(
    errors.map(({ code, path }) => `${code} ${path}`),
    ['injector-silent istio-sidecar-injector-b-2'],
  );
});

test('a webhook that validates resources of Istio, and whose Service is gone', async () => {
  const validator = (name: string, failurePolicy: string, apiGroups: readonly string[]): object => ({
    metadata: { name },
    webhooks: [
      {
        name,
        failurePolicy,
        rules: [{ apiGroups }],
        clientConfig: { service: { namespace: 'istio-system', name: 'istiod' } },
      },
    ],
  });
  const found = await findings(
    {
      '/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations': [
        validator('istiod-default-validator', 'Fail', ['security.istio.io', 'networking.istio.io']),
        validator('passes', 'Ignore', ['networking.istio.io']),
        validator('other', 'Fail', ['example.com']),
      ],
    },
    'validator-silent',
  );
  assert.deepEqual(found, ['error validator-silent istiod-default-validator']);
});

test('doctor reports a Service that a move has published long ago, but not one of a running move', async () => {
  const since = (name: string, seconds: string): object =>
    named(name, { labels: { 'fairway.dev/published-at': seconds } });
  const objects = { '/api/v1/services': [since('old', '-3600'), since('new', '-20'), named('other')] };
  assert.deepEqual(await findings(objects, 'service-published'), ['warning service-published web/Service/old']);
});
