import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { Ajv2020 } from 'ajv/dist/2020.js';
import { configName, krisprConfigurationName } from '../../core/admission/install/index.ts';
import { dayMs } from '../../core/std/duration.ts';
import { capture } from '../testing/capture.ts';
import { deployment, injectorOf, injectors, listText, namespace, pod } from '../testing/mesh-objects.ts';

const folder = mkdtempSync(join(tmpdir(), 'fairway-status-'));
after(() => rmSync(folder, { recursive: true }));
writeFileSync(join(folder, 'rollouts.yml'), 'production: {1-26-0: 100}\ncart: {1-25-2: 100}\n');
writeFileSync(join(folder, 'fairway.yml'), 'maxNodeLifetime: 14d\n');

const set = (place: string, strategy: string): object => {
  const [of, name] = place.split('/');
  const template = { metadata: { labels: { app: name, 'istio.io/rev': '1-25-2' } }, spec: { containers: [] } };
  const spec = { replicas: 2, updateStrategy: { type: strategy }, selector: { matchLabels: { app: name } }, template };
  return { apiVersion: 'apps/v1', kind: 'StatefulSet', metadata: { name, namespace: of }, spec };
};
const base = [
  ...injectors,
  namespace('shop'),
  namespace('cart'),
  set('shop/db', 'RollingUpdate'),
  set('cart/db', 'OnDelete'),
];
const pods = (...revisions: readonly string[]) =>
  revisions.map((revision, i) => pod(`shop/db-${i}`, 'StatefulSet/db', revision));
const editedMs = Date.parse('2026-03-01T00:00:00Z');

const status = (objects: readonly object[], days: number, ...args: readonly string[]) =>
  capture(['status', '--manifests', '-', '--edited', '2026-03-01T00:00:00Z', ...args], {
    cwd: folder,
    stdin: listText(...base, ...objects),
    nowMs: editedMs + days * dayMs,
  });

test('status shows moved pods and the date of the others', async () => {
  const cart = pod('cart/db-0', 'StatefulSet/db', '1-25-2');
  const { code, stdout, stderr } = await status([...pods('1-26-0', '1-25-2'), cart], 1);
  assert.equal(
    stdout,
    `1-26-0: 1 of 2 pods, 50 %; on time: 29 March, promised 29 March

By revision of rollouts.yml
  1-25-2: 1 of 1 pod (100 %)
  1-26-0: 1 of 2 pods (50 %)
`,
    stderr,
  );
  assert.equal(code, 0);
});

test('status: late after the date, finished when all pods have moved', async () => {
  const late = await status(pods('1-26-0', '1-25-2'), 29, '-o', 'wide');
  assert.equal(late.code, 1);
  assert.match(late.stdout, /^1-26-0: 1 of 2 pods, 50 %; late: no date expected, promised 29 March 00:00 UTC\n/);
  assert.match(late.stdout, /shop\/StatefulSet\/db +- +1 +1-25-2 → 1-26-0 +unknown: no deploy or new node is due\n/);
  const finished = await status(pods('1-26-0', '1-26-0'), 29, '--watch');
  assert.deepEqual(
    [finished.code, finished.stdout.split('\n')[0]],
    [0, 'Finished: 2 of 2 pods (100 %) have the revision of rollouts.yml.'],
  );
});

test('status gives no date to a gateway that Krispr keeps with its Gateway', async () => {
  const metadata = { labels: { 'istio.io/rev': '1-25-2' }, annotations: { 'inject.istio.io/templates': 'gateway' } };
  const gateway = {
    apiVersion: 'gateway.networking.k8s.io/v1',
    kind: 'Gateway',
    metadata: { namespace: 'shop', name: 'web', labels: metadata.labels },
    spec: { gatewayClassName: 'istio', addresses: [{ type: 'Hostname', value: 'edge' }], listeners: [{ port: 80 }] },
  };
  const edge = { ...set('shop/edge', 'RollingUpdate'), spec: { template: { metadata, spec: { containers: [] } } } };
  const { code, stdout } = await status([gateway, edge, pod('shop/edge-0', 'StatefulSet/edge', '1-25-2')], 1);
  assert.match(
    stdout,
    /shop\/StatefulSet\/edge .* gateway-revision +new pods get no routes, unless .*Gateway\/web: before its pods move, add a copy/,
  );
  assert.equal(code, 1);
});

