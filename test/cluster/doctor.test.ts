// Runs `fairway doctor` against a real API server, with certificates, nodes, StatefulSets of the real controller, and
// Krispr as a policy.
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import type { Connection } from '../../src/adapters/kube/connect.ts';
import { issue, newAuthority } from '../../src/apps/admission/authority.ts';
import { withoutCni } from './fake-injector.ts';
import { install, isKind } from './install.ts';
import { apply, createPod, doctorFinds, type Finding, fairway, kubectl, newNamespace, until } from './kube.ts';
import { setEndpoints, startReplica, stopReplicas } from './replica.ts';
import { type ClusterSetup, setUpCluster } from './setup.ts';

const folder = mkdtempSync(join(tmpdir(), 'fairway-doctor-'));
const path = (name: string): string => join(folder, name);
writeFileSync(path('rollouts.yml'), 'production: {b-2: 100}\n');
writeFileSync(path('fairway.yml'), 'mutators: {shutdown-guard: {}}\n');

let setup: ClusterSetup | undefined;
let connection: Connection;
before(async () => {
  setup = await setUpCluster('a-1', 'b-2');
  ({ connection } = setup);
  await install('--config', folder);
  await newNamespace('shop');
});
after(async () => {
  await setup?.tearDown();
  rmSync(folder, { recursive: true });
});

const find = (...codes: readonly string[]): Promise<readonly Finding[]> =>
  doctorFinds({ folder, namespace: 'shop' }, codes);
const messages = async (...codes: readonly string[]): Promise<string> =>
  (await find(...codes)).map(({ code, message }) => `${code}: ${message}`).join('\n');
const trust = ['ca-bundle', 'ca-bundle-unchecked', 'krispr-silent'];

test('the caBundle is compared with the served certificate and with the Secret, and a failed comparison is reported', async () => {
  setEndpoints(await startReplica('--config', folder));
  await until('no findings about Krispr', async () => (await messages(...trust)) === '');
  await stopReplicas();
  assert.match(
    await messages(...trust),
    /^krispr-silent: .*should have set b-2$/,
    'the caBundle contains the root in the Secret, but no server answers',
  );

  const lifetime = { nowMs: Date.now(), lifetimeMs: 86_400_000 };
  const other = await newAuthority(lifetime);
  const leaf = await issue(other, ['fairway-admission.fairway-system.svc'], lifetime);
  writeFileSync(path('tls.crt'), leaf.cert);
  writeFileSync(path('tls.key'), leaf.key);
  setEndpoints(await startReplica('--config', folder, '--tls-cert', path('tls.crt'), '--tls-key', path('tls.key')));
  await until('the finding about the other certificate', async () =>
    /ca-bundle: the caBundle does not trust what \d.* serves: /.test(await messages(...trust)),
  );
  const bundle = Buffer.from(other.cert).toString('base64');
  const patch = JSON.stringify([{ op: 'replace', path: '/webhooks/0/clientConfig/caBundle', value: bundle }]);
  kubectl(['patch', 'mutatingwebhookconfiguration', 'fairway-1-krispr', '--type=json', '-p', patch]);
  assert.match(await messages(...trust), /ca-bundle: the caBundle does not trust the root in the Secret/);
  kubectl(['-n', 'fairway-system', 'delete', 'secret', 'fairway-admission-ca']);
  await until('no findings about the given certificate', async () => (await messages(...trust)) === '');
  await stopReplicas();
  assert.match(await messages('ca-bundle-unchecked'), /fairway-1-krispr\/krispr\.fairway\.dev \(.*ECONNREFUSED\)/);
});

test('one old node decides for every new pod', async () => {
  apply(istiod('a-1', '1'));
  for (const [name, version] of [
    ['new', 'v1.36.1'],
    ['old', 'v1.31.9-eks-1'],
  ] as const) {
    apply({ apiVersion: 'v1', kind: 'Node', metadata: { name } });
    const status = JSON.stringify({ status: { nodeInfo: { kubeletVersion: version } } });
    kubectl(['patch', 'node', name, '--subresource=status', '--type=merge', '-p', status]);
  }
  const [found, ...more] = await find('native-sidecars');
  assert.deepEqual([found?.path, more], ['istio-system/Deployment/istiod-a-1', []]);
  assert.match(found?.message ?? '', /every new pod gets a classic sidecar because of old \(1\.31\)/);
  kubectl(['delete', 'node', 'old']);
  assert.deepEqual(await find('native-sidecars'), []);
});

function istiod(revision: string, version: string): object {
  const labels = { app: 'istiod', 'istio.io/rev': revision };
  const containers = [{ name: 'discovery', image: `example.test/pilot:${version}` }];
  const metadata = { name: `istiod-${revision}`, namespace: 'istio-system', labels };
  return workload('Deployment', metadata, labels, {
    replicas: 0,
    template: { metadata: { labels }, spec: { containers } },
  });
}

