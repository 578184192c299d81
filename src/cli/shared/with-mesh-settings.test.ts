import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ApiServer } from '../../ports/cluster.ts';
import { leanWorkload } from './lean-workload.ts';
import { withMeshSettings } from './with-mesh-settings.ts';

const off = 'enablePrometheusMerge: false';

for (const [meshes, own, isRejected] of [
  [[off, off], {}, false],
  [[off], { 'prometheus.istio.io/merge-metrics': 'true' }, true],
  [[off, '{}'], {}, true],
  [[], {}, true],
] as const)
  test(`the metrics port 15090 with [${meshes.join()}] and ${JSON.stringify(own)} is rejected: ${isRejected}`, async () => {
    const items = [{ values: '{}' }, ...meshes.map((mesh) => ({ mesh }))].map((data) => ({
      metadata: { name: 'c' },
      data,
    }));
    const send: ApiServer['send'] = ({ path }) =>
      Promise.resolve({ status: 200, body: { items: path.includes('configmaps') ? items : [] } });
    const template = { metadata: { annotations: { 'prometheus.io/port': '15090', ...own } } };
    const workload = leanWorkload({ spec: { template } }, { group: 'apps', kind: 'Deployment' }, ['spec', 'template']);
    const [result] = await withMeshSettings({ send }, [workload]);
    assert.equal(result?.rejections !== undefined, isRejected);
  });
