// Krispr in the admission chain of a real API server, with its own manifests and certificates, real owners, and fake
// injectors for two revisions.
import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Connection, connect } from '../../src/adapters/kube/connect.ts';
import { residentMegabytes, sendUnfinishedBodies } from './attack.ts';
import { breaksWithKey, type FakeInjector, injectedBy } from './fake-injector.ts';
import { applyInjectorConfigMaps, install, isKind } from './install.ts';
import {
  apply,
  cli,
  createPod,
  doctorFinds,
  type Finding,
  fairway,
  kubeconfigOf,
  kubectl,
  newNamespace,
  type Pod,
  revisionOf,
  until,
} from './kube.ts';
import { type Replica, setEndpoints, startReplica, stopReplicas } from './replica.ts';
import { type ClusterSetup, setUpCluster } from './setup.ts';

const folder = mkdtempSync(join(tmpdir(), 'fairway-cluster-'));
writeFileSync(join(folder, 'rollouts.yml'), 'production: {b-2: 100}\n');
writeFileSync(join(folder, 'fairway.yml'), 'revisions: {a-1: {}, b-2: {}, gone: {retired: true}}\n');

let setup: ClusterSetup | undefined;
let connection: Connection;
let injector: FakeInjector;
let installed: readonly object[];
before(async () => {
  setup = await setUpCluster('a-1', 'b-2');
  ({ connection, injector } = setup);
  installed = await install('--config', folder);
  allowSlowReviews();
});
after(async () => {
  await setup?.tearDown();
  rmSync(folder, { recursive: true });
});

const serve = (...args: readonly string[]): Promise<Replica> => startReplica('--config', folder, ...args);

/** Starts a replica and waits until reviews reach it, and it alone. */
async function serveAlone(...args: readonly string[]): Promise<Replica> {
  const replica = await serve(...args);
  setEndpoints(replica);
  await receiveReviews(replica);
  return replica;
}

async function receiveReviews(...replicas: readonly Replica[]): Promise<void> {
  const counts = (): Promise<number[]> =>
    Promise.all(replicas.map((replica) => replica.metric('fairway_admission_reviews_total')));
  await until('reviews reach these replicas and no others', async () => {
    const start = await counts();
    for (let i = 0; i < 12; i++) await createPod(connection, 'default', { generateName: 'probe-' }, true);
    const now = await counts();
    const gained = now.map((count, i) => count - (start[i] ?? 0));
    return gained.reduce((sum, each) => sum + each, 0) === 12 && gained.every((each) => each > 0);
  });
}

const labelAndInjected = (pod: Pod): readonly (string | undefined)[] => [revisionOf(pod), injectedBy(pod)];

test('all manifests pass the strict validation of the API server', async () => {
  const printed = await fairway(
    'admission',
    'manifests',
    '--image',
    'example.test/fairway:1',
    '--config',
    folder,
    '--inject',
    'a-1',
    'b-2',
    '--default-revision',
    'a-1',
    '--every-namespace',
  );
  assert.equal(printed.status, 0);
  kubectl(
    ['apply', '--server-side', '--force-conflicts', '--dry-run=server', '--validate=strict', '-f', '-'],
    printed.stdout,
  );
});

const startErrors: readonly (readonly [what: string, args: readonly string[], status: number, message: RegExp])[] = [
  ['invalid rules', ['--config', '.broken'], 2, /rollouts\.yml:1:/],
  ['invalid rules, in policy mode', ['--config', '.broken', '--mode', 'policy'], 2, /rollouts\.yml:1:/],
  ['a missing ConfigMap', ['--config-map', 'nowhere'], 2, /there is no ConfigMap fairway-system\/nowhere/],
  ['a missing certificate', ['--config', folder, '--tls-cert', '/no', '--tls-key', '/no'], 2, /\/no/],
  ['an invalid key', ['--config', folder, '--tls-cert', cli, '--tls-key', cli], 2, /certificate/],
];
for (const [what, args, status, message] of startErrors)
  test(`the server does not start with ${what}`, async () => {
    const bad = join(folder, 'broken');
    mkdirSync(bad, { recursive: true });
    writeFileSync(join(bad, 'rollouts.yml'), 'production: {b-2: 99}\n');
    const ports = ['--listen', '127.0.0.1:0', '--metrics', '127.0.0.1:0'];
    const startArgs = args.map((each) => (each === '.broken' ? bad : each));
    const result = await fairway('admission', 'serve', ...startArgs, ...ports);
    assert.equal(result.status, status, result.stderr);
    assert.match(result.stderr, message);
  });

