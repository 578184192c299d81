import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { after, test } from 'node:test';
import { readClusterStates } from '../status/read-clusters.ts';
import { capture } from '../testing/capture.ts';
import { automaticInjector, deployment, injectors, listText, namespace, pod } from '../testing/mesh-objects.ts';
import { readCaServices } from './ca-services.ts';
import { readGatewayObjects } from './gateway-objects.ts';
import { markRetired } from './mark-retired.ts';
import { reportUses } from './run.ts';

const folder = mkdtempSync(join(tmpdir(), 'fairway-revision-'));
after(() => rmSync(folder, { recursive: true }));
writeFileSync(join(folder, 'rollouts.yml'), 'production: {1-26-0: 100}\n');

const check = (revision: string, ...objects: readonly object[]) =>
  capture(['revision', 'check', revision, '--manifests', '-'], { cwd: folder, stdin: listText(...objects) });

test('revision check names everything that uses a revision, with the way out', async () => {
  const moved = pod('shop/moved', 'Job/moved', '1-25-2') as { metadata: { annotations: Record<string, string> } };
  moved.metadata.annotations['fairway.dev/moved-proxy'] = '{"revision":"1-26-0"}';
  const { code, stdout, stderr } = await check(
    '1-25-2',
    ...injectors,
    namespace('shop'),
    namespace('cart', { 'istio-injection': 'enabled' }),
    deployment('shop/web', { 'istio.io/rev': '1-25-2' }),
    deployment('cart/cart'),
    pod('shop/db-0', 'StatefulSet/db', '1-25-2'),
    moved,
  );
  assert.equal(code, 1, stderr);
  assert.equal(
    stdout,
    `USED BY               HOW                                              WHAT TO DO
revision tag default  stands for it                                    istioctl tag set default --revision REVISION --overwrite
namespace cart        istio-injection=enabled                          \`fairway adopt\` shows the next safe step
shop/Deployment/web   new pods request it                              deploy it with \`fairway mutate\`
cart/Deployment/cart  new pods get it from a namespace label or a tag  \`fairway adopt\` shows the next safe step
shop/StatefulSet/db   1 running pod                                    fairway move -n shop, or replace the pods; moved pods may still get certificates from it
shop/Job/moved        1 moved pod with certificates from it            deploy it with \`fairway mutate\`, because new pods still request this revision
`,
  );
  const share = await check('1-26-0', ...injectors, namespace('shop'), pod('shop/a', 'Job/a', '1-25-2'));
  assert.match(share.stdout, /^rollouts\.yml: production +gives it 100 % +give its share to another revision$/m);
});

test('revision check: the default tag keeps injecting namespaces without labels', async () => {
  const others = [automaticInjector, namespace('shop'), pod('shop/a', 'Job/a', '1-25-2')];
  const command = /istioctl tag set default --revision REVISION --overwrite --auto-inject-namespaces$/m;
  assert.match((await check('1-25-2', ...injectors, ...others)).stdout, command);
  assert.match((await check('1-25-2', ...others)).stdout, command);
});

test('revision check: nothing uses the revision', async () => {
  const [injector = {}] = injectors;
  const others = [namespace('shop'), pod('shop/web-0', 'StatefulSet/web', '1-26-0')];
  const { code, stdout } = await check('1-25-2', injector, ...others);
  assert.deepEqual(
    [code, stdout],
    [0, 'None of these objects uses 1-25-2: it can be removed if they are the whole cluster.\n'],
  );
  const unknown = await check('1-24-0', injector, ...others);
  assert.deepEqual([unknown.code, /no cluster has a revision 1-24-0/.test(unknown.stderr)], [2, true]);
});

