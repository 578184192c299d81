// Manual operations against a real API server: certificates from a Secret's volume, renewed while pods are created, and
// a take-over that fails between two configurations.
import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import type { Connection } from '../../src/adapters/kube/connect.ts';
import { issue, newAuthority } from '../../src/apps/admission/authority.ts';
import type { Certificate } from '../../src/apps/admission/server.ts';
import { type FakeInjector, injectedBy } from './fake-injector.ts';
import { applyInjectorConfigMaps, install } from './install.ts';
import { createPod, doctorFinds, fairway, kubeconfigOf, kubectl, newNamespace, revisionOf, until } from './kube.ts';
import { type Replica, setEndpoints, startReplica } from './replica.ts';
import { type ClusterSetup, setUpCluster } from './setup.ts';

const folder = mkdtempSync(join(tmpdir(), 'fairway-by-hand-'));
const path = (...names: readonly string[]): string => join(folder, ...names);
const lifetime = { nowMs: Date.now(), lifetimeMs: 86_400_000 };
const revision = 'b-2';

let setup: ClusterSetup | undefined;
let connection: Connection;
let injector: FakeInjector;
let replica: Replica;
let roots: readonly [old: Certificate, next: Certificate];
before(async () => {
  roots = [await newAuthority(lifetime), await newAuthority(lifetime)];
  writeFileSync(path('rollouts.yml'), `production: {${revision}: 100}\n`);
  writeFileSync(path('fairway.yml'), 'revisions: {b-2: {}, gone: {retired: true}}\n');
  mkdirSync(path('volume'));
  updateVolume(await leafOf(roots[0]));
  setup = await setUpCluster(revision);
  ({ connection, injector } = setup);
  applyInjectorConfigMaps(revision);
  await newNamespace('shop');
  await trust(...roots);
  const files = ['--tls-cert', path('volume', 'tls.crt'), '--tls-key', path('volume', 'tls.key')];
  replica = await startReplica('--config', folder, '--inject', revision, ...files);
  setEndpoints(replica);
  await until('a pod reaches it', async () => (await createdRevision()) === revision);
});
after(async () => {
  await setup?.tearDown();
  rmSync(folder, { recursive: true });
});

const leafOf = (root: Certificate): Promise<Certificate> =>
  issue(root, ['fairway-admission.fairway-system.svc'], lifetime);

/** Installs the webhooks with these roots in their caBundle. */
async function trust(...trusted: readonly Certificate[]): Promise<void> {
  writeFileSync(path('ca.crt'), trusted.map(({ cert }) => cert).join(''));
  const certificateFlags = ['--tls-secret', 'given', '--ca-file', path('ca.crt')];
  await install('--config', folder, '--inject', revision, ...certificateFlags);
}

let writes = 0;
/**
 * Updates the volume as the kubelet does (its AtomicWriter): writes a new folder, and replaces the symbolic link to it
 * by one rename.
 */
function updateVolume({ cert, key }: Certificate): void {
  const data = `..${++writes}`;
  mkdirSync(path('volume', data));
  writeFileSync(path('volume', data, 'tls.crt'), cert);
  writeFileSync(path('volume', data, 'tls.key'), key);
  symlinkSync(data, path('volume', '..data_tmp'));
  renameSync(path('volume', '..data_tmp'), path('volume', '..data'));
  if (writes > 1) return rmSync(path('volume', `..${writes - 1}`), { recursive: true });
  for (const name of ['tls.crt', 'tls.key']) symlinkSync(join('..data', name), path('volume', name));
}

/**
 * Creates a pod of a retired revision by dry run and returns its label. It is unchanged if the API server did not reach
 * Krispr.
 */
async function createdRevision(): Promise<string | undefined> {
  return revisionOf(
    await createPod(connection, 'shop', { generateName: 'x-', labels: { 'istio.io/rev': 'gone' } }, true),
  );
}

const loadedCount = (): number => replica.log().split('"msg":"certificate loaded"').length - 1;

/** Creates pods until the condition is true. Krispr must label every one of them. */
async function labelledUntil(what: string, holds: () => boolean): Promise<void> {
  await until(what, async () => {
    assert.deepEqual(await Promise.all([createdRevision(), createdRevision(), createdRevision()]), [
      revision,
      revision,
      revision,
    ]);
    return holds();
  });
}