test('every pod gets the sidecar of its label, and a dry run writes nothing', async () => {
  const team = await newNamespace('order');
  const replica = await serveAlone();
  for (const metadata of [{ generateName: 'made-' }, { name: 'named' }])
    assert.deepEqual(
      labelAndInjected(await createPod(connection, team, { ...metadata, labels: { 'istio.io/rev': 'gone' } })),
      ['b-2', 'b-2'],
    );
  assert.deepEqual(
    labelAndInjected(await createPod(connection, team, { name: 'young', labels: { 'istio.io/rev': 'a-1' } })),
    ['a-1', 'a-1'],
  );
  assert.deepEqual(labelAndInjected(await createPod(connection, team, { name: 'plain' })), [undefined, undefined]);
  await until('an Event of the warning', () =>
    kubectl(['-n', team, 'get', 'events', '-o', 'name']).includes('fairway-krispr-'),
  );
  const dry = await newNamespace('dry');
  assert.deepEqual(
    labelAndInjected(await createPod(connection, dry, { name: 'dry', labels: { 'istio.io/rev': 'gone' } }, true)),
    ['b-2', 'b-2'],
  );
  assert.equal(await replica.metric('fairway_admission_labels_total', 'because="retired"'), 2);
  assert.equal(kubectl(['-n', dry, 'get', 'events', '-o', 'name']), '');
});

test('an owner with the role edit creates, lists and releases a hold, which Krispr, doctor and move follow', async () => {
  const team = await newNamespace('held');
  kubectl(['-n', team, 'create', 'rolebinding', 'owner', '--clusterrole=edit', `--serviceaccount=${team}:default`]);
  const access = ['-n', team, '--kubeconfig', kubeconfigOf(team, 'default')];
  const metadata = { name: 'web', namespace: team, labels: { 'istio.io/rev': 'b-2' } };
  const newPod = async () => labelAndInjected(await createPod(connection, team, { ...metadata, name: 'new' }, true));
  const body = { metadata, spec: { containers: [{ name: 'istio-proxy', image: 'proxy' }] } };
  await connection.send({ method: 'POST', path: `/api/v1/namespaces/${team}/pods`, body });
  const set = await fairway('hold', ...access, '--revision', 'a-1', '--because', 'INC-1');
  assert.equal(set.status, 0, set.stderr);
  assert.deepEqual(await newPod(), ['a-1', 'a-1']);
  const [listed, against, following, findings] = await Promise.all([
    fairway('hold', 'list', ...access),
    fairway('move', '-n', team, '--to', 'b-2'),
    fairway('move', '-n', team, '--config', folder),
    doctorFinds({ folder, namespace: team }, ['held', 'krispr-silent', 'order-broken']),
  ]);
  assert.match(listed.stdout, /^held +a-1 +\S+ +INC-1$/m);
  assert.match(against.stdout, /web.*is held on a-1/);
  assert.match(following.stdout, /web(?!.*is held)/, 'the pod stays for another reason: no node runs it');
  assert.deepEqual(
    findings.map(({ code }) => code),
    ['held'],
  );
  assert.equal((await fairway('hold', 'release', ...access)).status, 0);
  await until('the end of the hold', async () => (await newPod()).join() === 'b-2,b-2');
  kubectl(['-n', team, 'delete', 'pod', 'web']);
});

test('a pod keeps its label and its sidecar if the injector of the new revision does not select its namespace', async () => {
  const team = await newNamespace('unselected');
  await fairway('hold', '-n', team, '--revision', 'a-1', '--because', 'INC-2');
  const pod = { name: 'new', labels: { 'istio.io/rev': 'b-2' } };
  const untilPods = (are: string) =>
    until(are, async () => labelAndInjected(await createPod(connection, team, pod, true)).join() === are);
  const path = '/webhooks/0/namespaceSelector/matchExpressions/2';
  const patch = (operation: object) =>
    kubectl([
      'patch',
      'mutatingwebhookconfiguration/istio-sidecar-injector-a-1',
      '--type=json',
      '-p',
      JSON.stringify([operation]),
    ]);
  await untilPods('a-1,a-1');
  patch({ op: 'add', path, value: { key: 'canary', operator: 'Exists' } });
  await untilPods('b-2,b-2');
  patch({ op: 'remove', path });
  await untilPods('a-1,a-1');
  await fairway('hold', 'release', '-n', team);
  await untilPods('b-2,b-2');
});