for (const [key, value, code] of [
  ['proxy.istio.io/config', 'discoveryAddress: istiod-1-25-2.istio-system.svc:15012', 1],
  ['proxy.istio.io/config', '{"proxyMetadata": {"CA_ADDR": "istiod-1-25-2.istio-system.svc:15012"}}', 1],
  ['proxy.istio.io/config', 'discoveryAddress: >-\n  istiod-1-25-2.istio-system.svc:15012', 1],
  ['proxy.istio.io/config', 'discoveryAddress: # until March\n  &old istiod-1-25-2.istio-system.svc:15012', 1],
  ['sidecar.istio.io/discoveryAddress', 'istiod-1-25-2.istio-system.svc:15012', 1],
  ['proxy.istio.io/config', 'discoveryAddress: istiod-1-25-20.istio-system.svc:15012', 0],
] as const)
  test(`revision check exits with ${code} for a pod or a template with ${key}: ${value}`, async () => {
    for (const object of [pod('shop/db-0', 'StatefulSet/db', '1-26-0'), deployment('shop/web')]) {
      const { metadata, spec } = object as Record<'metadata' | 'spec', Record<string, Record<string, object>>>;
      const own = spec['template']?.['metadata'] ?? metadata;
      Object.assign(own, { annotations: { ...(own as typeof metadata)['annotations'], [key]: value } });
      const result = await check(
        '1-25-2',
        injectors[0] ?? {},
        namespace('shop'),
        pod('shop/a', 'Job/a', '1-26-0'),
        object,
      );
      assert.deepEqual([result.code, result.stdout.includes('its pods names istiod-1-25-2')], [code, code === 1]);
    }
  });

test('revision check does not take a revision tag for an unused revision', async () => {
  const tag = JSON.parse(JSON.stringify(injectors[0]).replaceAll('["1-25-2"]', '["prod"]'));
  tag.metadata = { name: 'istio-revision-tag-prod', labels: { 'istio.io/rev': '1-25-2', 'istio.io/tag': 'prod' } };
  const others = [namespace('shop', { 'istio.io/rev': 'prod' }), pod('shop/web-0', 'StatefulSet/web', '1-25-2')];
  const { code, stderr } = await check('prod', ...injectors, tag, ...others);
  assert.deepEqual([code, /prod is a revision tag for 1-25-2/.test(stderr)], [2, true]);
});

test('revision check: the revision default is known while its injector is switched off', async () => {
  const never = { matchLabels: { 'istio.io/deactivated': 'never-match' } };
  const clientConfig = { service: { name: 'istiod', namespace: 'istio-system' } };
  const off = {
    apiVersion: 'admissionregistration.k8s.io/v1',
    kind: 'MutatingWebhookConfiguration',
    metadata: { name: 'istio-sidecar-injector', labels: { 'istio.io/rev': 'default' } },
    webhooks: [
      { name: 'rev.sidecar-injector.istio.io', clientConfig, namespaceSelector: never, objectSelector: never },
    ],
  };
  const others = [namespace('shop'), pod('shop/web-0', 'StatefulSet/web', '1-25-2')];
  const { code, stderr } = await check('default', ...injectors, off, ...others);
  assert.equal(code, 0, stderr);
});

test('revision check: a namespace without workloads uses the revision of its label', async () => {
  const [injector = {}] = injectors;
  const label = { 'istio.io/rev': '1-25-2' };
  const { code, stdout } = await check('1-25-2', injector, namespace('ci', label), pod('shop/a', 'Job/a', '1-26-0'));
  assert.equal(code, 1);
  assert.match(stdout, /^namespace ci +istio\.io\/rev=1-25-2 +`fairway adopt` shows the next safe step$/m);
});

const ambient = { 'istio.io/dataplane-mode': 'ambient' };
for (const [what, ofNamespace, ofTemplate, isUsed] of [
  ['in an ambient namespace', ambient, {}, true],
  ['with the ambient mode', {}, ambient, true],
  ['with the ambient mode and without injection', {}, { ...ambient, 'sidecar.istio.io/inject': 'false' }, false],
] as const)
  test(`revision check: a template ${what} ${isUsed ? 'uses' : 'does not use'} the revision of its label`, async () => {
    const workload = deployment('shop/web', { 'istio.io/rev': '1-25-2', ...ofTemplate });
    const { stdout } = await check(
      '1-25-2',
      injectors[0] ?? {},
      namespace('shop', ofNamespace),
      workload,
      pod('shop/a', 'Job/a', '1-26-0'),
    );
    assert.match(stdout, isUsed ? /web +new pods request it +change or remove the label/ : /can be removed/);
  });

