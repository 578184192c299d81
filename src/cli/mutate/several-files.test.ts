// Warnings that depend on more than one file.
import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { after, test } from 'node:test';
import { capture } from '../testing/capture.ts';

type Files = Readonly<Record<string, string | object>>;

const top = mkdtempSync(join(tmpdir(), 'fairway-several-'));
after(() => rmSync(top, { recursive: true }));

const rules = {
  'rollouts.yml': 'production: {b: 100}\nstaging: {c: 100}\n',
  'fairway.yml': { revisions: { a: { retired: true }, b: {}, c: {} }, exclude: ['db'] },
};

async function messages(command: string, files: Files): Promise<string> {
  const cwd = mkdtempSync(join(top, 'run-'));
  for (const [name, content] of Object.entries({ ...rules, ...files })) {
    mkdirSync(dirname(join(cwd, name)), { recursive: true });
    writeFileSync(join(cwd, name), typeof content === 'string' ? content : JSON.stringify(content));
  }
  const { stdout, stderr } = await capture(command.split(' '), { cwd });
  return stdout + stderr;
}

const workload = (name: string, namespace: string, labels = {}) => ({
  apiVersion: 'apps/v1',
  kind: 'StatefulSet',
  metadata: { name, namespace },
  spec: { template: { metadata: { labels }, spec: {} } },
});
const namespace = (name: string, labels = {}) => ({ apiVersion: 'v1', kind: 'Namespace', metadata: { name, labels } });
const patched = (target: object, more = {}): Files => ({
  'k/shop.yaml': workload('any', 'shop'),
  'k/staging.yaml': workload('any', 'staging'),
  'k/patch.yaml': workload('any', 'default'),
  'k/kustomization.yaml': { resources: ['../base'], ...more, patches: [{ path: 'patch.yaml', target }] },
});
const [retired, off, ambient] = [
  { 'istio.io/rev': 'a' },
  { 'istio-injection': 'disabled' },
  { 'istio.io/dataplane-mode': 'ambient' },
];
const twice = (name: string, a: object, b = {}): Files => ({
  'k/a.yaml': namespace(name, a),
  'k/b.yaml': namespace(name, b),
});
const gateway = {
  apiVersion: 'gateway.networking.k8s.io/v1',
  kind: 'Gateway',
  metadata: { name: 'g', namespace: 'db', labels: retired },
  spec: { gatewayClassName: 'istio' },
};

const ofStaging = (more: object): Files => ({
  ...patched({}),
  'k/kustomization.yaml': { resources: ['staging.yaml'], ...more },
});
const transformed = (transformer: object): Files => ({
  ...ofStaging({ transformers: ['t/t.yaml'] }),
  'k/t/t.yaml': { apiVersion: 'builtin', ...transformer },
});
const toShop = { kind: 'NamespaceTransformer', metadata: { namespace: 'shop' } };
const flux = (path: string, targetNamespace: string): Files => ({
  'k/app/shop.yaml': workload('any', 'shop'),
  'k/eu/app.yaml': {
    apiVersion: 'kustomize.toolkit.fluxcd.io/v1',
    kind: 'Kustomization',
    spec: { path, targetNamespace },
  },
});

const rows: readonly (readonly [what: string, files: Files, warning?: RegExp])[] = [
  ['a patch for all namespaces', patched({ kind: 'StatefulSet' }), /its patch patch.yaml gives the same/],
  ['a patch for a pattern of namespaces', patched({ namespace: 's.*' }), /rendered-label/],
  ['a patch for another revision', patched({ name: 'any', namespace: 'staging' }), /rendered-label/],
  ['a patch for an excluded namespace', patched({}, { namespace: 'db' }), /rendered-label/],
  ['a patch for the same revision', patched({ namespace: 'shop' })],
  ['a patch in a kustomization with the same revision', patched({}, { namespace: 'shop' })],
  ['a patch for its own workload', patched({ name: 'any' })],
  [
    'a patch for its name in another namespace',
    patched({ name: 'any' }, { resources: ['staging.yaml'] }),
    /rendered-label/,
  ],
  ['a patch whose targets all have its revision', patched({}, { resources: ['shop.yaml'] })],
  ['a patch of a Component', patched({}, { kind: 'Component', resources: ['shop.yaml'] }), /rendered-label/],
  ['a PatchTransformer', transformed({ kind: 'PatchTransformer', path: 'patch.yaml', target: {} }), /its patch/],
  ['a NamespaceTransformer', transformed(toShop), /rendered-namespace/],
  [
    'a folder of transformers',
    {
      ...transformed(toShop),
      ...ofStaging({ transformers: ['t'] }),
      'k/t/kustomization.yaml': { resources: ['t.yaml'] },
    },
    /rendered-namespace/,
  ],
  [
    'an inline transformer',
    ofStaging({ transformers: [JSON.stringify({ apiVersion: 'builtin', ...toShop })] }),
    /rendered-namespace/,
  ],
  [
    'the namespace of a Component',
    { ...ofStaging({ components: ['c'] }), 'k/c/kustomization.yaml': { kind: 'Component', namespace: 'shop' } },
    /rendered-namespace/,
  ],
  [
    'the transformer of a nested Component',
    {
      ...transformed(toShop),
      ...ofStaging({ components: ['c'] }),
      'k/c/kustomization.yaml': { kind: 'Component', components: ['.', '../t'] },
      'k/t/kustomization.yaml': { kind: 'Component', transformers: ['t.yaml'] },
    },
    /rendered-namespace/,
  ],
  ['a NamespaceTransformer that keeps namespaces', transformed({ ...toShop, unsetOnly: true })],
  ['a targetNamespace with another revision', flux('./k/app', 'staging'), /c is right for staging/],
  ['a targetNamespace with the same revision', flux('./k/app', 'web')],
  [
    'a targetNamespace of other files',
    { ...flux('./k/app', 'staging'), 'k/app/kustomization.yaml': { resources: [] } },
  ],
  ['a targetNamespace of a whole repository', flux('./', 'staging')],
  ['injection that is off in one file', twice('shop', off), /those in k\/b.yaml do not/],
  ['the ambient mode in one file', twice('shop', {}, ambient), /those in k\/a.yaml do not/],
  ['injection that is off in both files', twice('shop', off, off)],
  ['different labels of an excluded namespace', twice('db', off)],
  ['a retired label of a Namespace', { 'k/a.yaml': namespace('db', retired) }, /retired revision a/],
  ['a retired label without effect', { 'k/a.yaml': namespace('db', { ...retired, ...off }) }],
  ['a retired label of an excluded Gateway', { 'k/a.yaml': gateway }, /retired revision a/],
  [
    'a retired label of an ambient workload',
    { 'k/a.yaml': workload('w', 'db', { ...retired, ...ambient }) },
    /a is retired/,
  ],
  [
    'a transformer',
    { 'k/a.yaml': { apiVersion: 'builtin', kind: 'LabelTransformer', labels: retired } },
    /rendered-label/,
  ],
];