test('if Krispr comes after the injectors, pods get the sidecar of their old label', async () => {
  const team = await newNamespace('disorder');
  const krispr = installed.find((each) => isKind(each, 'MutatingWebhookConfiguration')) as {
    metadata: { name: string };
    webhooks: object[];
  };
  const live = JSON.parse(kubectl(['get', 'mutatingwebhookconfiguration', krispr.metadata.name, '-o', 'json'])) as {
    webhooks: object[];
  };
  apply({ ...krispr, metadata: { ...krispr.metadata, name: 'zz-krispr' }, webhooks: live.webhooks });
  kubectl(['delete', 'mutatingwebhookconfiguration', krispr.metadata.name]);
  injector.configure('gone');
  const pod = { generateName: 'x-', labels: { 'istio.io/rev': 'gone' } };
  await until(
    'the old sidecar',
    async () => labelAndInjected(await createPod(connection, team, pod, true)).join() === 'b-2,gone',
  );
  assert.deepEqual(
    (await find('krispr-too-late', 'order-broken')).map(({ code }) => code),
    [...Array<string>(3).fill('krispr-too-late'), 'order-broken', 'order-broken'],
  );
  apply(krispr);
  allowSlowReviews();
  kubectl(['delete', 'mutatingwebhookconfiguration', 'zz-krispr', 'istio-sidecar-injector-gone']);
  await until(
    'the new sidecar',
    async () => labelAndInjected(await createPod(connection, team, pod, true)).join() === 'b-2,b-2',
  );
});

/** The findings of `fairway doctor` with these codes. */
const find = (...codes: readonly string[]): Promise<readonly Finding[]> =>
  doctorFinds({ folder, namespace: 'default' }, codes);

test('doctor finds nothing in a healthy cluster, and wrong labels and selectors', async () => {
  await newNamespace('mislabelled', { 'istio-injection': 'enabled', 'istio.io/rev': 'a-1' });
  assert.deepEqual(
    await find('krispr-missing', 'krispr-too-late', 'order-broken', 'ca-bundle', 'double-injection'),
    [],
  );
  const found = (await find('revision-shadowed', 'injection-unserved')).map(({ code, path }) => `${code} ${path}`);
  assert.deepEqual(found.sort(), ['injection-unserved mislabelled', 'revision-shadowed mislabelled']);
  kubectl(['delete', 'namespace', 'mislabelled', '--wait=false']);
  const outdated = deployment('outdated') as {
    metadata: object;
    spec: { selector: { matchLabels: object }; template: { metadata: { labels: object } } };
  };
  for (const labels of [outdated.spec.selector.matchLabels, outdated.spec.template.metadata.labels])
    Object.assign(labels, { 'istio.io/rev': 'gone' });
  Object.assign(outdated.metadata, { namespace: 'default' });
  apply(outdated);
  assert.deepEqual(
    (await find('selector-has-revision', 'revision-in-use')).map(({ code, path }) => `${code} ${path}`),
    ['selector-has-revision default/Deployment/outdated', 'revision-in-use default/Deployment/outdated'],
  );
  kubectl(['-n', 'default', 'delete', 'deployment', 'outdated']);
});

const deployment = (name: string, annotations: object = {}): object => ({
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { name, namespace: 'ages', annotations },
  spec: {
    replicas: 1,
    selector: { matchLabels: { app: name } },
    template: {
      metadata: { labels: { app: name, 'istio.io/rev': 'a-1' } },
      spec: { containers: [{ name: 'app', image: 'example.test/app:1' }] },
    },
  },
});

/** Deletes a workload's pod and returns the new one. */
async function replacePod(selector: string): Promise<Pod> {
  const list = (): Pod[] =>
    (JSON.parse(kubectl(['-n', 'ages', 'get', 'pods', '-l', selector, '-o', 'json'])) as { items: Pod[] }).items;
  await until(`a pod of ${selector}`, () => list().length > 0);
  const old = new Set(list().map(({ metadata }) => metadata.name));
  kubectl(['-n', 'ages', 'delete', 'pods', '-l', selector, '--grace-period=0', '--force']);
  let found: Pod | undefined;
  await until(`another pod of ${selector}`, () => {
    found = list().find(({ metadata }) => !old.has(metadata.name) || selector.includes('db'));
    return found !== undefined;
  });
  assert.ok(found !== undefined);
  return found;
}