test('revision check: ztunnel and gateways use a revision, although nothing injects their proxies', async () => {
  const [injector = {}] = injectors;
  const uninjected = (place: string, owner: string, labels: object = {}) => {
    const { metadata, ...rest } = pod(place, owner, '1-25-2') as { metadata: object };
    const annotations = { 'istio.io/rev': '1-25-2' };
    return {
      ...rest,
      metadata: { ...metadata, labels: { 'sidecar.istio.io/inject': 'false', ...labels }, annotations },
    };
  };
  const ztunnel = deployment('istio-system/ztunnel', { 'sidecar.istio.io/inject': 'false' });
  const { code, stdout } = await check(
    '1-25-2',
    injector,
    namespace('shop'),
    { ...ztunnel, kind: 'DaemonSet' },
    uninjected('istio-system/ztunnel-0', 'DaemonSet/ztunnel'),
    uninjected('shop/web-istio-0', 'ReplicaSet/web-istio-1', { 'gateway.networking.k8s.io/gateway-name': 'web' }),
  );
  assert.equal(code, 1);
  assert.match(stdout, /^istio-system\/DaemonSet\/ztunnel +1 running pod +install it again with another revision/m);
  assert.match(stdout, /^shop\/Gateway\/web +1 running pod +change the label of the Gateway/m);
});

test('revision check lists a Gateway, but not the Deployment that istiod has created for it; status names its routes', async () => {
  const labels = { 'gateway.istio.io/managed': 'istio', 'gateway.networking.k8s.io/gateway-name': 'web' };
  const metadata = {
    labels: { ...labels, 'sidecar.istio.io/inject': 'false' },
    annotations: { 'istio.io/rev': '1-25-2' },
  };
  const route = { namespace: 'shop', name: 'r', labels: { 'istio.io/rev': '1-25-2' } };
  const objects = [
    { apiVersion: 'gateway.networking.k8s.io/v1', kind: 'HTTPRoute', metadata: route },
    ...injectors,
    namespace('shop'),
    {
      ...deployment('shop/web-istio'),
      metadata: { namespace: 'shop', name: 'web-istio', labels, ownerReferences: [{ kind: 'Gateway', name: 'web' }] },
      spec: { template: { metadata } },
    },
    { apiVersion: 'v1', kind: 'Pod', metadata: { namespace: 'shop', name: 'web-istio-0', ...metadata } },
  ];
  const status = await capture(['status', '--manifests', '-'], { cwd: folder, stdin: listText(...objects) });
  assert.match(status.stderr, /shop\/HTTPRoute\/r depends on the revision.*shop\/Gateway\/web/);
  const { stdout } = await check('1-25-2', ...objects);
  assert.match(stdout, /^shop\/Gateway\/web +.*change the label of the Gateway/m);
  assert.doesNotMatch(stdout, /web-istio|Helm/);
});

test('revision check: objects without pods or namespaces prove nothing', async () => {
  const [injector = {}] = injectors;
  for (const [missing, other] of [
    ['Pod', namespace('shop')],
    ['Namespace', pod('shop/a', 'Job/a', '1-26-0')],
  ] as const) {
    const { code, stdout, stderr } = await check('1-25-2', injector, other);
    assert.deepEqual([code, stdout], [2, '']);
    assert.match(stderr, new RegExp(`the objects contain no ${missing}, so .*\\n {2}hint: .*kubectl get namespaces`));
  }
});

