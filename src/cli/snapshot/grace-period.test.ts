import assert from 'node:assert/strict';
import { test } from 'node:test';
import { capture } from '../testing/capture.ts';

const webhooks =
  '{apiVersion: admissionregistration.k8s.io/v1, kind: MutatingWebhookConfiguration, metadata: {name: a}}';

for (const [given, written] of [
  ['45', 45],
  ['-1', 0],
  ['"x"', 0],
  ['{"toString": 1}', 0],
  ['9223372036854775807', 2 ** 31 - 1],
] as const)
  test(`a snapshot has a grace period and replicas of ${given} as ${written}`, async () => {
    const spec = `{"replicas": ${given}, "template": {"spec": {"terminationGracePeriodSeconds": ${given}}}}`;
    const workload = `{"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "a", "namespace": "b"}, "spec": ${spec}}`;
    const { stdout } = await capture(['snapshot', '--manifests', '-'], { stdin: `${webhooks}\n---\n${workload}` });
    assert.match(stdout, new RegExp(`"graceSeconds": ?${written}\\b`));
    assert.match(stdout, new RegExp(`"replicas": ?${written}\\b`));
  });

test('a Job has as many pods as its parallelism', async () => {
  const job =
    '{apiVersion: batch/v1, kind: Job, metadata: {name: a, namespace: b}, spec: {parallelism: 4, template: {}}}';
  const { stdout } = await capture(['snapshot', '--manifests', '-'], { stdin: `${webhooks}\n---\n${job}` });
  assert.match(stdout, /"replicas": ?4\b/);
});
