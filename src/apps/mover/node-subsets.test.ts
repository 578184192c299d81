import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Pod } from '../../core/sidecar/handover/index.ts';
import { injectedPod } from '../../core/sidecar/handover/testing/pod.ts';
import type { Cluster } from '../../ports/cluster.ts';
import { readPermission } from './read-permission.ts';
import { readRevertedServices } from './reverted-services.ts';

function podOn(nodeName: string): Pod {
  const pod = injectedPod('old', { metadata: { name: `web-${nodeName}`, labels: { app: 'web' } } });
  return { ...pod, spec: { ...pod.spec, nodeName } };
}

const ownerReferences = [{ apiVersion: 'example.test/v1', kind: 'Cache', name: 'web', controller: true }];
const service = { metadata: { name: 'web', ownerReferences }, spec: { selector: { app: 'web' } } };
const rule = { spec: { host: 'web', subsets: [{ labels: { 'kubernetes.io/hostname': 'a' } }] } };

for (const [destinationrules, expected] of [
  [[rule], ['publish', 'service-reverted']],
  [[], ['now']],
] as const)
  test(`with ${destinationrules.length} subsets for a pod's node and a replica on another node, the results are ${expected.join(' and ')}`, async () => {
    const lists = { pods: [podOn('a'), podOn('b')], services: [service], destinationrules };
    const send = async ({ path }: { readonly path: string }) => {
      const [, items = []] = Object.entries(lists).find(([plural]) => path.includes(`/${plural}`)) ?? [];
      return { status: 200, body: { items } };
    };
    const cluster = { send } as unknown as Cluster;
    const request = {
      namespace: 'shop',
      restarting: new Set<string>(),
      nowMs: () => Date.UTC(2030, 0),
      isRescue: true,
    };
    const { permission } = await readPermission(cluster, podOn('a'), request);
    const problems = await readRevertedServices(cluster, 'shop', podOn('a'));
    assert.deepEqual([permission.kind, ...problems.map(({ code }) => code)], expected);
  });
