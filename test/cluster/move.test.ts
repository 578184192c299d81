// The account of `fairway move manifests`: it may do everything that a move does, and nothing else. The cluster has no node, so `fake-node.ts`
// reports running containers and answers for their proxies.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { type Connection, connect } from '../../src/adapters/kube/connect.ts';
import { movePod } from '../../src/apps/mover/move-pod.ts';
import { readMetrics } from '../../src/apps/mover/pod-metrics.ts';
import { preparePod } from '../../src/apps/mover/prepare.ts';
import { ProvenProxies } from '../../src/apps/mover/proven-proxies.ts';
import { RestartGate } from '../../src/apps/mover/restart-gate.ts';
import { readRevertedServices } from '../../src/apps/mover/reverted-services.ts';
import { StartLimit } from '../../src/apps/mover/start-limit.ts';
import { accountObjects } from '../../src/cli/move/manifests/objects.ts';
import { revisionSelectors, selectPods } from '../../src/cli/move/select-pods.ts';
import {
  bridgeFor,
  type Pod,
  type Service,
  startKey,
  startVariable,
  usualPolicy,
} from '../../src/core/sidecar/handover/index.ts';
import type { Cluster, ClusterRequest, ClusterResponse } from '../../src/ports/cluster.ts';
import { FakeNode } from './fake-node.ts';
import { apply, clusterDown, clusterUp, kubeconfigOf, kubectl, until } from './kube.ts';

const namespace = 'shop';
const pods = `/api/v1/namespaces/${namespace}/pods`;
const services = `/api/v1/namespaces/${namespace}/services`;
const contentType = 'application/strategic-merge-patch+json';

const securityContext = {
  allowPrivilegeEscalation: false,
  capabilities: { drop: ['ALL'] },
  privileged: false,
  readOnlyRootFilesystem: true,
  runAsGroup: 1337,
  runAsNonRoot: true,
  runAsUser: 1337,
};
const proxy = {
  name: 'istio-proxy',
  image: 'example.test/proxyv2:a-1',
  restartPolicy: 'Always',
  args: ['proxy', 'sidecar'],
  env: [
    { name: 'PROXY_CONFIG', value: '{"concurrency":2,"discoveryAddress":"istiod-a-1:15012"}\n' },
    { name: 'CA_ADDR', value: 'istiod-a-1:15012' },
    { name: 'POD_NAME', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } },
    { name: 'OWN', valueFrom: { secretKeyRef: { name: 'own', key: 'a' } } },
    { name: 'GOMAXPROCS', valueFrom: { resourceFieldRef: { resource: 'limits.cpu' } } },
    { name: 'FIRST', value: 'a' },
    { name: 'LAST', value: '$(FIRST)' },
  ],
  securityContext,
  volumeMounts: [
    { name: 'data', mountPath: '/var/lib/istio/data' },
    { name: 'podinfo', mountPath: '/etc/istio/pod', readOnly: true },
    { name: 'socket', mountPath: '/var/run/secrets/credential-uds' },
    { name: 'certs', mountPath: '/var/run/secrets/workload-spiffe-credentials', readOnly: true },
    { name: 'token', mountPath: '/var/run/secrets/kubernetes.io/serviceaccount', readOnly: true },
  ],
};
const podWith = (name: string, own: object = proxy, others: readonly object[] = []) => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: {
    name,
    namespace,
    labels: { app: name, 'istio.io/rev': 'a-1' },
    annotations: { 'sidecar.istio.io/status': '{"revision":"a-1"}' },
  },
  spec: {
    initContainers: [own],
    containers: [
      { name: 'app', image: 'example.test/app:1', volumeMounts: [{ name: 'host', mountPath: '/host' }] },
      ...others,
    ],
    volumes: [
      { name: 'data', emptyDir: {} },
      { name: 'podinfo', emptyDir: {} },
      { name: 'socket', emptyDir: {} },
      { name: 'certs', emptyDir: {} },
      { name: 'token', emptyDir: {} },
      { name: 'host', hostPath: { path: '/' } },
    ],
  },
});