test('pods that the API server rejects, now or with their next revision, are findings', async () => {
  apply(istiod('a-1', '1.26.0'));
  apply(istiod('b-2', '1.27.0'));
  const labels = { app: 'hook', 'istio.io/rev': 'a-1' };
  const proxy = { name: 'istio-proxy', image: 'auto', lifecycle: { preStop: { sleep: { seconds: 5 } } } };
  const spec = { containers: [{ name: 'app', image: 'example.test/app:1' }, proxy], serviceAccountName: 'missing' };
  apply(
    workload('Deployment', { name: 'hook', namespace: 'shop' }, labels, { template: { metadata: { labels }, spec } }),
  );
  await until('the finding about rejected pods', async () => (await find('pods-rejected')).length === 1);
  assert.match(
    await messages('sidecar-kind'),
    /^sidecar-kind: .*if the istiod of b-2 injects native sidecars, the API server rejects its pods$/,
  );
  kubectl(['-n', 'shop', 'delete', 'deployment/hook']);
  kubectl(['-n', 'istio-system', 'delete', 'deployment/istiod-a-1', 'deployment/istiod-b-2']);
});

test('a revision whose pods are rejected only in a namespace with Pod Security is an error', async () => {
  await newNamespace('strict');
  kubectl(['label', 'namespace', 'strict', 'pod-security.kubernetes.io/enforce=baseline']);
  const resourceRules = [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['pods'] }];
  const matchConstraints = {
    resourceRules,
    namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'strict' } },
    objectSelector: { matchLabels: { 'istio.io/rev': 'a-1' } },
  };
  const [apiVersion, metadata] = ['admissionregistration.k8s.io/v1', { name: 'no-a-1' }];
  apply({
    apiVersion,
    kind: 'ValidatingAdmissionPolicy',
    metadata,
    spec: { matchConstraints, validations: [{ expression: 'false' }] },
  });
  apply({
    apiVersion,
    kind: 'ValidatingAdmissionPolicyBinding',
    metadata,
    spec: { policyName: 'no-a-1', validationActions: ['Deny'] },
  });
  await until('the finding about a-1', async () =>
    (await doctorFinds({ folder }, ['order-broken'])).some(
      (each) => each.path === 'strict' && each.severity === 'error',
    ),
  );
  kubectl(['delete', 'validatingadmissionpolicybinding', 'no-a-1']);
});

test('status prints no label command for a namespace whose Pod Security rejects the next sidecar', async () => {
  const edited = mkdtempSync(join(folder, 'edited-'));
  writeFileSync(join(edited, 'rollouts.yml'), `production: {${withoutCni}: 100}\n`);
  setup?.injector.configure(withoutCni);
  for (const level of ['baseline', 'privileged']) {
    await newNamespace(level, { 'istio.io/rev': 'a-1', 'pod-security.kubernetes.io/enforce': level });
    apply(workload('Deployment', { name: 'web', namespace: level }, { app: 'web' }, {}));
  }
  const commands = () => fairway('status', '--label-commands', '--config', edited);
  await until('the new injector answers', async () => (await commands()).stderr.includes('violates PodSecurity'));
  assert.equal(
    (await commands()).stdout,
    `kubectl label namespace privileged istio.io/rev=${withoutCni} --overwrite\n`,
  );
  kubectl(['delete', 'mutatingwebhookconfiguration', `istio-sidecar-injector-${withoutCni}`]);
  for (const level of ['baseline', 'privileged']) kubectl(['-n', level, 'delete', 'deployments,pods', '--all']);
  kubectl(['label', 'namespace', 'baseline', 'privileged', 'istio.io/rev-']);
});

test('workloads that the age rule does not reach, and workloads without a label, are findings', async () => {
  await createPod(connection, 'shop', { name: 'bare', labels: { 'istio.io/rev': 'b-2' } });
  const plain = { name: 'plain', namespace: 'shop' };
  apply(workload('Deployment', plain, { app: 'plain' }, { replicas: 0 }));
  assert.match(await messages('never-ages'), /^never-ages: .*: shop\/Pod\/bare$/);
  assert.match(await messages('unlabelled'), /shop\/Deployment\/plain/);
  kubectl(['-n', 'shop', 'delete', 'deployment/plain', 'pod/bare', '--grace-period=0', '--force']);
});

function workload(kind: string, metadata: object, labels: Readonly<Record<string, string>>, spec: object): object {
  const containers = [{ name: 'app', image: 'example.test/app:1' }];
  const template = { metadata: { labels }, spec: { containers } };
  return {
    apiVersion: 'apps/v1',
    kind,
    metadata,
    spec: { selector: { matchLabels: { app: labels['app'] } }, template, ...spec },
  };
}

