import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { capture } from '../testing/capture.ts';

const files = {
  'old.yml': 'production: {1-25-2: 100}',
  'rollouts.yml': 'production: {1-26-0: 100}',
  'objects.yaml': `
{apiVersion: admissionregistration.k8s.io/v1, kind: MutatingWebhookConfiguration, metadata: {name: other}}
---
{apiVersion: v1, kind: Namespace, metadata: {name: shop}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: shop}
spec: {template: {spec: {containers: [{name: istio-proxy, image: "proxyv2:1.25.2"}]}}}
`,
};

test('plan finds an old proxy image in manifests, and in their snapshot', async (t) => {
  const cwd = await mkdtemp(join(tmpdir(), 'fairway-'));
  t.after(() => rm(cwd, { recursive: true }));
  for (const [name, text] of Object.entries(files)) await writeFile(join(cwd, name), text);
  const snapshot = await capture(['snapshot', '--manifests=objects.yaml'], { cwd });
  assert.equal(snapshot.code, 0, snapshot.stderr);
  await writeFile(join(cwd, 'snapshot.json'), snapshot.stdout);
  for (const source of ['--manifests=objects.yaml', '--snapshot=snapshot.json']) {
    const { stdout } = await capture(['plan', '--from=old.yml', source], { cwd });
    assert.match(stdout, /shop\/Deployment\/web +1 +pinned-image/);
  }
});

const probers = { name: 'ISTIO_KUBE_APP_PROBERS', value: '{"/app-lifecycle/app/prestopz":{"httpGet":{"port":80}}}' };
const injected = {
  metadata: { labels: { 'istio.io/rev': '1-25-2' }, annotations: { 'sidecar.istio.io/status': '{}' } },
  spec: { containers: [{ name: 'app' }, { name: 'istio-proxy', image: 'proxyv2:1.25.2', env: [probers] }] },
};

test('the plan of a rollback finds injected hooks that the older agent does not support', async (t) => {
  const cwd = await mkdtemp(join(tmpdir(), 'fairway-'));
  t.after(() => rm(cwd, { recursive: true }));
  const web = { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'web', namespace: 'shop' } };
  const items = [
    {
      apiVersion: 'admissionregistration.k8s.io/v1',
      kind: 'MutatingWebhookConfiguration',
      metadata: { name: 'other' },
    },
    { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop' } },
    { ...web, spec: { template: injected } },
  ];
  await writeFile(join(cwd, 'web.json'), JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  await writeFile(join(cwd, 'old.yml'), 'production: {1-25-2: 100}');
  await writeFile(join(cwd, 'rollouts.yml'), 'production: {1-24-5: 100}');
  await writeFile(join(cwd, 'snapshot.json'), (await capture(['snapshot', '--manifests=web.json'], { cwd })).stdout);
  for (const source of ['--manifests=web.json', '--snapshot=snapshot.json']) {
    const { stdout, stderr } = await capture(['plan', '--from=old.yml', source], { cwd });
    assert.match(stdout, /web +1 +proxy-too-new/, stderr);
  }
});

const object = (apiVersion: string, kind: string, name: string, spec: object = {}) => ({
  apiVersion,
  kind,
  metadata: { name, namespace: 'shop', uid: name, creationTimestamp: '2026-01-01T00:00:00Z' },
  spec,
});
const oldImage = { 'sidecar.istio.io/proxyImage': 'proxyv2:1.25.2' };
const oldContainer = { 'proxy.istio.io/overrides': '{"containers":[{"name":"istio-proxy","image":"proxyv2:1.25.2"}]}' };
const selector = { 'istio.io/rev': '1-25-2' };
const rollout = object('argoproj.io/v1alpha1', 'Rollout', 'web', { workloadRef: { name: 'web' } });
const config = object('apps.openshift.io/v1', 'DeploymentConfig', 'web', {
  selector,
  template: { metadata: { labels: selector } },
});
const controller = object('v1', 'ReplicationController', 'web-3');
const database = object('example.test/v1', 'Database', 'web');
const unpinned = object('apps/v1', 'StatefulSet', 'web', { template: { metadata: { labels: { app: 'web' } } } });

for (const [owner, listed, revision, more, because] of [
  [database, [], '1-26-0', oldImage, 'pinned-image'],
  [database, [], '1-26-0', oldContainer, 'pinned-image'],
  [rollout, [rollout], '1-26-0', oldImage, 'pinned-image'],
  [unpinned, [unpinned], '1-26-0', oldImage, 'pinned-image'],
  [controller, [config], '1-26-0', oldImage, 'pinned-image'],
  [controller, [config], '1-25-2', {}, 'selector'],
] as const)
  test(`status finds ${because} for a ${owner.kind} whose own template does not show it, by ${Object.keys(more)[0] ?? 'its owner'}`, async (t) => {
    const cwd = await mkdtemp(join(tmpdir(), 'fairway-'));
    t.after(() => rm(cwd, { recursive: true }));
    const annotations = { ...more, 'sidecar.istio.io/status': JSON.stringify({ revision }) };
    const ownerReferences = [{ apiVersion: owner.apiVersion, kind: owner.kind, ...owner.metadata, controller: true }];
    const metadata = { ...owner.metadata, labels: { 'istio.io/rev': revision }, annotations, ownerReferences };
    const pod = { apiVersion: 'v1', kind: 'Pod', metadata, status: { phase: 'Running' } };
    const documents = [
      ...files['objects.yaml'].split('---', 2),
      ...[...listed, pod].map((each) => JSON.stringify(each)),
    ];
    await writeFile(join(cwd, 'objects.yaml'), documents.join('\n---\n'));
    await writeFile(join(cwd, 'rollouts.yml'), files['rollouts.yml']);
    const { stdout, stderr } = await capture(['status', '--manifests=objects.yaml', '-o', 'wide'], { cwd });
    assert.match(stdout, new RegExp(`${owner.kind}/${owner.metadata.name}.* ${because} `), stderr);
  });
