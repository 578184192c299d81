// Workloads whose template contains a proxy: the output of `fairway inject`, and gateways that istioctl installs.
import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { capture } from '../testing/capture.ts';
import { deployment, injectors, listText, namespace, pod } from '../testing/mesh-objects.ts';

const cwd = mkdtempSync(join(tmpdir(), 'fairway-template-proxy-'));
after(() => rmSync(cwd, { recursive: true }));
writeFileSync(join(cwd, 'old.yml'), 'production: {1-25-2: 100}\n');
writeFileSync(join(cwd, 'rollouts.yml'), 'production: {1-26-0: 100}\n');
writeFileSync(join(cwd, 'fairway.yml'), 'mover: {pace: now}\n');

const base = [injectors[0] ?? {}, namespace('shop'), namespace('cart'), pod('cart/a', 'Job/a', '1-26-0')];
const run = (line: string, ...objects: readonly object[]) =>
  capture([...line.split(' '), '--manifests', '-'], { cwd, stdin: listText(...base, ...objects) });

const injected = { annotations: { 'sidecar.istio.io/status': '{"revision":"1-25-2"}' } };
const own = { labels: { 'sidecar.istio.io/inject': 'false' }, annotations: { 'istio.io/rev': '1-25-2' } };
const withTemplate = (metadata: object) => ({ ...deployment('shop/web'), spec: { template: { metadata } } });
const cronJob = { ...deployment('shop/web'), apiVersion: 'batch/v1', kind: 'CronJob' };

for (const [what, workload, remedy] of [
  ['an injected Deployment', withTemplate(injected), 'inject it again'],
  [
    'a CronJob that istioctl has injected',
    { ...cronJob, spec: { jobTemplate: { metadata: injected } } },
    'inject it again',
  ],
  ['a gateway', withTemplate(own), 'install it again'],
] as const)
  test(`${what} without pods uses the revision of its proxy`, async () => {
    const { code, stdout } = await run('revision check 1-25-2', workload);
    assert.match(stdout, new RegExp(`/web +its template contains the proxy +${remedy}`));
    assert.equal(code, 1);
  });

for (const [component, revision, code] of [
  ['IngressGateways', '1-25-2', 1],
  ['Cni', '1-25-2', 1],
  ['Cni', '1-26-0', 0],
  ['Pilot', '1-25-2', 0],
] as const)
  test(`the component ${component} of ${revision} ${code === 1 ? 'keeps' : 'does not keep'} 1-25-2 in use`, async () => {
    const labels = { 'istio.io/rev': revision, 'operator.istio.io/component': component };
    const workload = { ...deployment('shop/web'), metadata: { namespace: 'shop', name: 'web', labels } };
    assert.equal((await run('revision check 1-25-2', workload)).code, code);
    assert.doesNotMatch((await run('snapshot', workload)).stdout, /installedWith/);
  });

test('a proxy in a template does not count if an injector replaces it', async () => {
  const workload = withTemplate({ ...injected, labels: { 'istio.io/rev': '1-25-2' } });
  assert.doesNotMatch((await run('snapshot', workload)).stdout, /templateProxy/);
});

test('the proxy of a CronJob that istioctl has injected counts also with a label', async () => {
  const template = { metadata: { labels: { 'istio.io/rev': '1-25-2' } } };
  const workload = { ...cronJob, spec: { jobTemplate: { metadata: injected, spec: { template } } } };
  assert.match((await run('snapshot', workload)).stdout, /templateProxy/);
});

test('init gives a namespace the revision of its injected templates', async () => {
  await run('init --folder first', withTemplate(injected));
  assert.match(readFileSync(join(cwd, 'first/rollouts.yml'), 'utf8'), /1-25-2/);
});

test('status and plan report a gateway with its own proxy, also with a mover', async () => {
  const gateway = withTemplate(own);
  const ownerReferences = [{ kind: 'Deployment', name: 'web', controller: true }];
  const running = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { ...own, namespace: 'shop', name: 'a', ownerReferences },
  };
  assert.match((await run('status', gateway, running)).stdout, /Deployment\/web .* own-proxy +install it again/);
  const { stdout: stdin } = await run('snapshot', gateway);
  for (const { stdout } of [
    await capture(['plan', '--from', 'old.yml', '--snapshot', '-'], { cwd, stdin }),
    await run('plan --from old.yml', gateway),
  ])
    assert.match(stdout, /shop\/Deployment\/web +1 +own-proxy/);
});

test('the Deployment of a Gateway of another implementation is an ordinary workload', async () => {
  const labels = { 'gateway.networking.k8s.io/gateway-name': 'edge' };
  const ownerReferences = [{ kind: 'Gateway', name: 'edge', controller: true }];
  const metadata = { namespace: 'shop', name: 'web', labels, ownerReferences };
  const { stdout } = await run('snapshot', { ...deployment('shop/web', { 'istio.io/rev': '1-25-2' }), metadata });
  assert.match(stdout, /"kind": ?"Deployment"/);
  assert.doesNotMatch(stdout, /"(?:kind|stuck)":"gateway"/i);
});