test('with objects from files, status warns that it has not tried Pod Security before a label command', async () => {
  const labels = { 'istio.io/rev': '1-25-2', 'pod-security.kubernetes.io/enforce': 'baseline' };
  const web = [
    namespace('web', labels),
    set('web/app', 'RollingUpdate'),
    pod('web/app-0', 'StatefulSet/app', '1-25-2'),
  ];
  const { stderr } = await status([injectorOf('1-26-0'), ...web], 1, '--label-commands');
  assert.match(stderr, /not known whether Pod Security in web accepts the next sidecar/);
});

test('status names workloads that do not move by themselves, with the way out', async () => {
  const alone = { ...pod('shop/tool', 'StatefulSet/db', '1-25-2') } as { metadata: { ownerReferences?: object } };
  delete alone.metadata.ownerReferences;
  const { code, stdout } = await status(
    [
      alone,
      namespace('web', { 'istio.io/rev': '1-25-2' }),
      set('web/app', 'RollingUpdate'),
      pod('web/app-0', 'StatefulSet/app', '1-25-2'),
    ],
    1,
  );
  assert.equal(code, 1);
  assert.match(stdout, /^1-26-0: 0 of 2 pods, 0 %; late: 2 workloads do not move by themselves\n/);
  assert.match(stdout, /shop\/Pod\/tool .* run it as a Deployment, or change the label in its manifest\n/);
  assert.match(stdout, /web\/StatefulSet\/app .*first install 1-26-0 in this cluster/);
});

test('status prints the command that changes the label of a namespace, if the new revision is installed', async () => {
  const old = [namespace('cart', { 'istio.io/rev': '1-24-5' }), pod('cart/app-0', 'StatefulSet/app', '1-24-5')];
  const { stdout } = await status([...old, set('cart/app', 'RollingUpdate')], 1);
  assert.match(stdout, /^1-25-2: 0 of 1 pod, 0 %; next: change the label of 1 namespace\n/);
  assert.match(stdout, /kubectl label namespace cart istio\.io\/rev=1-25-2 --overwrite\n/);
});

test('status warns if the revision of rollouts.yml is not installed', async () => {
  const { stderr } = await status(pods('1-25-2'), 1);
  assert.match(stderr, /1-26-0.*\[revision-unserved\]/);
});

test('status warns of objects that select the old revision, and lists the workload of such a Service', async () => {
  const [metadata, selector] = [
    { name: 'front', namespace: 'shop' },
    { app: 'db', 'istio.io/rev': '1-25-2' },
  ];
  const policy = {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata,
    spec: { podSelector: { matchLabels: selector } },
  };
  const warned = await status([...pods('1-25-2'), policy], 1);
  assert.match(warned.stderr, /shop\/NetworkPolicy\/front depends on the revision.*shop\/StatefulSet\/db/);
  assert.equal(warned.code, 0);
  const kept = await status(
    [...pods('1-25-2'), { apiVersion: 'v1', kind: 'Service', metadata, spec: { selector } }],
    1,
  );
  assert.match(kept.stdout, /shop\/StatefulSet\/db .* service +remove istio.io\/rev from the selector of the Service/);
  assert.equal(kept.code, 1);
});

test('the JSON of status has the published schema', async () => {
  const { stdout } = await status(pods('1-26-0', '1-25-2'), 1, '-o', 'json');
  const schema = JSON.parse(readFileSync('schemas/progress.json', 'utf8')) as object;
  const validate = new Ajv2020().compile(schema);
  assert.ok(validate(JSON.parse(stdout)), JSON.stringify(validate.errors));
});

test('status takes the last commit of rollouts.yml as the time of the edit', async () => {
  const options = { cwd: folder, stdin: listText(...base, ...pods('1-25-2')), nowMs: editedMs };
  const without = await capture(['status', '--manifests', '-'], options);
  assert.match(
    without.stderr,
    /Git does not know when rollouts\.yml was edited, so there is no promised date: give --edited/,
  );
  assert.match(without.stdout, /^1-26-0: 0 of 1 pod, 0 %; expected: 29 March\n/);
  const env = { ...process.env, GIT_COMMITTER_DATE: '2026-03-02T00:00:00Z' };
  for (const args of [
    ['init', '-q'],
    ['add', '.'],
    ['-c', 'user.name=x', '-c', 'user.email=x@x', 'commit', '-qm', 'x'],
  ])
    execFileSync('git', args, { cwd: folder, env });
  const dated = await capture(['status', '--manifests', '-'], options);
  assert.match(dated.stdout, /promised 30 March/);
});