interface SetPod {
  readonly metadata: { readonly uid: string; readonly labels: Readonly<Record<string, string>> };
}

/** Undefined if there is no such pod. */
function podOf(name: string): SetPod | undefined {
  const text = kubectl(['-n', 'shop', 'get', 'pod', name, '--ignore-not-found', '-o', 'json']);
  return text === '' ? undefined : (JSON.parse(text) as SetPod);
}
const revisionOf = (pod: SetPod | undefined): string | undefined => pod?.metadata.labels['controller-revision-hash'];

/** Writes the status that a kubelet reports for a running pod. */
function makeReady(name: string): void {
  const status = { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] };
  kubectl([
    '-n',
    'shop',
    'patch',
    'pod',
    name,
    '--subresource=status',
    '--type=merge',
    '-p',
    JSON.stringify({ status }),
  ]);
}

test('an ordered StatefulSet that waits for a pod that it must replace is a finding', async () => {
  const set = (revision: string): object =>
    workload(
      'StatefulSet',
      { name: 'db', namespace: 'shop' },
      { app: 'db', 'istio.io/rev': revision },
      { replicas: 3, serviceName: 'db' },
    );
  apply(set('a-1'));
  for (const name of ['db-0', 'db-1', 'db-2']) {
    await until(name, () => podOf(name) !== undefined);
    makeReady(name);
  }
  const old = revisionOf(podOf('db-2'));
  apply(set('wrong'));
  await until('db-2 of the wrong revision', () => ![undefined, old].includes(revisionOf(podOf('db-2'))));
  const wrong = podOf('db-2');
  assert.deepEqual(await find('rollout-stuck'), [], 'it waits for a pod of its current revision');
  apply(set('b-2'));
  const updateRevision = (): string =>
    kubectl(['-n', 'shop', 'get', 'statefulset', 'db', '-o', 'jsonpath={.status.updateRevision}']);
  await until('the new revision of the set', () => ![old, revisionOf(wrong)].includes(updateRevision()));
  const [found] = await find('rollout-stuck');
  assert.deepEqual(
    [found?.path, found?.message],
    [
      'shop/StatefulSet/db',
      `db-2 is on ${revisionOf(wrong)}, wanted ${updateRevision()}, not ready; OrderedReady will not replace it`,
    ],
  );
  assert.equal(podOf('db-2')?.metadata.uid, wrong?.metadata.uid, 'the controller has not replaced the pod');
  kubectl(['-n', 'shop', 'delete', 'pod', 'db-2', '--grace-period=0', '--force']);
  for (const name of ['db-2', 'db-1', 'db-0']) {
    await until(`${name} on the wanted revision`, () => revisionOf(podOf(name)) === updateRevision());
    makeReady(name);
  }
  kubectl(['-n', 'shop', 'delete', 'statefulset', 'db']);
});

test('namespaces with overriding or contradicting labels, and workloads that keep their pods, are findings', async () => {
  await newNamespace('shadow', { 'istio.io/rev': 'a-1' });
  await newNamespace('odd', { 'istio-injection': 'yes' });
  await newNamespace('contrary', { 'istio-injection': 'disabled', 'istio.io/rev': 'a-1' });
  const labels = { app: 'hand', 'istio.io/rev': 'a-1' };
  const spec = { replicas: 0, serviceName: 'hand', updateStrategy: { type: 'OnDelete' } };
  apply(workload('StatefulSet', { name: 'hand', namespace: 'shop' }, labels, spec));
  const only = { app: 'only', 'istio.io/rev': 'a-1' };
  apply(workload('Deployment', { name: 'only', namespace: 'shop' }, only, { replicas: 1 }));
  const budget = { minAvailable: 1, selector: { matchLabels: { app: 'only' } } };
  apply({
    apiVersion: 'policy/v1',
    kind: 'PodDisruptionBudget',
    metadata: { name: 'only', namespace: 'shop' },
    spec: budget,
  });
  const found = await find('label-shadowed', 'injection-value', 'injection-contradiction', 'workload-stuck');
  assert.deepEqual(found.map(({ code, path: at, message }) => `${code} ${at ?? /shop.*$/.exec(message)?.[0]}`).sort(), [
    'injection-contradiction contrary',
    'injection-value odd',
    'label-shadowed shadow',
    'workload-stuck shop/Deployment/only',
    'workload-stuck shop/StatefulSet/hand',
  ]);
  kubectl(['-n', 'shop', 'delete', 'statefulset/hand', 'deployment/only', 'pdb/only']);
  // A later test compares the policy's tables with the namespaces, so these must be gone by then.
  kubectl(['delete', 'namespace', 'shadow', 'odd', 'contrary']);
});