for (const [what, files, warning] of rows)
  test(`${what} ${warning === undefined ? 'is not' : 'is'} reported`, async () =>
    assert.match(await messages('mutate --check k', files), warning ?? /^(?!.*warning).* workloads would change/s));

test('with --revision, a patch is reported only if a target is excluded', async () => {
  const [command, files] = ['mutate --check --revision b k', patched({}, { resources: ['db.yaml'] })];
  assert.match(await messages(command, { ...files, 'k/db.yaml': workload('any', 'db') }), /its patch/);
  assert.doesNotMatch(await messages(command, files), /warning/);
});

test('a fairway.yml above the rollouts file is reported', async () => {
  const files = { 'x/y/eu.yml': 'production: {a: 100}\n' };
  for (const command of ['validate --rollouts x/y/eu.yml', 'plan --from none --to ./x/y/eu.yml'])
    assert.match(await messages(command, files), /fairway\.yml.*this file is not read/);
  assert.doesNotMatch(await messages('validate --rollouts x/y/eu.yml --fleet fairway.yml', files), /is not read/);
});

test('--check fails without input', async () => assert.match(await messages('mutate --check', {}), /input is empty/));

test('plan reports the retired proxy of a pod whose template has moved', async () => {
  const ownerReferences = [{ apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'w', controller: true }];
  const annotations = { 'sidecar.istio.io/status': '{"revision":"a"}' };
  const files = {
    'k/set.yaml': workload('w', 'shop', { 'istio.io/rev': 'b' }),
    'k/pod.yaml': {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name: 'w-0', namespace: 'shop', ownerReferences, annotations },
      spec: {},
    },
  };
  assert.match(await messages('plan --from rollouts.yml --manifests k', files), /still have it: shop\/StatefulSet\/w/);
});

test('a guard that is longer than drainDuration is reported, and the injector sets that duration', async () => {
  const pod = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'a' },
    spec: { containers: [{ name: 'a', image: 'a' }] },
  };
  const files = (more = {}): Files => ({
    'pod.json': pod,
    'fairway.yml': {
      mutators: { 'shutdown-guard': { seconds: 60 } },
      lifecycle: { terminationDrainDuration: '70s', ...more },
    },
  });
  const raised = files({ drainDuration: '60s' });
  for (const command of ['validate', 'mutate -n shop pod.json']) {
    assert.match(await messages(command, files()), /refuses new connections after 45 s/);
    assert.doesNotMatch(await messages(command, raised), /warning/);
  }
  assert.match(await messages('inject --revision b --proxy-image p pod.json', raised), /"drainDuration\W+60s/);
});

test('a PeerAuthentication of one revision that disables mTLS also applies to clients in other namespaces', async () => {
  const metadata = { name: 'p', namespace: 'db', labels: retired };
  const check = (spec: object) =>
    messages('mutate --check k', {
      'k/client.yaml': workload('w', 'shop', retired),
      'k/p.yaml': { apiVersion: 'security.istio.io/v1', kind: 'PeerAuthentication', metadata, spec },
    });
  assert.match(await check({ mtls: { mode: 'DISABLE' } }), /config-loses-pods/);
  assert.match(await check({ portLevelMtls: { 80: { mode: 'DISABLE' } } }), /config-loses-pods/);
  assert.doesNotMatch(await check({ mtls: { mode: 'STRICT' } }), /config-loses-pods/);
});

test('a Job whose init container writes files for the proxy is reported', async () => {
  const volumeMounts = [{ name: 'filters' }];
  const spec = {
    restartPolicy: 'Never',
    initContainers: [{ name: 'copy', volumeMounts }],
    containers: [{ name: 'istio-proxy', volumeMounts }],
  };
  const job = { apiVersion: 'batch/v1', kind: 'Job', metadata: { name: 'j' }, spec: { template: { spec } } };
  assert.match(await messages('mutate -n shop j.json', { 'j.json': job }), /can write files for the proxy/);
});