test('status is not finished while the label of a namespace gives new pods another revision', async () => {
  const moved = [namespace('cart', { 'istio.io/rev': '1-24-5' }), pod('cart/app-0', 'StatefulSet/app', '1-25-2')];
  const { code, stdout } = await status([...moved, set('cart/app', 'RollingUpdate')], 1);
  assert.equal(code, 1);
  assert.match(stdout, /^1-25-2: 1 of 1 pod, 100 %; next: change the label of 1 namespace\n/);
  assert.match(stdout, /new pods get 1-24-5: kubectl label namespace cart istio\.io\/rev=1-25-2 --overwrite\n/);
  assert.doesNotMatch(stdout, /Do not move by themselves/);
});

test('status prints no command that changes a label which a selector needs', async () => {
  const old = [namespace('cart', { 'istio.io/rev': '1-24-5' }), pod('cart/app-0', 'StatefulSet/app', '1-24-5')];
  const data = { mesh: 'discoverySelectors: [{matchLabels: {istio.io/rev: 1-24-5}}]' };
  const mesh = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { namespace: 'istio-system', name: 'istio' }, data };
  const { stdout } = await status([...old, mesh], 1);
  assert.match(stdout, /another label in istio-system\/ConfigMap\/istio\n/);
  assert.doesNotMatch(stdout, /kubectl label/);
});

test('status reads the deploys of a Deployment, and whether its roll-out fails', async () => {
  const annotations = { 'deployment.kubernetes.io/revision': '11' };
  const metadata = {
    namespace: 'shop',
    name: 'web',
    uid: 'web',
    creationTimestamp: '2026-01-30T00:00:00Z',
    annotations,
  };
  const web = { ...deployment('shop/web'), metadata };
  const ownerReferences = [{ kind: 'Deployment', name: 'web', controller: true }];
  const deployed = (day: string) => [
    {
      apiVersion: 'apps/v1',
      kind: 'ReplicaSet',
      metadata: { namespace: 'shop', name: 'web-1', creationTimestamp: `${day}T00:00:00Z`, ownerReferences },
    },
    pod('shop/web-1-a', 'ReplicaSet/web-1', '1-25-2'),
  ];
  assert.match((await status([web, ...deployed('2026-02-28')], 0)).stdout, /on time: 4 March, /);
  assert.match(
    (await status([web, ...deployed('2026-02-20')], 0, '-o', 'wide')).stdout,
    /10 March, with its next deploy/,
  );
  const failing = { ...web, status: { conditions: [{ type: 'Progressing', status: 'False' }] } };
  assert.match((await status([failing, ...deployed('2026-02-28')], 0)).stdout, /Deployment\/web .* failing-rollout /);
});

test('an upgrade is not finished while a pod cannot pull its proxy', async () => {
  const initContainerStatuses = [{ name: 'istio-init', image: 'x', state: { waiting: { reason: 'ErrImagePull' } } }];
  const { code, stdout } = await status([{ ...pods('1-26-0')[0], status: { initContainerStatuses } }], 1);
  assert.match(stdout, /shop\/StatefulSet\/db .* proxy-image-missing/);
  assert.equal(code, 1);
});

test('status shows a hold with its end and reason, until it expires', async () => {
  const data = { revision: '1-25-2', until: '2026-03-05T00:00:00Z', because: 'errors' };
  const hold = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { namespace: 'shop', name: 'fairway-hold' }, data };
  const { stdout } = await status([hold, ...pods('1-25-2')], 1);
  assert.match(stdout, /held +on 1-25-2 until 2026-03-05T00:00:00Z \(errors\): .*fairway hold release -n shop\n/);
  assert.match((await status([hold, ...pods('1-26-0')], 1)).stdout, /but not all pods are there yet/);
  assert.equal((await status([hold, ...pods('1-25-2')], 5)).code, 0);
});

const gatewayOfCart = (name: string) => ({
  apiVersion: 'gateway.networking.k8s.io/v1',
  kind: 'Gateway',
  metadata: { namespace: 'cart', name },
  spec: { gatewayClassName: 'istio' },
});