test('pods of real owners get the new revision when their last deploy is more than 14 days ago', async () => {
  await newNamespace('ages');
  const stamped = deployment('stamped', { 'fairway.dev/stamped-at': '2020-01-01T00:00:00Z' });
  const statefulSet = { ...deployment('db'), kind: 'StatefulSet' };
  const replicaSet = { ...deployment('bare'), kind: 'ReplicaSet' };
  const selecting = deployment('picky') as { spec: { selector: { matchLabels: object } } };
  Object.assign(selecting.spec.selector.matchLabels, { 'istio.io/rev': 'a-1' });
  apply(deployment('web'), stamped, statefulSet, replicaSet, selecting);
  const apps = ['web', 'stamped', 'db', 'bare', 'picky'];
  for (const [offset, expected] of [
    ['335h', ['a-1', 'a-1', 'a-1', 'a-1', 'a-1']],
    ['337h', ['b-2', 'b-2', 'b-2', 'b-2', 'a-1']],
  ] as const) {
    await serveAlone('--now-offset', offset);
    const pods = await Promise.all(apps.map((app) => replacePod(`app=${app}`)));
    assert.deepEqual(pods.map(revisionOf), expected, offset);
    assert.deepEqual(pods.map(injectedBy), expected, offset);
  }
});

test('workloads whose pods are rejected with the new revision get pods with their own label', async () => {
  const kinds = { stuck: 'Deployment', 'stuck-db': 'StatefulSet' };
  await serveAlone();
  for (const [name, kind] of Object.entries(kinds)) {
    const workload = { ...deployment(name), kind } as { kind: string; spec: { template: { metadata: object } } };
    Object.assign(workload.spec.template.metadata, { annotations: { [breaksWithKey]: 'b-2' } });
    apply(workload);
    await until('a pod', () => kubectl(['-n', 'ages', 'get', 'pods', '-l', `app=${name}`, '-o', 'name']) !== '');
  }
  const replica = await serveAlone('--now-offset', '337h');
  for (const name of Object.keys(kinds))
    assert.deepEqual(labelAndInjected(await replacePod(`app=${name}`)), ['a-1', 'a-1']);
  assert.ok((await replica.metric('fairway_admission_reviews_total', 'because="rejected"')) >= 2);
  await until('an Event', () => kubectl(['-n', 'ages', 'get', 'events']).includes('KrisprRejected'));
});

test("the successor of a pod that cannot pull its proxy's image keeps its own label", async () => {
  await serveAlone();
  apply(deployment('unpulled'));
  const first = ['-n', 'ages', `pod/${(await replacePod('app=unpulled')).metadata.name}`];
  kubectl([
    'annotate',
    ...first,
    '--overwrite',
    'sidecar.istio.io/status={"containers":["istio-proxy"],"revision":"a-1"}',
  ]);
  kubectl(['patch', ...first, '--subresource=status', '-p', '{"status":{"phase":"Running"}}']);
  await serveAlone('--now-offset', '337h');
  const stuck = await replacePod('app=unpulled');
  assert.equal(revisionOf(stuck), 'b-2');
  const pod = ['-n', 'ages', `pod/${stuck.metadata.name}`];
  const binding = {
    apiVersion: 'v1',
    kind: 'Binding',
    metadata: { name: stuck.metadata.name },
    target: { name: 'node-1' },
  };
  kubectl(['-n', 'ages', 'create', '-f', '-'], JSON.stringify(binding));
  const containerStatuses = [{ name: 'istio-proxy', state: { waiting: { reason: 'ImagePullBackOff' } } }];
  kubectl(['patch', ...pod, '--subresource=status', '-p', JSON.stringify({ status: { containerStatuses } })]);
  assert.deepEqual(labelAndInjected(await replacePod('app=unpulled')), ['a-1', 'a-1']);
});