test('a renewed certificate is used within seconds, and Krispr labels every pod meanwhile', async () => {
  const previousCount = loadedCount();
  updateVolume(await leafOf(roots[1]));
  await labelledUntil('the renewed certificate', () => loadedCount() > previousCount);
  // With a changed caBundle, API servers open new connections, which must trust the current certificate.
  await trust(roots[1]);
  await until('no finding about the caBundle', async () => {
    const found = await doctorFinds({ folder, namespace: 'shop' }, ['ca-bundle']);
    return found.length === 0 && (await createdRevision()) === revision;
  });
});

test('an invalid or incomplete pair is logged and not used; the next valid pair is used', async () => {
  const [one, other] = [await leafOf(roots[1]), await leafOf(roots[1])];
  const previousCount = loadedCount();
  for (const broken of [
    { cert: one.cert, key: other.key },
    { cert: one.cert, key: '' },
    { cert: 'no certificate', key: one.key },
  ]) {
    const errorCount = (): number => replica.log().split('cannot use the new certificate').length;
    const previousErrors = errorCount();
    updateVolume(broken);
    await labelledUntil('the error', () => errorCount() > previousErrors);
  }
  assert.equal(loadedCount(), previousCount);
  updateVolume(other);
  await labelledUntil('the valid pair', () => loadedCount() > previousCount);
});

const second = `istio-sidecar-injector-${revision}-second`;

/**
 * Returns a kubeconfig whose account may change only one of the two configurations, so that a take-over fails between
 * them.
 */
function limitedKubeconfig(): string {
  const name = 'half';
  kubectl(['-n', 'shop', 'create', 'serviceaccount', name]);
  const verbs = ['--verb=list,get', '--resource=mutatingwebhookconfigurations,deployments,nodes,configmaps'];
  kubectl(['create', 'clusterrole', 'half-list', ...verbs]);
  const one = [
    '--verb=patch',
    '--resource=mutatingwebhookconfigurations',
    `--resource-name=istio-sidecar-injector-${revision}`,
  ];
  kubectl(['create', 'clusterrole', 'half-patch', ...one]);
  for (const role of ['half-list', 'half-patch'])
    kubectl(['create', 'clusterrolebinding', role, `--clusterrole=${role}`, `--serviceaccount=shop:${name}`]);
  return kubeconfigOf('shop', name);
}

/** The revision of a new pod's sidecar. API servers use a changed configuration a moment later. */
async function injectedRevision(): Promise<string | undefined> {
  return injectedBy(
    await createPod(connection, 'shop', { generateName: 'y-', labels: { 'istio.io/rev': revision } }, true),
  );
}

test('after a take-over or give-back that failed halfway, pods still get a sidecar, and the next run completes it', async () => {
  injector.configure(revision, second);
  const limited = limitedKubeconfig();
  const selectors = (): string =>
    kubectl([
      'get',
      'mutatingwebhookconfigurations',
      '-l',
      'istio.io/rev',
      '-o',
      'jsonpath={.items[*].webhooks[*].objectSelector}',
    ]);
  const original = selectors();
  for (const what of ['take-over', 'give-back']) {
    const failed = await fairway('admission', what, revision, '--kubeconfig', limited);
    assert.equal(failed.status, 69, failed.stderr);
    assert.match(failed.stderr, new RegExp(`cannot change ${second}: HTTP 403`));
    assert.match(failed.stdout, /^istio-sidecar-injector-b-2: changed\n$/);
    assert.equal(await injectedRevision(), revision);
    const complete = await fairway('admission', what, revision);
    assert.equal(complete.stdout, `istio-sidecar-injector-${revision}: nothing to do\n${second}: changed\n`);
    assert.equal(await injectedRevision(), revision);
  }
  assert.equal(selectors(), original);
});

test('take-over needs --force if istiod has a fixed kind of sidecar', async () => {
  kubectl(['-n', 'istio-system', 'create', 'deployment', 'istiod', '--image=pilot', '--replicas=0']);
  kubectl(['-n', 'istio-system', 'label', 'deployment/istiod', `istio.io/rev=${revision}`]);
  kubectl(['-n', 'istio-system', 'set', 'env', 'deployment/istiod', 'ENABLE_NATIVE_SIDECARS=false']);
  const plain = await fairway('admission', 'take-over', revision);
  const forced = await fairway('admission', 'take-over', revision, '--force');
  kubectl(['-n', 'istio-system', 'delete', 'deployment/istiod']);
  assert.match(plain.stderr, /istio-system\/Deployment\/istiod never injects native sidecars/);
  assert.deepEqual([plain.status, plain.stdout, forced.status], [2, '', 0]);
  assert.match(forced.stderr, /^note: .* add --force-conflicts/);
  await fairway('admission', 'give-back', revision);
});