test('status labels a Gateway before it changes the label of its namespace', async () => {
  const labels = { 'istio.io/rev': '1-24-5' };
  const gateway = gatewayOfCart('edge');
  const { stdout } = await status([namespace('cart', labels), pod('cart/a', 'Job/a', '1-24-5'), gateway], 1);
  assert.ok(
    stdout.includes('kubectl label -n cart gateways.gateway.networking.k8s.io edge istio.io/rev=1-24-5\n'),
    stdout,
  );
  assert.doesNotMatch(stdout, /kubectl label namespace/);
});

test('--label-commands prints each command once, and no text that a tenant has written', async () => {
  const attack = 'kubectl label -h; id #';
  const data = { revision: '1-25-2', until: '2026-03-05T00:00:00Z', because: attack };
  const objects = [
    { apiVersion: 'v1', kind: 'ConfigMap', metadata: { namespace: 'shop', name: 'fairway-hold' }, data },
    ...pods('1-25-2'),
    namespace('cart', { 'istio.io/rev': '1-24-5' }),
    pod('cart/a', `Job/${attack}`, '1-24-5'),
    pod('cart/b', 'Job/b', '1-24-5'),
    namespace('web', { 'istio.io/rev': '1-24-5' }),
    pod('web/a', 'Job/a', '1-24-5'),
  ];
  const { code, stdout } = await status(objects, 1, '--label-commands');
  assert.deepEqual([code, stdout], [0, 'kubectl label namespace cart istio.io/rev=1-25-2 --overwrite\n']);
});

test('--label-commands leaves out the command for a Gateway, because it replaces pods', async () => {
  const gateway = gatewayOfCart('a;id');
  const objects = [namespace('cart', { 'istio.io/rev': '1-24-5' }), pod('cart/a', 'Job/a', '1-24-5'), gateway];
  const { stdout, stderr } = await status(objects, 1, '--label-commands');
  assert.equal(stdout, '');
  assert.match(stderr, /replaces its pods: kubectl label -n cart gateways\S+ 'a;id' istio.io\/rev=1-24-5\n/);
});

test('there is no command with which a pinned agent would not start', async () => {
  const annotations = { 'sidecar.istio.io/proxyImage': 'proxyv2:1.24.5' };
  const containers = [{ name: 'app', lifecycle: { preStop: { httpGet: { port: 80 } } } }];
  const web = { ...deployment('cart/web'), spec: { template: { metadata: { annotations }, spec: { containers } } } };
  const objects = [namespace('cart', { 'istio.io/rev': '1-24-5' }), pod('cart/a', 'Job/a', '1-24-5'), web];
  const { stdout, stderr } = await status(objects, 1, '--label-commands');
  assert.equal(stdout, '');
  assert.match(stderr, /first update or remove the proxy image of cart\/Deployment\/web/);
});

test('a namespace whose workloads have no pods needs its label too', async () => {
  const objects = [
    ...pods('1-26-0'),
    injectorOf('1-26-0'),
    namespace('batch', { 'istio.io/rev': '1-25-2' }),
    deployment('batch/idle'),
  ];
  assert.match(
    (await status(objects, 1, '--label-commands')).stdout,
    /^kubectl label namespace batch istio.io\/rev=1-26-0/,
  );
  assert.doesNotMatch((await status(objects, 1)).stdout, /^Finished/);
});

test("another team's policy does not stop the command of a rollback, but gets a warning", async () => {
  const from = [{ namespaceSelector: { matchLabels: { 'istio.io/rev': '1-26-0' } } }];
  const metadata = { namespace: 'shop', name: 'x' };
  const policy = { apiVersion: 'networking.k8s.io/v1', kind: 'NetworkPolicy', metadata, spec: { ingress: [{ from }] } };
  const objects = [namespace('cart', { 'istio.io/rev': '1-26-0' }), pod('cart/a', 'Job/a', '1-26-0'), policy];
  const { stdout, stderr } = await status(objects, 1, '--label-commands');
  assert.match(stdout, /^kubectl label namespace cart istio.io\/rev=1-25-2/);
  assert.match(stderr, /shop\/NetworkPolicy\/x will not select cart/);
});