test('an injector that selects the control plane, and missing or expired caBundles, are findings', async () => {
  const name = 'istio-sidecar-injector-a-1';
  const live = JSON.parse(kubectl(['get', 'mutatingwebhookconfiguration', name, '-o', 'json'])) as {
    readonly webhooks: readonly [object];
  };
  const [webhook] = live.webhooks;
  const day = 86_400_000;
  const expired = await newAuthority({ nowMs: Date.now() - 2 * day, lifetimeMs: day });
  const rogue = (webhookName: string, caBundle: string): object => ({
    ...webhook,
    name: `${webhookName}.example.test`,
    clientConfig: {
      service: { namespace: 'shop', name: 'nowhere' },
      caBundle: Buffer.from(caBundle).toString('base64'),
    },
    failurePolicy: 'Ignore',
    namespaceSelector: {},
    objectSelector: { matchExpressions: [{ key: 'sidecar.istio.io/inject', operator: 'DoesNotExist' }] },
  });
  apply({
    apiVersion: 'admissionregistration.k8s.io/v1',
    kind: 'MutatingWebhookConfiguration',
    metadata: { name: 'zz-rogue', labels: { 'istio.io/rev': 'a-1' } },
    webhooks: [rogue('none', ''), rogue('expired', expired.cert)],
  });
  const rogues = async (): Promise<string> =>
    (await find('ca-bundle', 'control-plane-injected'))
      .map(({ code, path: at, message }) => `${code} ${at}: ${message}`)
      .filter((each) => each.includes('zz-rogue'))
      .join('\n');
  const found = await rogues();
  assert.match(found, /ca-bundle zz-rogue\/none\.example\.test: there is no caBundle/);
  assert.match(found, /ca-bundle zz-rogue\/expired\.example\.test: all certificates of the caBundle have expired/);
  assert.match(found, /control-plane-injected .*zz-rogue/);
  kubectl(['delete', 'mutatingwebhookconfiguration', 'zz-rogue']);
  assert.equal(await rogues(), '');
});

test('a webhook configuration without a server is a finding, because no pod of its revision can start', async () => {
  await install('--config', folder, '--inject', 'z-9');
  const silent = async (): Promise<string> =>
    (await find('injector-silent', 'order-broken'))
      .map(({ code, path: at, message }) => `${code} ${at}: ${message}`)
      .join();
  const finding =
    /^injector-silent rev\.object\.inject\.fairway\.dev: a dry-run pod with istio\.io\/rev=z-9 was rejected: [^]*$/;
  await until('the finding', async () => finding.test(await silent()));
  kubectl(['delete', 'mutatingwebhookconfiguration', 'istio-fairway-inject-z-9']);
  await until('no finding', async () => (await silent()) === '');
});

test('Krispr as a policy: missing parts and unsupported features are findings', async () => {
  const codes = [
    'krispr-missing',
    'policy-no-age',
    'policy-no-guard',
    'policy-incomplete',
    'policy-and-webhook',
    'policy-stale',
  ];
  const found = async (): Promise<readonly string[]> => (await find(...codes)).map(({ code }) => code);
  assert.deepEqual(await found(), []);
  await install('--config', folder, '--mode', 'policy');
  assert.deepEqual(await found(), ['policy-incomplete', 'policy-no-age', 'policy-no-guard', 'policy-and-webhook']);
  kubectl(['delete', 'mutatingwebhookconfiguration', 'fairway-1-krispr']);
  await startReplica('--config', folder, '--mode', 'policy');
  await until('only unsupported features', async () => (await found()).join() === 'policy-no-age,policy-no-guard');
  assert.deepEqual(await find('krispr-silent', 'order-broken'), []);
  await stopReplicas();
  const stale = async () => (await find('policy-stale')).map(({ message }) => message).join();
  const labels = { app: 'late', 'istio.io/rev': 'a-1' };
  const template = { metadata: { labels }, spec: { containers: [{ name: 'a', image: 'a' }] } };
  const spec = { replicas: 0, selector: { matchLabels: labels }, template };
  apply({ apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'late', namespace: 'shop' }, spec });
  assert.match(await stale(), /^the policy's tables lack the selector of shop\/Deployment\/late;/);
  writeFileSync(path('fairway.yml'), 'admission: {unlabelled: {shop: label}}\n');
  assert.doesNotMatch(await stale(), /outdated/, 'the edit is not deployed');
  assert.match((await find('krispr-stale'))[0]?.message ?? '', /differ in admission.unlabelled/);
  const objects = await install('--config', folder, '--mode', 'policy');
  assert.match(await stale(), /shop has b-2, and should have b-2 \(also for unlabelled pods\)/);
  assert.doesNotMatch(await stale(), /no replica/);
  apply(...objects.filter((each) => isKind(each, 'Deployment')));
  assert.match(await stale(), /no replica of fairway-admission/);
});