test("revision check: the validator of Istio's base chart needs its revision", async () => {
  const [injector = {}] = injectors;
  const validator = (name: string): object => ({
    apiVersion: 'admissionregistration.k8s.io/v1',
    kind: 'ValidatingWebhookConfiguration',
    metadata: { name },
    webhooks: [
      {
        name: 'validation.istio.io',
        clientConfig: { service: { name: 'istiod-1-25-2', namespace: 'istio-system' } },
        rules: [{ apiGroups: ['networking.istio.io'], resources: ['*'] }],
      },
    ],
  });
  const others = [injector, namespace('shop'), pod('shop/a', 'Job/a', '1-26-0')];
  const { code, stdout } = await check('1-25-2', ...others, validator('istiod-default-validator'));
  assert.equal(code, 1);
  assert.match(stdout, /^istiod-default-validator +validates Istio's resources; .*set defaultRevision/m);
  assert.equal((await check('1-25-2', ...others, validator('istio-validator-1-25-2-istio-system'))).code, 0);
});

test('revision check: a pod that was moved from the revision without a name still uses it', async () => {
  const moved = pod('shop/moved', 'Job/moved', '') as { metadata: { annotations: Record<string, string> } };
  moved.metadata.annotations['fairway.dev/moved-proxy'] = '{"revision":"1-25-2"}';
  const { stdout, stderr } = await check('default', ...injectors, namespace('shop'), moved);
  assert.match(stdout, /^shop\/Job\/moved +1 moved pod with certificates from it/m, stderr);
});

test('revision check: a moved pod with a separate CA does not use its first revision', async () => {
  const moved = pod('shop/moved', 'Job/moved', '1-26-0') as { metadata: { annotations: Record<string, string> } };
  moved.metadata.annotations['sidecar.istio.io/status'] = '{"revision":"1-25-2"}';
  moved.metadata.annotations['fairway.dev/moved-proxy'] = '{"revision":"1-26-0","from":{"separateCa":"ca/csr"}}';
  const { code, stdout } = await check('1-25-2', injectors[0] ?? {}, namespace('shop'), moved);
  assert.equal(code, 0, stdout);
});

const unused = [injectors[0] ?? {}, namespace('shop'), pod('shop/a', 'Job/a', '1-26-0')];
const hold = (revision: string, until: string): object => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name: 'fairway-hold', namespace: 'shop' },
  data: { revision, until },
});

test('revision check: a hold uses its revision until it expires', async () => {
  assert.match(
    (await check('1-25-2', ...unused, hold('1-25-2', '1970-01-02'))).stdout,
    /^hold of shop +until 1970-01-02/m,
  );
  for (const other of [hold('1-25-2', '1969-12-31'), hold('1-26-0', '1970-01-02')])
    assert.equal((await check('1-25-2', ...unused, other)).code, 0);
});

for (const kind of ['MutatingWebhookConfiguration', 'ValidatingWebhookConfiguration'])
  test(`revision check: a foreign ${kind} needs istiod, also after its injector is gone`, async () => {
    const webhooks = [{ name: 'a', clientConfig: { service: { name: 'istiod-1-24-0', namespace: 'istio-system' } } }];
    const foreign = { apiVersion: 'admissionregistration.k8s.io/v1', kind, metadata: { name: 'copy' }, webhooks };
    assert.match((await check('1-24-0', ...unused, foreign)).stdout, /^copy +a webhook calls its istiod/m);
    assert.equal((await check('1-25-2', ...unused, foreign)).code, 0);
  });

for (const [tagRelease, valuesIn, code] of [
  ['istiod-1-25-2', 'shop', 1],
  ['istiod-1-26-0', 'istio-system', 1],
  ['istiod-1-26-0', 'shop', 0],
  [undefined, 'shop', 0],
] as const)
  test(`revision check exits with ${code} if a moved tag has the Helm release ${tagRelease}, with old values in ${valuesIn}`, async () => {
    const installed = (name: string, labels: object, release: string | undefined): object => {
      const annotations = { 'meta.helm.sh/release-name': release, 'meta.helm.sh/release-namespace': 'istio-system' };
      return { ...injectors[0], metadata: { name, labels, annotations } };
    };
    const result = await check(
      '1-25-2',
      ...unused.slice(1),
      {
        apiVersion: 'v1',
        kind: 'ConfigMap',
        metadata: {
          name: 'values-1-25-2',
          namespace: valuesIn,
          labels: { 'istio.io/rev': '1-25-2' },
          annotations: { 'meta.helm.sh/release-name': 'istiod-1-25-2' },
        },
        data: { 'merged-values': '{"revisionTags":["a"]}' },
      },
      installed('istio-sidecar-injector-1-25-2', { 'istio.io/rev': '1-25-2' }, 'istiod-1-25-2'),
      { ...installed('istio-sidecar-injector-1-26-0', { 'istio.io/rev': '1-26-0' }, 'istiod-1-26-0'), webhooks: [] },
      {
        ...installed('istio-revision-tag-a', { 'istio.io/rev': '1-26-0', 'istio.io/tag': 'a' }, tagRelease),
        webhooks: [],
      },
    );
    assert.equal(result.code, code, result.stdout + result.stderr);
    assert.equal(/^revision tag a +`helm uninstall istiod-1-25-2` deletes it/m.test(result.stdout), code === 1);
  });