test('--label-commands says why a namespace has no command', async () => {
  const selector = { namespaceSelector: { matchLabels: { 'istio.io/rev': '1-24-5' } } };
  const policy = {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata: { namespace: 'cart', name: 'mesh' },
    spec: { ingress: [{ from: [selector] }] },
  };
  const objects = [namespace('cart', { 'istio.io/rev': '1-24-5' }), pod('cart/a', 'Job/a', '1-24-5'), policy];
  const { stdout, stderr } = await status(objects, 1, '--label-commands');
  assert.deepEqual([stdout, /no command for the namespace cart: first select/.test(stderr)], ['', true]);
});

test('status warns of a workload that it does not count, because none of its pods has a proxy', async () => {
  const { stderr } = await status([...pods('1-26-0'), deployment('shop/web', { 'istio.io/rev': '1-27-0' })], 1);
  assert.match(stderr, /no pod has a proxy: .*shop\/Deployment\/web/);
});

test('status expects no proxy in a namespace that has switched injection off', async () => {
  const off = [
    namespace('off', { 'istio-injection': 'disabled' }),
    deployment('off/web', { 'istio.io/rev': '1-26-0' }),
  ];
  assert.doesNotMatch((await status([...pods('1-26-0'), ...off], 1)).stderr, /off\/Deployment\/web/);
});

test('of many objects of one namespace that lose the pods of a workload, status names ten', async () => {
  const spec = { http: [{ match: [{ sourceLabels: { 'istio.io/rev': '1-25-2' } }] }] };
  const routes = Array.from({ length: 50 }, (_, i) => ({
    apiVersion: 'networking.istio.io/v1beta1',
    kind: 'VirtualService',
    metadata: { name: `r${i}`, namespace: 'other' },
    spec,
  }));
  const { stderr } = await status([...pods('1-25-2'), ...routes], 1);
  assert.equal(stderr.match(/other\/VirtualService/g)?.length, 10);
});

test('status warns of an edit that has not arrived in the cluster', async () => {
  const webhooks = [{ name: 'a', clientConfig: { service: { namespace: 'mesh', name: 'a' } } }];
  const krispr = { ...injectorOf('1-26-0'), metadata: { name: krisprConfigurationName }, webhooks };
  const warningsWith = async (rollouts: string) => {
    const data = { 'rollouts.yml': rollouts, 'fairway.yml': 'maxNodeLifetime: 14d' };
    const configMap = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { namespace: 'mesh', name: configName }, data };
    const { code, stderr } = await status([...pods('1-26-0', '1-25-2'), krispr, configMap], 1);
    assert.equal(code, 0);
    return stderr;
  };
  assert.match(await warningsWith('production: {1-25-2: 100}'), /warning.*give different revisions to shop/);
  assert.match(await warningsWith('production: {1-25-2: 90}'), /warning.*its rules are invalid/);
  assert.doesNotMatch(await warningsWith('production: {1-26-0: 100}\ncart: {1-25-2: 100}'), /krispr-stale/);
});

test('status compares the settings of the revisions of virtual machines, and of pods whose template has moved', async () => {
  const configMaps = ['1-24-0', '1-26-0'].map((revision) => ({
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name: `istio-${revision}`, namespace: 'istio-system', labels: { 'istio.io/rev': revision } },
    data: { mesh: `trustDomain: ${revision}` },
  }));
  const annotations = { 'istio.io/workloadController': 'istiod-1-24-0-abc-defgh' };
  const metadata = { name: 'vm', namespace: 'shop', annotations };
  const entry = { apiVersion: 'networking.istio.io/v1', kind: 'WorkloadEntry', metadata };
  const moved = JSON.parse(JSON.stringify(set('shop/web', 'OnDelete')).replace('1-25-2', '1-26-0')) as object;
  for (const behind of [[entry], [injectorOf('1-26-0'), moved, pod('shop/web-0', 'StatefulSet/web', '1-24-0')]]) {
    const { stderr } = await status([...pods('1-26-0'), ...configMaps, ...behind], 1);
    assert.match(stderr, /1-26-0 has other settings than 1-24-0.*trustDomain/);
  }
});

test('status warns of a failing proxy also if its workload has no running proxy', async () => {
  const initContainerStatuses = [{ name: 'istio-init', state: { terminated: { exitCode: 1 } } }];
  const metadata = { name: 'sum', namespace: 'shop' };
  const failed = { apiVersion: 'v1', kind: 'Pod', metadata, status: { initContainerStatuses } };
  const { stderr } = await status([...pods('1-26-0', '1-26-0'), failed], 1);
  assert.match(stderr, /shop\/Pod\/sum.*istio-init fails/);
});