test('a relabelled pod with an init container keeps the kind of sidecar with which its predecessor ran', async () => {
  const phases = { started: 'Running', hanging: 'Pending' };
  for (const [name, phase] of Object.entries(phases)) {
    const workload = deployment(name) as { spec: { template: { spec: object } } };
    Object.assign(workload.spec.template.spec, { initContainers: [{ name: 'migrate', image: 'app' }] });
    apply(workload);
    const pod = ['-n', 'ages', `pod/${(await replacePod(`app=${name}`)).metadata.name}`];
    kubectl(['annotate', ...pod, '--overwrite', 'sidecar.istio.io/status={"containers":["istio-proxy"]}']);
    kubectl(['patch', ...pod, '--subresource=status', '-p', JSON.stringify({ status: { phase } })]);
  }
  await serveAlone('--now-offset', '337h');
  const pods = await Promise.all(Object.keys(phases).map((name) => replacePod(`app=${name}`)));
  assert.deepEqual(pods.map(revisionOf), ['b-2', 'b-2']);
  const kinds = pods.map(({ metadata }) => metadata.annotations?.['sidecar.istio.io/nativeSidecar']);
  assert.deepEqual(kinds, ['false', undefined]);
});

test('an owner of an unwatched kind ages from the first review, also across a restart of the server', async () => {
  const team = await newNamespace('unwatched');
  kubectl(['-n', team, 'create', 'configmap', 'owner']);
  const uid = kubectl(['-n', team, 'get', 'configmap', 'owner', '-o', 'jsonpath={.metadata.uid}']);
  const ownerReferences = [{ apiVersion: 'v1', kind: 'ConfigMap', name: 'owner', uid, controller: true }];
  const labels = { 'istio.io/rev': 'a-1' };
  const create = (dryRun: boolean): Promise<Pod> =>
    createPod(connection, team, { generateName: 'x-', labels, ownerReferences }, dryRun);
  await stopReplicas();
  await serveAlone();
  assert.equal(revisionOf(await create(false)), 'a-1');
  const getFirstSeen = [
    '-n',
    'fairway-system',
    'get',
    'configmap',
    'fairway-first-sights',
    '--ignore-not-found',
    '-o',
    'yaml',
  ];
  await until('the entry in the ConfigMap', () => kubectl(getFirstSeen).includes(uid));
  await stopReplicas();
  await serveAlone('--now-offset', '337h');
  await until('the new revision', async () => revisionOf(await create(true)) === 'b-2');
});

/** Creates pods, 25 at a time, and counts the results. */
async function burst(count: number, during: (done: number) => void = () => {}): Promise<Map<string, number>> {
  const results = new Map<string, number>();
  let started = 0;
  let done = 0;
  const worker = async (): Promise<void> => {
    while (started < count) {
      started++;
      const result = await createPod(connection, 'burst', { generateName: 'x-', labels: { 'istio.io/rev': 'gone' } })
        .then((pod) => labelAndInjected(pod).join('/'))
        .catch((error: Error) => error.message.slice(0, 600));
      results.set(result, (results.get(result) ?? 0) + 1);
      during(++done);
    }
  };
  await Promise.all(Array.from({ length: 25 }, worker));
  return results;
}

test('two replicas label all of 500 pods', async () => {
  await newNamespace('burst');
  const pair = await Promise.all([serve(), serve()]);
  setEndpoints(...pair);
  await receiveReviews(...pair);
  assert.deepEqual(await burst(500), new Map([['b-2/b-2', 500]]));
  for (const replica of pair) assert.ok((await replica.metric('fairway_admission_labels_total')) > 100);
});

test('reviews pass while clients send unfinished bodies, and the server needs little memory', async (t) => {
  const replica = await serveAlone();
  const idle = residentMegabytes(replica);
  const attackers = await sendUnfinishedBodies(replica, 100);
  const grown = residentMegabytes(replica) - idle;
  // Dropped bodies count until the next garbage collection, so the limit has room for them.
  t.diagnostic(`${Math.round(grown)} MB more for 700 MB of bodies`);
  assert.ok(grown < 350, `${grown} MB`);
  assert.deepEqual(await burst(50), new Map([['b-2/b-2', 50]]));
  for (const socket of attackers) socket.destroy();
});