function retiring() {
  const cwd = mkdtempSync(join(folder, 'retire-'));
  writeFileSync(join(cwd, 'rollouts.yml'), 'production: {1-26-0: 100}\n');
  const retire = (...more: readonly object[]) =>
    capture(['revision', 'retire', '1-25-2', '--manifests', '-'], { cwd, stdin: listText(...unused, ...more) });
  return { cwd, retire, file: join(cwd, 'fairway.yml') };
}

test('revision retire writes a valid fairway.yml only when nothing uses the revision', async () => {
  const { cwd, retire, file } = retiring();
  assert.deepEqual([(await retire(hold('1-25-2', '1970-01-02'))).code, existsSync(file)], [1, false]);
  const { stdout, stderr } = await retire();
  assert.match(
    stdout,
    /1\. Merge.*revision check 1-25-2\n.*istioctl uninstall --revision 1-25-2\n.*doctor\n$/s,
    stderr,
  );
  assert.equal((await retire()).stdout, stdout);
  assert.equal(readFileSync(file, 'utf8'), 'revisions:\n  1-25-2:\n    retired: true\n  1-26-0: {}\n');
  assert.equal((await capture(['validate'], { cwd })).code, 0);
  const held = await capture(['hold', '--revision', '1-25-2', '--because', 'x'], { cwd });
  assert.match(held.stderr, /marks the revision 1-25-2 as retired/);
});

test('revision retire writes no fairway.yml beside a fairway.yaml', async () => {
  const { cwd, retire, file } = retiring();
  writeFileSync(join(cwd, 'fairway.yaml'), 'exclude: [a]\n');
  assert.deepEqual([(await retire()).code, existsSync(file)], [2, false]);
});

test('an invalid fairway.yml does not stop a hold', async () => {
  const { cwd, file } = retiring();
  writeFileSync(file, '<<<<<<< HEAD\n');
  const env = { KUBECONFIG: join(cwd, 'missing') };
  const { stderr } = await capture(['hold', '--revision', '1-25-2', '--because', 'x'], { cwd, env });
  assert.match(stderr, /^warning: fairway.yml is invalid.*\nerror: .*kubeconfig/);
});

test('revision retire needs all clusters of fairway.yml', async () => {
  const { retire, file } = retiring();
  writeFileSync(file, 'clusters: {eu: {}, us: {}}\n');
  assert.match((await retire()).stderr, /error: fairway.yml lists eu.*us, which the command did not read/);
  writeFileSync(file, 'clusters: {eu: {}, us: {}}\nrevisions: {1-25-2: {retired: true}, 1-26-0: {}}\n');
  assert.match((await retire()).stderr, /warning: fairway.yml lists eu.*us, which the command did not read/);
});

test('revision check: without the right to read holds or Services, nothing is proved', async () => {
  const [stdin, stdout] = [new PassThrough().end(listText(...unused)), new PassThrough()];
  const io = { stdin, stdout, stderr: stdout, env: {}, cwd: folder, nowMs: () => 0, exitCode: 0 };
  const states = await readClusterStates({ config: '.', manifests: ['-'] }, io);
  const clusters = states.clusters.map(({ name, inventory, rollouts, fleet }) => ({
    name,
    inventory,
    rollouts,
    fleet,
  }));
  await assert.rejects(
    reportUses('1-25-2', { ...states, clusters }, { output: 'table', config: '.' }, io),
    /whether a hold names 1-25-2/,
  );
  const send = ({ path }: { path: string }) =>
    Promise.resolve({ status: path.includes('/services') ? 403 : 200, body: { items: [] } });
  const gatewayObjects = await readGatewayObjects({ send });
  const withoutServices = states.clusters.map((each) => ({ ...each, gatewayObjects }));
  await assert.rejects(
    reportUses('1-25-2', { ...states, clusters: withoutServices }, { output: 'table', config: '.' }, io),
    /whether `istioctl uninstall` deletes objects of gateways/,
  );
  const caServices = await readCaServices({ send: () => Promise.resolve({ status: 403, body: {} }) });
  const withoutValues = states.clusters.map((each) => ({ ...each, gatewayObjects: [], caServices }));
  await assert.rejects(
    reportUses('1-25-2', { ...states, clusters: withoutValues }, { output: 'table', config: '.' }, io),
    /whether another revision gets its certificates from 1-25-2/,
  );
});