/** Hardly any pod is larger. */
const manyContainers = Array.from({ length: 20 }, (_, i) => ({
  name: `app-${i}`,
  image: 'example.test/app:1',
  env: Array.from({ length: 100 }, (_each, j) => ({ name: `V${j}`, value: 'x'.repeat(100) })),
}));

const withConfig = (value: string) => ({ name: 'PROXY_CONFIG', value });
/** Of proxies without CA_ADDR. */
const ownConfigs = [
  '{}\n',
  '{"discoveryAddress":"a:15012"}\n',
  '{ "discoveryAddress": "a:15012", "statusPort": 15020, "concurrency": 2 }',
  '{"tracing":{"zipkin":{"address":"$(HOST_IP):9411"}},"proxyAdminPort":15000,"proxyMetadata":{"A":"ä, b}"}}\n',
  '{"drainDuration":"5s"}\n',
  '{"concurrency":2,"drainDuration":"90s","terminationDrainDuration":"9s"}\n',
];

let admin: Connection | undefined;
let mover: Connection;
let node: FakeNode;
before(async () => {
  admin = await clusterUp();
  const service = { selector: { app: 'web' }, ports: [{ port: 80 }] };
  // One call, because each one takes a second.
  apply(
    { apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } },
    { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name: 'default', namespace } },
    ...accountObjects({
      namespace,
      istioNamespace: 'kube-public',
      image: ['example.test/proxyv2', 'example.test/pinned:1@sha256:a', 'example.test/pinned-tag:1'],
    }),
    podWith('web'),
    {
      apiVersion: 'discovery.k8s.io/v1',
      kind: 'EndpointSlice',
      metadata: { name: 'cart', namespace },
      addressType: 'IPv4',
    },
    podWith('privileged', { ...proxy, securityContext: { privileged: true } }),
    podWith('env-from', { ...proxy, envFrom: [{ configMapRef: { name: 'a' } }] }),
    ...ownConfigs.map((config, i) => podWith(`config-${i}`, { ...proxy, env: [withConfig(config)] })),
    podWith('large', proxy, manyContainers),
    { apiVersion: 'v1', kind: 'Service', metadata: { name: 'web', namespace }, spec: service },
  );
  node = new FakeNode(admin, `${pods}/web`);
  await node.update();
  const kubeconfig = kubeconfigOf(namespace, 'fairway-move');
  mover = await connect({ kubeconfig, nowMs: Date.now, log: () => {} });
  const labels = { 'istio.io/rev': 'a-1', foreign: 'x' };
  await until('the policy', async () => {
    const { body } = await patch(`${pods}/web?dryRun=All`, { metadata: { labels } });
    return /ValidatingAdmissionPolicy/.test(JSON.stringify(body));
  });
});
after(() => {
  mover?.close();
  clusterDown(admin);
});

const patch = (path: string, body: object): Promise<ClusterResponse> =>
  mover.send({ method: 'PATCH', path, body, contentType });

async function readPod(name: string): Promise<Pod> {
  return (await mover.send({ method: 'GET', path: `${pods}/${name}` })).body as Pod;
}

const replaced = <T>(value: T, from: string, to: string): T =>
  JSON.parse(JSON.stringify(value).replaceAll(from, to)) as T;

/** Changes the answers to dry runs as the injector of a revision would. */
function injecting(from: string, to: string, sent: ClusterRequest[]): Cluster {
  const send = async (request: ClusterRequest): Promise<ClusterResponse> => {
    sent.push(request);
    const response = await mover.send(request);
    return request.method === 'POST' ? replaced(replaced(response, from, to), 'fairway-no-injector', to) : response;
  };
  return { send, follow: mover.follow };
}

