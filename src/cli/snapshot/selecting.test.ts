import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { capture } from '../testing/capture.ts';
import { pod } from '../testing/mesh-objects.ts';

const injector = (revision: string): string => `
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata: {name: injector-${revision}, labels: {istio.io/rev: ${revision}}}
webhooks:
  - name: inject
    rules: [{operations: [CREATE], apiGroups: [""], resources: [pods]}]
    objectSelector: {matchLabels: {istio.io/rev: ${revision}}}
`;

/** The tag `prod-eu1` stands for 1-25-2. */
const tag = injector('prod-eu1').replace(
  'labels: {istio.io/rev: prod-eu1}',
  'labels: {istio.io/rev: 1-25-2, istio.io/tag: prod-eu1}',
);

const objects = (selector: string, label: string): string =>
  [
    injector('1-25-2'),
    injector('1-26-0'),
    tag,
    '{apiVersion: v1, kind: Namespace, metadata: {name: shop}}',
    `{apiVersion: v1, kind: Service, metadata: {name: front, namespace: shop}, spec: {selector: ${selector}}}`,
    `apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: shop}
spec: {template: {metadata: {labels: {app: web, istio.io/rev: ${label}}}, spec: {containers: [{name: web}]}}}`,
  ].join('\n---\n');

const rows: readonly (readonly [selector: string, revision: string, warns: boolean, label?: string])[] = [
  ['{app: web, istio.io/rev: 1-25-2}', '1-26-0', true],
  ['{app: web, istio.io/rev: 1-25-2}', '1-25-2', false],
  ['{app: other, istio.io/rev: 1-25-2}', '1-26-0', false],
  ['{app: web}', '1-26-0', false],
  ['{app: web, istio.io/rev: 1-25-2}', 'prod-eu1', true],
  ['{app: web, istio.io/rev: prod-eu1}', '1-26-0', true, 'prod-eu1'],
  ['{app: web, istio.io/rev: prod-eu1}', 'prod-eu1', false, 'prod-eu1'],
  ['{app: web, istio.io/rev: gone-1}', '1-26-0', true, 'gone-1'],
];
for (const [selector, revision, warns, label = '1-25-2'] of rows)
  test(`plan for ${revision} ${warns ? 'warns' : 'does not warn'} of a snapshot's Service with ${selector}`, async (t) => {
    const cwd = await mkdtemp(join(tmpdir(), 'fairway-'));
    t.after(() => rm(cwd, { recursive: true }));
    await writeFile(join(cwd, 'rollouts.yml'), `production: {${revision}: 100}`);
    const snapshot = await capture(['snapshot', '--manifests=-'], { cwd, stdin: objects(selector, label) });
    assert.equal(snapshot.code, 0, snapshot.stderr);
    await writeFile(join(cwd, 'snapshot.json'), snapshot.stdout);
    const { stdout, stderr } = await capture(['plan', '--from=none', '--snapshot=snapshot.json'], { cwd });
    const warning =
      'shop/Service/front depends on the revision, and will not apply as before to the pods of shop/Deployment/web';
    assert.equal((stdout + stderr).includes(warning), warns, stdout + stderr);
  });

for (const owner of ['Cluster/db', 'Deployment/web'])
  test(`a snapshot knows a Service that selects only one pod of ${owner}`, async () => {
    const pods = ['replica', 'primary'].map((role) => {
      const each = pod(`shop/${role}`, owner, '1-25-2') as { metadata: { labels: object } };
      Object.assign(each.metadata.labels, { role });
      return JSON.stringify(each);
    });
    const stdin = [objects('{role: primary, istio.io/rev: 1-25-2}', '1-25-2'), ...pods].join('\n---\n');
    const { stdout, stderr } = await capture(['snapshot', '--manifests=-'], { stdin });
    assert.match(stdout, /shop\/Service\/front/, stderr);
  });
