import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readLastJobProxies } from './last-jobs.ts';
import { listServer } from './testing/list-server.ts';

const ownedBy = (kind: string) => ({
  name: 'sum',
  namespace: 'shop',
  ownerReferences: [{ kind, name: 'sum', controller: true }],
});

test('only the newest pod of a CronJob shows its sidecar', async () => {
  const pods = [2, 3, 1].map((day) => {
    const annotations = {
      'sidecar.istio.io/status': `{"revision":"r${day}","initContainers":["istio-proxy"]}`,
    };
    return { metadata: { ...ownedBy('Job'), annotations, creationTimestamp: `2027-01-0${day}T00:00:00Z` } };
  });
  const read = (kind: string) => readLastJobProxies(listServer({ pods, jobs: [{ metadata: ownedBy(kind) }] }));
  assert.deepEqual(await read('CronJob'), [{ workload: 'shop/CronJob/sum', revision: 'r3', isNative: true }]);
  assert.deepEqual(await read('ScaledJob'), []);
});
