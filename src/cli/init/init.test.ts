import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { parseAllDocuments } from 'yaml';
import { capture } from '../testing/capture.ts';
import { deployment, injectors, listText, namespace, pod } from '../testing/mesh-objects.ts';

const top = mkdtempSync(join(tmpdir(), 'fairway-init-'));
after(() => rmSync(top, { recursive: true }));

const enabled = { 'istio-injection': 'enabled' };
const revision = { 'istio.io/rev': '1-25-2' };
const cluster = listText(
  ...injectors,
  namespace('shop', enabled),
  namespace('cart'),
  namespace('tools'),
  deployment('shop/web'),
  deployment('shop/api', revision),
  deployment('cart/cart', revision),
  deployment('tools/job'),
);

test('init describes a cluster, plan then moves nothing, and existing files are kept', async () => {
  const cwd = mkdtempSync(join(top, 'init-'));
  const args = ['init', '--manifests', '-'];
  const { code, stdout, stderr } = await capture(args, { cwd, stdin: cluster });
  assert.deepEqual([code, stdout], [0, '2 namespaces on 1-25-2\n'], stderr);
  assert.deepEqual(readdirSync(cwd).sort(), ['fairway.yml', 'rollouts.lock', 'rollouts.yml']);
  const snapshot = await capture(['snapshot', '--manifests', '-'], { cwd, stdin: cluster });
  const plan = await capture(['plan', '--from', 'rollouts.yml', '--snapshot', '-', '--strict'], {
    cwd,
    stdin: snapshot.stdout,
  });
  assert.match(plan.stdout, /^Nothing moves: /, plan.stderr);
  assert.match(plan.stderr, /hint: in shop, deploy with their own label: Deployment\/web\. Then `fairway adopt`/);
  const fleet = readFileSync(join(cwd, 'fairway.yml'), 'utf8');
  assert.match(fleet, /exclude:\n {2}- tools\n/);
  const again = await capture(args, { cwd, stdin: cluster });
  assert.deepEqual([again.code, readFileSync(join(cwd, 'fairway.yml'), 'utf8')], [2, fleet]);
  assert.match(again.stderr, /exists already[^]*--force/);
});

test('init needs the injectors', async () => {
  const cwd = mkdtempSync(join(top, 'none-'));
  const { code, stderr } = await capture(['init', '--manifests', '-'], { cwd, stdin: listText(namespace('shop')) });
  assert.equal(code, 2);
  assert.match(stderr, /no MutatingWebhookConfiguration[^]*kubectl get namespaces,/);
  assert.deepEqual(readdirSync(cwd), []);
});

test('adopt shows the next step of each namespace with its command', async () => {
  const cwd = mkdtempSync(join(top, 'adopt-'));
  const args = ['adopt', '--manifests', '-'];
  const { code, stdout, stderr } = await capture(args, { cwd, stdin: cluster });
  assert.equal(code, 1, stderr);
  assert.equal(
    stdout,
    `NAMESPACE  LABEL                    LABELLED  REVISION  NEXT STEP
cart       -                        1 of 1    1-25-2    done
shop       istio-injection=enabled  1 of 2    1-25-2    deploy with their own label: Deployment/web
`,
  );
  const unknown = await capture([...args, '-n', 'tools'], { cwd, stdin: cluster });
  assert.match(unknown.stderr, /no namespace tools with sidecars/);
});

test('init warns of workloads that would get their first sidecar', async () => {
  const stdin = listText(...injectors, namespace('cart'), deployment('cart/web', revision), deployment('cart/db'));
  const { stderr } = await capture(['init', '--manifests', '-'], { cwd: mkdtempSync(join(top, 'some-')), stdin });
  assert.match(stderr, /: Deployment\/db \[sidecar-added\]/);
});

test('the files of each cluster can be installed, and read from the mounted ConfigMap', async () => {
  const cwd = mkdtempSync(join(top, 'fleet-'));
  const on = (name: string) => ({
    revisions: { [name]: {} },
    namespaces: [{ name: 'shop', labels: { 'istio.io/rev': name } }],
  });
  const stdin = JSON.stringify({ version: 1, clusters: { eu: on('1-25-2'), 'arn:eks/us': on('1-26-0') } });
  await capture(['init', '--snapshot', '-'], { cwd, stdin });
  for (const [name, expected] of Object.entries({ eu: '1-25-2', 'arn:eks/us': '1-26-0' })) {
    const { code, stdout, stderr } = await capture(['admission', 'manifests', '--image=x', '--cluster', name], { cwd });
    assert.equal(code, 0, stderr);
    const config = parseAllDocuments(stdout).find((each) => each.get('kind') === 'ConfigMap');
    assert.ok(config);
    const { data } = config.toJS() as { data: Record<string, string> };
    const mounted = mkdtempSync(join(top, 'mounted-'));
    for (const [key, text] of Object.entries(data)) writeFileSync(join(mounted, key), text);
    const objects = listText(...injectors, namespace('shop'), pod('shop/a', 'Job/a', '1-24-5'));
    for (const command of ['resolve shop', 'status --manifests -']) {
      const read = await capture([...command.split(' '), '--config', mounted, '--cluster', name], {
        cwd,
        stdin: objects,
      });
      assert.ok(read.stdout.includes(expected), read.stderr);
    }
  }
});
