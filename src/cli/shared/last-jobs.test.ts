import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listServer } from '../shared/testing/list-server.ts';
import { readLastJobProxies } from './last-jobs.ts';

const kept = { 'sidecar.istio.io/nativeSidecar': 'true' };
const workload = 'shop/CronJob/sum';

test('only the last pod of a CronJob shows its kind of sidecar', async () => {
  const found = [
    [{}, kept],
    [kept, {}],
  ].map((runs) => {
    const pods = runs.map((own, index) => {
      const name = `sum-2990000${index}`;
      const annotations = { 'sidecar.istio.io/status': '{"revision":"a"}', ...own };
      return {
        metadata: { name, namespace: 'shop', annotations, ownerReferences: [{ kind: 'Job', name, controller: true }] },
      };
    });
    return readLastJobProxies(listServer({ pods }), [{ key: workload, kindDependences: ['job'] }]);
  });
  assert.deepEqual(await Promise.all(found), [[{ workload, revision: 'a', isNative: true }], []]);
});