test('no creation fails when a replica is killed; pods that it did not review keep their label', async () => {
  const pair = await Promise.all([serve(), serve()]);
  setEndpoints(...pair);
  await receiveReviews(...pair);
  const results = await burst(500, (done) => {
    if (done === 100) pair[0]?.process.kill('SIGKILL');
    if (done === 300) setEndpoints(...pair.slice(1));
  });
  const [labelled = 0, missed = 0] = ['b-2/b-2', 'gone/'].map((result) => results.get(result) ?? 0);
  assert.equal(labelled + missed, 500, JSON.stringify([...results]));
  assert.ok(labelled >= 300, JSON.stringify([...results]));
});

test('a replica that gets SIGTERM answers all reviews that still reach it', async () => {
  const pair = await Promise.all([serve('--drain-delay', '6s'), serve()]);
  setEndpoints(...pair);
  await receiveReviews(...pair);
  const results = await burst(600, (done) => {
    if (done !== 100) return;
    pair[0]?.process.kill('SIGTERM');
    setEndpoints(...pair.slice(1));
  });
  assert.deepEqual(results, new Map([['b-2/b-2', 600]]));
  assert.equal(await pair[0]?.exited, 0);
});

function patchKrispr(values: object): void {
  const patch = Object.entries(values).map(([key, value]) => ({ op: 'replace', path: `/webhooks/0/${key}`, value }));
  const name = 'fairway-1-krispr';
  kubectl(['patch', 'mutatingwebhookconfiguration', name, '--type=json', '-p', JSON.stringify(patch)]);
}

/** A busy machine may take longer for a review than the usual 2 s. Applying the manifests undoes this. */
function allowSlowReviews(): void {
  patchKrispr({ timeoutSeconds: 10 });
}

test('no review fails while root and leaf are replaced', async () => {
  await newNamespace('burst');
  const lifetimes = ['--root-life', '60s', '--leaf-life', '30s'];
  await stopReplicas();
  kubectl(['-n', 'fairway-system', 'delete', 'secret', 'fairway-admission-ca', '--ignore-not-found']);
  const pair = await Promise.all([serve(...lifetimes), serve(...lifetimes)]);
  setEndpoints(...pair);
  await receiveReviews(...pair);
  patchKrispr({ failurePolicy: 'Fail' }); // so that a failed review names its cause
  const total = new Map<string, number>();
  const promoted = (): boolean => pair.some((replica) => replica.log().includes('"step":"drop-previous"'));
  for (const endMs = Date.now() + 150_000; !promoted() && Date.now() < endMs; await sleep(50))
    for (const [result, count] of await burst(1)) total.set(result, (total.get(result) ?? 0) + count);
  assert.ok(promoted(), 'the root has not been replaced');
  assert.deepEqual([...total.keys()], ['b-2/b-2']);
});

test("the server's account may change only the caBundle of its configurations", async () => {
  const kubeconfig = kubeconfigOf('fairway-system', 'fairway-admission');
  const account = await connect({ kubeconfig, nowMs: Date.now, log: () => {} });
  const name = 'krispr.fairway.dev';
  const patch = async (changes: object, metadata: object = {}): Promise<string> => {
    const path = '/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations/fairway-1-krispr?dryRun=All';
    const contentType = 'application/strategic-merge-patch+json';
    const body = { metadata, webhooks: [{ name, ...changes }] };
    const answer = await account.send({ method: 'PATCH', path, body, contentType });
    return `${answer.status} ${(answer.body as { readonly message?: string }).message ?? ''}`;
  };
  const refused = /^403 .* only the caBundle of webhooks may change/;
  await until('the policy', async () => refused.test(await patch({ timeoutSeconds: 30 })));
  assert.match(await patch({ clientConfig: { caBundle: 'Q0E=' } }), /^200/);
  assert.match(await patch({ clientConfig: { service: { path: '/other' } } }), refused);
  assert.match(await patch({ namespaceSelector: null }), refused);
  const url = 'https://other.test';
  const added = { name: 'a.test.dev', clientConfig: { url }, sideEffects: 'None', admissionReviewVersions: ['v1'] };
  assert.match(await patch(added), refused);
  assert.match(await patch({}, { labels: { 'istio.io/rev': 'a-1' } }), refused);
  account.close();
});