for (const [way, from, to] of [
  ['there', 'a-1', 'b-2'],
  ['back', 'b-2', 'a-1'],
] as const)
  test(`the account can move a pod: ${way}`, async () => {
    const sent: ClusterRequest[] = [];
    const cluster = injecting(from, to, sent);
    const [pod] = await selectPods(cluster, { namespace, workloads: ['pod/web'], selector: undefined });
    assert.ok(pod);
    const selecting = await revisionSelectors(cluster, Date.now)(namespace);
    const metrics = await readMetrics(cluster, namespace);
    const { podHttp, nowMs, sleep } = node;
    const wanted = { namespace, revision: to, isBack: way === 'back', selecting, metrics, podHttp };
    const prepared = await preparePod(cluster, pod, wanted);
    assert.equal(prepared.kind, 'moves', JSON.stringify(prepared));
    const gate = new RestartGate(cluster, namespace, nowMs);
    const [proven, starts] = [new ProvenProxies(), new StartLimit()];
    const context = { cluster, podHttp, policy: usualPolicy, gate, proven, starts, nowMs, sleep };
    const outcome = await movePod(context, prepared.move, () => {});
    assert.deepEqual(outcome, { kind: 'done', canGoBack: way !== 'back' });
    // After a conflict, the move can renew the publication.
    const changes = sent.filter(({ method, path }) => method === 'PATCH' && path === `${services}/web`);
    assert.match(changes.map(({ body }) => (body as Service).spec?.publishNotReadyAddresses).join(), /^(true,)+false$/);
  });

test('the policy stays within the limits of the API server for a large pod', async () => {
  const image = 'example.test/proxyv2@sha256:1';
  const { status, body } = await patch(`${pods}/large`, { spec: { initContainers: [{ name: 'istio-proxy', image }] } });
  assert.equal(status, 200, JSON.stringify(body));
});

test('the tag in front of a digest does not matter', async () => {
  const isAllowed = async (end: string) => {
    const initContainers = [{ name: 'istio-proxy', image: `example.test/pinned${end}` }];
    return (await patch(`${pods}/large`, { spec: { initContainers } })).status === 200;
  };
  for (const end of ['@sha256:a', ':1-restarted@sha256:a', '-tag:1-restarted@sha256:b'])
    assert.ok(await isAllowed(end), end);
  for (const end of [':1', '-tag:2', ':1@sha256:ab', ':5000/other@sha256:a']) assert.ok(!(await isAllowed(end)), end);
});

test('the account can forbid the start of a bridge', async () => {
  const { status, body } = await patch(`${pods}/web`, { metadata: { annotations: { [startKey]: '' } } });
  assert.equal(status, 200, JSON.stringify(body));
});

/** The API server accepts the connection and then finds no node. Without the right, it answers 403. */
test('the account can reach the ports of a pod', async () => {
  const request = { namespace, pod: 'web', port: 15000, method: 'GET', path: '/' } as const;
  await assert.rejects(mover.podHttp(request), /response: 400/);
});

