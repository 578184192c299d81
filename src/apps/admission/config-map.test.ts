import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ClusterResponse } from '../../ports/cluster.ts';
import { configMapFiles } from '../shared/config-map.ts';
import { fakeCluster } from './testing/fake-cluster.ts';

const rules = (revision: string) => ({ data: { 'rollouts.yml': `production: {${revision}: 100}\n` } });
const place = { namespace: 'fairway-system', name: 'fairway-config' };

async function read(answers: ClusterResponse[], isRequired = true) {
  const warned: object[] = [];
  const none = (): void => {};
  const log = { debug: none, info: none, warn: (fields: object) => void warned.push(fields), error: none };
  const cluster = fakeCluster(() => answers.shift() ?? { status: 500, body: {} });
  return { cluster, warned, files: await configMapFiles({ cluster, ...place, retryMs: 1, log, isRequired }) };
}

test('the ConfigMap is read when the API server answers, then watched; its deletion is a change', async () => {
  const { cluster, warned, files } = await read([
    { status: 503, body: {} },
    { status: 200, body: rules('a-1') },
  ]);
  assert.deepEqual(warned, [{ configMap: 'fairway-system/fairway-config', error: 'HTTP 503' }]);
  assert.deepEqual(await files.ruleFiles(), rules('a-1').data);
  let changes = 0;
  files.onRuleFiles?.(() => void changes++);
  cluster.put('configmaps/fairway-config', { metadata: { uid: '1' }, ...rules('b-2') });
  assert.deepEqual([changes, await files.ruleFiles()], [1, rules('b-2').data]);
  cluster.remove('configmaps/fairway-config', 'earlier');
  assert.deepEqual(await files.ruleFiles(), rules('b-2').data);
  cluster.remove('configmaps/fairway-config', '1');
  assert.deepEqual([changes, await files.ruleFiles()], [2, {}]);
  files.stop();
});

test('an optional ConfigMap may be created later', async () => {
  const { cluster, files } = await read([{ status: 404, body: {} }], false);
  assert.deepEqual(await files.ruleFiles(), {});
  cluster.put('configmaps/fairway-config', { metadata: { uid: '1' }, ...rules('b-2') });
  assert.deepEqual(await files.ruleFiles(), rules('b-2').data);
  files.stop();
});

test('a missing ConfigMap is an error', async () => {
  await assert.rejects(read([{ status: 404, body: {} }]), /there is no ConfigMap fairway-system\/fairway-config/);
});

test('a command that runs once does not wait for a ConfigMap that it may not read', async () => {
  const none = (): void => {};
  const log = { debug: none, info: none, warn: () => assert.fail('it waits'), error: none };
  const cluster = fakeCluster(() => ({ status: 403, body: {} }));
  const reading = configMapFiles({ cluster, ...place, retryMs: undefined, log, isRequired: true });
  await assert.rejects(reading, /cannot read the ConfigMap fairway-system\/fairway-config: HTTP 403/);
});