test("the server's account may create no token and no Helm release", async () => {
  const kubeconfig = kubeconfigOf('fairway-system', 'fairway-admission');
  const account = await connect({ kubeconfig, nowMs: Date.now, log: () => {} });
  const create = async (plural: string, body: object): Promise<string> => {
    const path = `/api/v1/namespaces/fairway-system/${plural}?dryRun=All`;
    return JSON.stringify((await account.send({ method: 'POST', path, body })).body);
  };
  const metadata = { name: 'token', annotations: { 'kubernetes.io/service-account.name': 'default' } };
  assert.match(
    await create('secrets', { metadata, type: 'kubernetes.io/service-account-token' }),
    /must have the type Opaque/,
  );
  for (const [plural, release] of [
    ['secrets', { name: 'sh.helm.release.v1.fairway.v99' }],
    ['secrets', { name: 'fairway-admission-ca', labels: { owner: 'helm' } }],
    ['configmaps', { name: 'fairway-config' }],
  ] as const)
    assert.match(await create(plural, { metadata: release }), /must have its usual name/);
  const own = { name: 'fairway-first-sights', labels: { owner: 'platform' } };
  assert.doesNotMatch(await create('configmaps', { metadata: own }), /Forbidden|Invalid/);
  account.close();
});

test('a removed caBundle is restored within seconds', async () => {
  const path = '{.webhooks[0].clientConfig.caBundle}';
  const read = (): string =>
    kubectl(['get', 'mutatingwebhookconfiguration', 'fairway-1-krispr', '-o', `jsonpath=${path}`]);
  const bundle = read();
  const patch = '[{"op":"remove","path":"/webhooks/0/clientConfig/caBundle"}]';
  const configuration = ['mutatingwebhookconfiguration', 'fairway-1-krispr'];
  // Checks the answer to the patch, because a later read may already return the restored caBundle.
  const patched = kubectl(['patch', ...configuration, '--type=json', '-p', patch, '-o', `jsonpath=${path}`]);
  assert.equal(patched, '');
  await until('the bundle', () => read().length >= bundle.length / 2);
});

test("Fairway's injector replaces istiod's: the API server accepts its pods, and Krispr runs before it", async () => {
  const team = await newNamespace('own');
  applyInjectorConfigMaps('b-2');
  const injected = ['--config', folder, '--inject', 'b-2'] as const;
  const webhooks = await fairway('admission', 'manifests', '--image', 'x', ...injected, '--only', 'webhooks');
  await install(...injected, '--only', 'server');
  // Otherwise a replica without --inject could stay the leader, and not update the injector's configuration.
  await stopReplicas();
  await serveAlone('--inject', 'b-2');
  const tooEarly = await fairway('admission', 'take-over', 'b-2');
  assert.equal(tooEarly.status, 2);
  assert.match(tooEarly.stderr, /istio-fairway-inject-b-2 is not ready/);
  kubectl(['apply', '--server-side', '--force-conflicts', '-f', '-'], webhooks.stdout);
  await until(
    'the take-over',
    async () => (await fairway('admission', 'take-over', 'b-2')).stdout === 'istio-sidecar-injector-b-2: changed\n',
  );
  let pod: Pod | undefined;
  await until('a pod with a proxy', async () => {
    pod = await createPod(connection, team, { generateName: 'own-', labels: { 'istio.io/rev': 'gone' } }).catch(
      () => undefined,
    );
    return pod !== undefined;
  });
  assert.ok(pod !== undefined);
  assert.deepEqual(labelAndInjected(pod), ['b-2', 'b-2']);
  const { spec } = pod as unknown as { spec: { initContainers: { name: string; image: string }[] } };
  assert.deepEqual(spec.initContainers.find(({ name }) => name === 'istio-proxy')?.image, 'example.test/proxy:2');
  const rejected = createPod(connection, team, {
    name: 'odd',
    labels: { 'istio.io/rev': 'b-2' },
    annotations: { 'fairway.dev/proxy-lifecycle': 'x' },
  });
  await assert.rejects(rejected, /fairway\.dev\/proxy-lifecycle/);
  kubectl(['delete', 'mutatingwebhookconfiguration', 'istio-fairway-inject-b-2']);
  assert.equal((await fairway('admission', 'give-back', 'b-2')).stdout, 'istio-sidecar-injector-b-2: changed\n');
  await until(
    "istiod's injector again",
    async () =>
      injectedBy(
        await createPod(connection, team, { generateName: 'back-', labels: { 'istio.io/rev': 'b-2' } }, true),
      ) === 'b-2',
  );
});
