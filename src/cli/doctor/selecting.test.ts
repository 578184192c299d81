import assert from 'node:assert/strict';
import { test } from 'node:test';
import { proxyVersions } from '../../core/rollout/fleet/index.ts';
import type { Cluster } from '../../ports/cluster.ts';
import { listServer } from '../shared/testing/list-server.ts';
import { pod } from '../testing/mesh-objects.ts';
import { type LostOptions, readLost } from './selecting.ts';

for (const owner of ['Cluster/db', 'StatefulSet/db'])
  test(`a policy for only the old revision loses the running pods of ${owner}`, async () => {
    const policy = { metadata: { name: 'deny', namespace: 'shop', labels: { 'istio.io/rev': '1-25-2' } } };
    const cluster = listServer({ authorizationpolicies: [policy] }) as Cluster;
    const known = { workloads: [], pods: [pod('shop/db-1', owner, '1-25-2')], versions: proxyVersions(undefined) };
    const counts = ['1-25-2', '1-26-0'].map(async (revision) => {
      const options = { ...known, rules: { revisionOf: () => revision } } as unknown as LostOptions;
      return (await readLost(cluster, options)).lost?.length;
    });
    assert.deepEqual(await Promise.all(counts), [0, 1]);
  });