const container = (changes: object, name = 'app') => ({ spec: { containers: [{ name, ...changes }] } });
const withAddress = (address: string) => ({
  metadata: { annotations: { 'sidecar.istio.io/discoveryAddress': address } },
});
const foreignImage = { name: 'istio-proxy', image: 'example.test/proxyv2-other:1' };
const refusedChanges: readonly (readonly [what: string, path: string, body: object, message: RegExp])[] = [
  ['the image of the application', `${pods}/web`, container({ image: 'example.test/proxyv2:1' }), /pod's containers/],
  ['a foreign image', `${pods}/web`, { spec: { initContainers: [foreignImage] } }, /pod's containers/],
  ['another label', `${pods}/web`, { metadata: { labels: { app: 'other' } } }, /pod's metadata/],
  ['a removed label', `${pods}/web`, { metadata: { labels: { app: null } } }, /pod's metadata/],
  ['another annotation', `${pods}/web`, { metadata: { annotations: { a: 'b' } } }, /pod's metadata/],
  [
    'its start annotation to another text',
    `${pods}/web`,
    { metadata: { annotations: { [startKey]: ',"a":1}' } } },
    /must be }/,
  ],
  ['the control plane to a socket', `${pods}/web`, withAddress('unix:///a'), /must be HOST:PORT/],
  ['the control plane to a CA without TLS', `${pods}/config-0`, withAddress('x.test:15010'), /must be HOST:PORT/],
  ['the same port with a leading zero', `${pods}/config-0`, withAddress('x.test:015010'), /must be HOST:PORT/],
  ['a finalizer', `${pods}/web`, { metadata: { finalizers: ['example.test/a'] } }, /pod's metadata/],
  ['the deadline of a pod', `${pods}/web`, { spec: { activeDeadlineSeconds: 1 } }, /pod's spec/],
  ['the selector of a Service', `${services}/web`, { spec: { selector: { app: 'other' } } }, /Service's spec/],
  ['a label of a Service', `${services}/web`, { metadata: { labels: { a: 'b' } } }, /Service's metadata/],
];
for (const [what, path, body, message] of refusedChanges)
  test(`the account cannot change ${what}`, async () => assertRefused(await patch(path, body), message));

const secret = { name: 'A', valueFrom: { secretKeyRef: { name: 'other', key: 'a' } } };
const refusedBridges: readonly (readonly [what: string, changes: object, message: RegExp])[] = [
  ['another name', { name: 'debugger' }, /name of an ephemeral/],
  ['a foreign image', { image: foreignImage.image }, /image of an ephemeral/],
  ['a command', { command: ['sh'] }, /only the fields/],
  ['the processes of the application', { targetContainerName: 'app' }, /only the fields/],
  ['privileged mode', { securityContext: { privileged: true } }, /must not be privileged/],
  ['another file as its last message', { terminationMessagePath: '/etc/certs/key.pem' }, /termination message/],
  ['its log as its last message', { terminationMessagePolicy: 'FallbackToLogsOnError' }, /termination message/],
  ['fewer volumes', { volumeMounts: [] }, /mount all/],
  ['another user', { securityContext: { ...securityContext, runAsNonRoot: false, runAsUser: 0 } }, /the user/],
  [
    'a capability',
    { securityContext: { ...securityContext, capabilities: { add: ['NET_ADMIN'] } } },
    /must not be privileged/,
  ],
  ['a volume of the application', { volumeMounts: [{ name: 'host', mountPath: '/host' }] }, /mount only/],
  ['a writable read-only volume', { volumeMounts: [{ name: 'podinfo', mountPath: '/a' }] }, /mount only/],
  ['a Secret', { env: [secret] }, /args and env/],
  ['other arguments', { args: ['request', 'GET', 'x'] }, /args and env/],
  ['another program in the place of Envoy', { env: [withConfig('{"binaryPath":"/bin/sh"}')] }, /args and env/],
  ['an escaped name', { env: [withConfig(String.raw`{"binary\u0050ath":"/bin/sh"}`)] }, /args and env/],
  [
    'another annotation as a variable',
    { env: [{ ...startVariable, valueFrom: { fieldRef: { fieldPath: "metadata.annotations['a']" } } }] },
    /args and env/,
  ],
  ['a library', { env: [{ name: 'LD_PRELOAD', value: '/tmp/a.so' }] }, /args and env/],
  ['a control plane without TLS', { env: [{ name: 'CA_ADDR', value: 'x.test:15010' }] }, /args and env/],
  ['without a variable', { env: [] }, /args and env/],
  [
    'write access to the token for the API server',
    { volumeMounts: [{ name: 'token', mountPath: '/var/run/secrets/kubernetes.io/serviceaccount' }] },
    /mount only/,
  ],
];
for (const [what, changes, message] of refusedBridges)
  test(`the account cannot add a bridge with ${what}`, async () => {
    const pod = await readPod('web');
    const bridge = { ...bridgeFor(pod, pod), ...changes };
    assertRefused(await patch(`${pods}/web/ephemeralcontainers`, { spec: { ephemeralContainers: [bridge] } }), message);
  });

const addBridge = (pod: string, bridge: object): Promise<ClusterResponse> =>
  patch(`${pods}/${pod}/ephemeralcontainers?dryRun=All`, { spec: { ephemeralContainers: [bridge] } });

for (const [i, config] of ownConfigs.entries())
  test(`the account can add a bridge beside a proxy with the configuration ${config.trim()}`, async () => {
    const pod = await readPod(`config-${i}`);
    for (const injected of [pod, await readPod('web'), await readPod('config-0')]) {
      const { status, body } = await addBridge(`config-${i}`, bridgeFor(pod, injected));
      assert.equal(status, 200, JSON.stringify(body));
    }
  });

/** Each row changes one text in the JSON of a bridge that is allowed. */
const refusedEdits: readonly (readonly [what: string, pod: string, from: RegExp, to: string, message?: RegExp])[] = [
  [
    'YAML inside an address',
    'config-0',
    /\{\\"proxyAdminPort[^$]*/,
    String.raw`{\"statusPort\":1\"discoveryAddress\":\", statusPort: 1, binaryPath: /bin/sh, z: z\"`,
  ],
  ['another variable', 'web', /"env":\[/, '$&{"name":"LD_PRELOAD","value":"/tmp/a.so"},'],
  ['another CA', 'web', /"istiod-a-1:15012"/, '"x.test:15012"'],
  ['a CA without TLS', 'web', /"istiod-a-1:15012"/, '"x.test:15010"'],
  ['another field', 'web', /,\\"concurrency/, String.raw`,\"binaryPath\":\"/bin/sh\"$&`],
  ['joined fields', 'web', /,(\\"concurrency)/, '$1'],
  ['a missing field', 'web', /,\\"concurrency[^$]*/, ''],
  ['YAML inside a duration', 'config-4', /30s/, String.raw`30s\",binaryPath: \"/bin/sh`],
  ['a changed value', 'config-3', /ä, b/, 'äb'],
  ['a variable as its address', 'web', /istiod-a-1:15012\\/, '$(OWN).x.test:1\\'],
  ['a control plane that is also its CA, without TLS', 'config-1', /a:15012/, 'x.test:15010'],
  ['a CA that public roots verify', 'web', /"istiod-a-1:15012"/, '"googleapis.com.x.test:443"'],
  ['a missing reference', 'web', /\{"name":"OWN".*?\}\}\},/, ''],
  ['another order of variables', 'web', /(\{"name":"FIRST".*?\}),(.*?\})/, '$2,$1'],
  [
    'a read-only volume for its own files',
    'web',
    /"volumeMounts":\[/,
    '$&{"name":"certs","mountPath":"/etc/istio/proxy"},',
    /mount only/,
  ],
];
for (const [what, name, from, to, message = /args and env/] of refusedEdits)
  test(`the account cannot add a bridge with ${what}`, async () => {
    const pod = await readPod(name);
    const edited = JSON.stringify(bridgeFor(pod, pod)).replace(from, to);
    assertRefused(await addBridge(name, JSON.parse(edited) as object), message);
  });

test('the account cannot add a bridge beside a proxy with envFrom', async () => {
  const pod = await readPod('env-from');
  assertRefused(await addBridge('env-from', bridgeFor(pod, pod)), /args and env/);
});

test('the account cannot add a bridge beside a privileged proxy', async () => {
  const pod = await readPod('privileged');
  const body = { spec: { ephemeralContainers: [bridgeFor(pod, pod)] } };
  assertRefused(await patch(`${pods}/privileged/ephemeralcontainers`, body), /must not be privileged/);
});

test('the account cannot create or delete a pod', async () => {
  const created = await mover.send({ method: 'POST', path: pods, body: podWith('new') });
  assertRefused(created, /only by dry runs/);
  assertRefused(await mover.send({ method: 'DELETE', path: `${pods}/web` }), /cannot delete resource/);
});

interface Published {
  readonly pod?: string;
  readonly ageSeconds?: number;
  readonly terminating?: boolean;
}

async function publish({
  pod = 'cart-7876db795-nhtjz',
  ageSeconds = 0,
  terminating = false,
}: Published): Promise<void> {
  const labels = { 'fairway.dev/published-at': String(Math.floor(Date.now() / 1000) - ageSeconds) };
  const endpoints = [{ addresses: ['10.0.0.1'], targetRef: { name: pod }, conditions: { terminating } }];
  const path = `/apis/discovery.k8s.io/v1/namespaces/${namespace}/endpointslices/cart`;
  const response = await admin?.send({ method: 'PATCH', path, body: { metadata: { labels }, endpoints }, contentType });
  assert.equal(response?.status, 200);
}

/** Creates a pod as a ReplicaSet of the Deployment `cart` does, and returns the status of the answer. */
async function createReplica(query = ''): Promise<number | undefined> {
  const metadata = { generateName: 'cart-7c4997b9d-', labels: { 'pod-template-hash': '7c4997b9d' } };
  return (await admin?.send({ method: 'POST', path: pods + query, body: { ...podWith('cart'), metadata } }))?.status;
}

const endsOfDelay: readonly (readonly [when: string, published: Published, query?: string])[] = [
  ['after a minute', { ageSeconds: 62 }],
  ['with a time far in the future', { ageSeconds: -3600 }],
  ['when it terminates', { terminating: true }],
  ['if it belongs to another Deployment', { pod: 'cart-db-7876db795-nhtjz' }],
  ['in a dry run', {}, '?dryRun=All'],
];
for (const [when, published, query] of endsOfDelay)
  test(`a published pod delays new pods, but not ${when}`, async () => {
    await publish({});
    await until('new pods are rejected', async () => (await createReplica()) === 403);
    await until('new pods are created', async () => {
      await publish(published); // each time, so that the delay cannot expire meanwhile
      return (await createReplica(query)) === 201;
    });
  });

function assertRefused({ status, body }: ClusterResponse, message: RegExp): void {
  assert.equal(status, 403, JSON.stringify(body));
  assert.match((body as { readonly message: string }).message, message);
}

const onlyPod = {
  ...podWith('reverted'),
  status: { conditions: [{ type: 'Ready', status: 'True' }] },
} as unknown as Pod;
for (const [flags, publishNotReadyAddresses, warnings] of [
  ['--server-side --field-manager=argocd-controller', false, 1],
  ['--field-manager=argocd-controller', false, 1],
  ['--server-side --field-manager=argocd-controller', undefined, 0],
  ['--server-side --field-manager=argocd-controller', true, 0],
  ['--field-manager=argocd-controller', undefined, 0],
  ['--server-side --field-manager=helm', false, 0],
  ['--server-side=false', false, 0],
] as const)
  test(`a Service with publishNotReadyAddresses ${publishNotReadyAddresses} from apply ${flags} gives ${warnings} warnings`, async () => {
    const spec = { selector: { app: 'reverted' }, ports: [{ port: 80 }], publishNotReadyAddresses };
    const service = { apiVersion: 'v1', kind: 'Service', metadata: { name: 'reverted', namespace }, spec };
    kubectl(['apply', ...flags.split(' '), '-f', '-'], JSON.stringify(service));
    const found = await readRevertedServices(mover, namespace, onlyPod);
    kubectl(['-n', namespace, 'delete', 'service', 'reverted']);
    assert.equal(found.length, warnings);
  });
