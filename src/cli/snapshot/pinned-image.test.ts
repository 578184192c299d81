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