test('revision check warns of objects that are only a part of a cluster', async () => {
  const { stderr } = await check('1-25-2', ...unused);
  assert.match(stderr, /no Deployment, no ValidatingWebhookConfiguration, pods of only one namespace/);
  assert.match(stderr, /kubectl get \S*validatingwebhookconfigurations/);
  assert.match(stderr, /no ConfigMap of an injector/);
  const validator = { ...injectors[0], kind: 'ValidatingWebhookConfiguration' };
  const metadata = {
    name: 'istio-sidecar-injector-1-26-0',
    namespace: 'istio-system',
    labels: { 'istio.io/rev': '1-26-0' },
  };
  const values = { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { values: '{}' } };
  const rest = [validator, values, deployment('shop/web'), pod('cart/a', 'Job/a', '1-26-0')];
  assert.equal((await check('1-25-2', ...unused, ...rest)).stderr, '');
});

test('revision check reads typed lists, whose items have no kind', async () => {
  const item = { ...deployment('shop/web', { 'istio.io/rev': '1-25-2' }), apiVersion: undefined, kind: undefined };
  const { stdout } = await check('1-25-2', ...unused, { apiVersion: 'apps/v1', kind: 'DeploymentList', items: [item] });
  assert.match(stdout, /^shop\/Deployment\/web +new pods request it/m);
});

test('revision check reads a field without a value as absent', async () => {
  const empty = { ...deployment('shop/web'), spec: { template: { metadata: { labels: null, annotations: null } } } };
  assert.equal((await check('1-25-2', ...unused, empty)).code, 0);
});

test('revision check counts a gateway with its own proxy, which opts out of injection by annotation', async () => {
  const annotations = { 'istio.io/rev': '1-25-2', 'sidecar.istio.io/inject': 'false' };
  const gateway = { apiVersion: 'v1', kind: 'Pod', metadata: { namespace: 'shop', name: 'edge', annotations } };
  assert.match((await check('1-25-2', ...unused, gateway)).stdout, /shop\/Pod\/edge +1 running pod/);
});

for (const [apiVersion, kind] of [
  ['argoproj.io/v1alpha1', 'Rollout'],
  ['apps.openshift.io/v1', 'DeploymentConfig'],
])
  test(`revision check reads a ${kind} among the objects`, async () => {
    const workload = { ...deployment('shop/web', { 'istio.io/rev': '1-25-2' }), apiVersion, kind };
    assert.match((await check('1-25-2', ...unused, workload)).stdout, /^shop\/\w+\/web +new pods request it/m);
  });

test('revision check does not suggest a deploy for a Job', async () => {
  const job = { ...deployment('shop/report', { 'istio.io/rev': '1-25-2' }), apiVersion: 'batch/v1', kind: 'Job' };
  assert.match((await check('1-25-2', ...unused, job)).stdout, /Job\/report +new pods request it +let it finish/);
});

test('revision check suggests adopt for an ambient namespace with sidecars', async () => {
  const mist = namespace('mist', { 'istio.io/dataplane-mode': 'ambient', 'istio-injection': 'enabled' });
  const { stdout } = await check('1-25-2', ...injectors, ...unused, mist, deployment('mist/web'));
  assert.match(stdout, /^namespace mist .* next safe step/m);
});

