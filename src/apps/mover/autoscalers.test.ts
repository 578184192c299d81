import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Cluster } from '../../ports/cluster.ts';
import { readAutoscalerWarnings } from './autoscalers.ts';

for (const [what, status, type, pod, count] of [
  ['measures whole pods', 200, 'Resource', 'web-1a-x', 1],
  ['measures one container', 200, 'ContainerResource', 'web-1a-x', 0],
  ['scales another workload', 200, 'Resource', 'db-0', 0],
  ['may not be listed', 403, 'Resource', 'web-1a-x', 0],
] as const)
  test(`warnings of an autoscaler that ${what}`, async () => {
    const items = [{ spec: { scaleTargetRef: { name: 'web' }, metrics: [{ type }] } }];
    const cluster = { send: () => Promise.resolve({ status, body: { items } }) } as unknown as Cluster;
    assert.equal((await readAutoscalerWarnings(cluster, 'shop', [pod])).length, count);
  });

test('the long target of another autoscaler is not kept, and a target is named once', async () => {
  const items = ['x'.repeat(100_000), 'web', 'web'].map((name) => ({
    spec: { scaleTargetRef: { name }, metrics: [{ type: 'Resource' }] },
  }));
  const cluster = { send: () => Promise.resolve({ status: 200, body: { items } }) } as unknown as Cluster;
  const [warning] = await readAutoscalerWarnings(cluster, 'shop', ['web-1a-x']);
  assert.match(warning?.message ?? '', /autoscalers of web, which/);
});