test("take-over fails if istiod's injector leaves out some pods", async () => {
  const name = `mutatingwebhookconfiguration/istio-sidecar-injector-${revision}`;
  const value = { key: 'spark-role', operator: 'DoesNotExist' };
  const patch = [{ op: 'add', path: '/webhooks/0/objectSelector/matchExpressions/-', value }];
  kubectl(['patch', name, '--type=json', '-p', JSON.stringify(patch)]);
  const { status, stderr } = await fairway('admission', 'take-over', revision);
  injector.configure(revision);
  assert.equal(status, 2);
  assert.match(stderr, /istiod's injector is limited \(pods with spark-role DoesNotExist\)/);
});

test('after AKS has added its exclusion to an injector that is switched off, give-back restores the saved selectors', async () => {
  const name = `mutatingwebhookconfiguration/istio-sidecar-injector-${revision}`;
  const selector = (of: string): string => kubectl(['get', name, '-o', `jsonpath={.webhooks[0].${of}Selector}`]);
  const [namespaces, pods] = [JSON.parse(selector('namespace')) as { matchExpressions: object[] }, selector('object')];
  assert.equal((await fairway('admission', 'take-over', revision)).status, 0);
  const value = [{ key: 'kubernetes.azure.com/managedby', operator: 'NotIn', values: ['aks'] }];
  const patch = [{ op: 'add', path: '/webhooks/0/namespaceSelector/matchExpressions', value }];
  kubectl(['patch', name, '--type=json', '-p', JSON.stringify(patch)]);
  assert.equal((await fairway('admission', 'give-back', revision)).status, 0);
  assert.deepEqual(JSON.parse(selector('namespace')), { matchExpressions: [...namespaces.matchExpressions, ...value] });
  assert.equal(selector('object'), pods);
  injector.configure(revision);
});

test('take-over also works after an upgrade of istiod; an injector without a replacement is a finding', async () => {
  const find = async (): Promise<readonly string[]> =>
    (await doctorFinds({ folder, namespace: 'shop' }, ['double-injection', 'taken-over-unserved'])).map(
      ({ code, path: at }) => `${code} ${at}`,
    );
  kubectl(['delete', 'mutatingwebhookconfiguration', second]);
  const take = async (): Promise<string> => (await fairway('admission', 'take-over', revision)).stdout;
  assert.match(await take(), /: changed/);
  assert.deepEqual(await find(), []);
  injector.configure(revision);
  assert.match((await find()).join(), /double-injection/);
  assert.match(await take(), /: changed/);
  assert.deepEqual(await find(), []);
  kubectl(['delete', 'mutatingwebhookconfiguration', `istio-fairway-inject-${revision}`]);
  assert.deepEqual(await find(), [`taken-over-unserved istio-sidecar-injector-${revision}`]);
  assert.match((await fairway('admission', 'give-back', revision)).stdout, /: changed/);
  assert.deepEqual(await find(), []);
});

test("take-over fails if Fairway's injector does not answer", async () => {
  await trust(roots[1]);
  setEndpoints();
  await until('the error', async () => {
    const { status, stderr } = await fairway('admission', 'take-over', revision);
    if (status === 0) await fairway('admission', 'give-back', revision);
    return status === 69 && /istio-fairway-inject-b-2 does not respond/.test(stderr);
  });
  setEndpoints(replica);
  await until('a pod reaches it', async () => (await createdRevision()) === revision);
});

test("take-over fails if Fairway's injector does not select all pods of istiod's default revision", async () => {
  const row = { matchExpressions: [{ key: 'istio-injection', operator: 'In', values: ['enabled'] }] };
  await trust(roots[1]);
  const name = `istio-sidecar-injector-${revision}`;
  const live = JSON.parse(kubectl(['get', 'mutatingwebhookconfiguration', name, '-o', 'json'])) as {
    webhooks: object[];
  };
  const webhook = {
    ...live.webhooks[0],
    name: 'namespace.sidecar-injector.istio.io',
    namespaceSelector: row,
    objectSelector: {},
  };
  const patch = JSON.stringify([{ op: 'add', path: '/webhooks/-', value: webhook }]);
  kubectl(['patch', 'mutatingwebhookconfiguration', name, '--type=json', '-p', patch]);
  const result = await fairway('admission', 'take-over', revision);
  assert.equal(result.status, 2);
  assert.match(result.stderr, /a pod with .*istio-injection=enabled/);
});