test("revision check finds the default revision of Fairway's injector", async () => {
  const [injector, tag] = injectors as readonly [object, { readonly webhooks: readonly object[] }];
  const metadata = { name: 'istio-fairway-inject-1-25-2', labels: { 'fairway.dev/revision': '1-25-2' } };
  const own = { ...tag, metadata, webhooks: [{ ...tag.webhooks[0], name: 'namespace.inject.fairway.dev' }] };
  const others = [namespace('cart', { 'istio-injection': 'enabled' }), pod('shop/a', 'Job/a', '1-26-0')];
  const { code, stdout } = await check('1-25-2', injector, own, ...others);
  assert.deepEqual([code, /^Fairway's injector +gives it to pods/m.test(stdout)], [1, true]);
});

test("revision check finds Fairway's injector, which would outlast the control plane", async () => {
  const [injector] = injectors as readonly [object];
  const metadata = { name: 'istio-fairway-inject-1-25-2', labels: { 'fairway.dev/revision': '1-25-2' } };
  const { code, stdout } = await check('1-25-2', ...unused, { ...injector, metadata });
  assert.deepEqual(
    [code, /^Fairway's injector +injects it +run `fairway admission give-back/m.test(stdout)],
    [1, true],
  );
});

test('revision check: outdated tables of the policy use a revision while the policy is bound', async () => {
  const metadata = { name: 'fairway-1-krispr' };
  const binding = { apiVersion: 'admissionregistration.k8s.io/v1', kind: 'MutatingAdmissionPolicyBinding', metadata };
  const table = {
    apiVersion: 'fairway.dev/v1alpha1',
    kind: 'RevisionTable',
    metadata,
    spec: { revisions: { shop: '1-25-2' } },
  };
  const objects = [injectors[0] ?? {}, namespace('shop'), pod('shop/web-0', 'StatefulSet/web', '1-26-0'), table];
  assert.match((await check('1-25-2', ...objects, binding)).stdout, /^Krispr +its rules in the cluster give it/m);
  assert.equal((await check('1-25-2', ...objects)).code, 0);
});

test('revision check: outdated rules in the ConfigMap of Krispr use a revision', async () => {
  const webhooks = [
    { name: 'krispr.fairway.dev', clientConfig: { service: { namespace: 'mesh', name: 'fairway-admission' } } },
  ];
  const krispr = { ...injectors[0], metadata: { name: 'fairway-1-krispr' }, webhooks };
  const objects = [injectors[0] ?? {}, krispr, namespace('shop'), pod('shop/web-0', 'StatefulSet/web', '1-26-0')];
  for (const [shares, code] of [
    ['1-25-2: 100', 1],
    ['1-25-2: 0, 1-26-0: 100', 0],
  ] as const) {
    const data = { 'fairway.yml': 'clusters: {eu: {rollouts: eu.yml}}', 'eu.yml': `production: {${shares}}` };
    const config = {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name: 'fairway-config', namespace: 'mesh' },
      data,
    };
    assert.equal((await check('1-25-2', ...objects, config)).code, code);
    const spec = {
      template: { spec: { containers: [{ name: 'server', args: ['--config-map=own', '--cluster=eu'] }] } },
    };
    const own = [
      { ...deployment('mesh/fairway-admission'), spec },
      { ...config, metadata: { name: 'own', namespace: 'mesh' } },
    ];
    assert.equal((await check('1-25-2', ...objects, ...own)).code, code);
  }
});

test('a template with a classic proxy uses its revision, and mutate warns of it, unless it names its kind of sidecar', async () => {
  for (const [more, code] of [
    [{}, 1],
    [{ 'sidecar.istio.io/nativeSidecar': 'false' }, 0],
  ] as const) {
    const annotations = { 'sidecar.istio.io/status': '{"revision":"1-25-2"}', ...more };
    const spec = { containers: [{ name: 'app' }, { name: 'istio-proxy' }] };
    const labelled = (revision: string) => ({
      ...deployment('shop/web'),
      spec: { template: { metadata: { labels: { 'istio.io/rev': revision }, annotations }, spec } },
    });
    const newer = JSON.parse(JSON.stringify(injectors[0]).replaceAll('1-25-2', '1-26-0'));
    const others = [injectors[0] ?? {}, newer, namespace('shop'), pod('shop/a', 'Job/a', '1-26-0')];
    assert.equal((await check('1-25-2', ...others, labelled('1-26-0'))).code, code);
    const { stderr } = await capture(['mutate', '--revision', '1-27-0', '-'], {
      cwd: folder,
      stdin: JSON.stringify(labelled('1-25-2')),
    });
    assert.equal(stderr.includes('[sidecar-kind]'), code === 1);
  }
});

test('revision check reads the shared rollouts.yml, also if the cluster has its own', async () => {
  const cwd = mkdtempSync(join(folder, 'shared-'));
  writeFileSync(join(cwd, 'fairway.yml'), 'clusters: {eu: {rollouts: eu.yml}}\n');
  writeFileSync(join(cwd, 'rollouts.yml'), 'production: {1-24-0: 100}\n');
  writeFileSync(join(cwd, 'eu.yml'), 'production: {1-25-2: 100}\n');
  const stdin = listText(...injectors, namespace('shop'), pod('shop/a', 'Job/a', '1-25-2'));
  const { stdout } = await capture('revision check 1-24-0 --cluster eu --manifests -'.split(' '), { cwd, stdin });
  assert.match(stdout, /^rollouts\.yml: production +gives it 100 %/m);
  const own = await capture('revision check 1-25-2 --cluster eu --manifests -'.split(' '), { cwd, stdin });
  assert.match(own.stdout, /^eu\.yml: production +gives it 100 %/m);
});

test('revision check names the Service of a gateway that istioctl would delete', async () => {
  const labels = { 'istio.io/rev': '1-25-2', 'operator.istio.io/component': 'IngressGateways' };
  const service = { apiVersion: 'v1', kind: 'Service', metadata: { namespace: 'istio-system', name: 'edge', labels } };
  const { stdout, code } = await check('1-25-2', ...unused, service);
  assert.equal(code, 1);
  assert.match(stdout, /^istio-system\/Service\/edge +`istioctl uninstall` deletes it/m);
});

test('--cluster must not name another cluster than the context', async () => {
  const cwd = mkdtempSync(join(folder, 'contexts-'));
  writeFileSync(join(cwd, 'fairway.yml'), 'clusters: {prod: {}, test: {}}\n');
  writeFileSync(join(cwd, 'rollouts.yml'), 'production: {1-26-0: 100}\n');
  const args = 'revision check 1-25-2 --cluster prod --context test --kubeconfig config'.split(' ');
  const cluster = { server: 'https://127.0.0.1:1' };
  const contexts = [{ name: 'test', context: { cluster: 'c', user: 'u' } }];
  const config = { clusters: [{ name: 'c', cluster }], users: [{ name: 'u', user: {} }], contexts };
  writeFileSync(join(cwd, 'config'), JSON.stringify({ apiVersion: 'v1', kind: 'Config', ...config }));
  const { code, stderr } = await capture(args, { cwd });
  assert.equal(code, 2);
  assert.match(stderr, /--cluster is prod, but the context is test/);
});

test('retire does not extend an alias', () => {
  assert.throws(() => markRetired('revisions:\n  a: &a {remutateAfter: 0}\n  b: *a\n', 'b', []), /is an alias/);
});

test('a suggested move gets the rules of the check', async () => {
  const stdin = listText(...injectors, namespace('shop'), pod('shop/a', 'StatefulSet/a', '1-25-2'));
  const { stdout } = await capture(['revision', 'check', '1-25-2', '--manifests', '-', '--config', folder], {
    cwd: folder,
    stdin,
  });
  assert.ok(stdout.includes(`fairway move --config ${folder} -n shop`), stdout);
});

for (const [caAddress, isUsed] of [
  ['istiod-1-25-2.istio-system.svc:15012', true],
  ['istio-csr.cert-manager.svc:443', false],
] as const)
  test(`another revision with the CA ${caAddress} is ${isUsed ? 'a' : 'no'} user`, async () => {
    const labels = { 'istio.io/rev': '1-26-0' };
    const metadata = { name: 'istio-sidecar-injector-1-26-0', namespace: 'istio-system', labels };
    const data = { values: JSON.stringify({ global: { caAddress } }) };
    const others = [...injectors, namespace('shop'), pod('shop/a', 'StatefulSet/a', '1-26-0')];
    const { stdout, stderr } = await check('1-25-2', ...others, {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata,
      data,
    });
    assert.doesNotMatch(stderr, /^error/m);
    assert.equal(/revision 1-26-0 +its pods get certificates from istiod-1-25-2/.test(stdout), isUsed, stdout);
  });
