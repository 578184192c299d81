import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ApiServer } from '../../ports/cluster.ts';
import { newSlowClientsReader } from './slow-clients.ts';

for (const [what, namespace, field, more, expected] of [
  ['another field', 'istio-system', 'stream_idle_timeout', {}, ['a']],
  ['a gateway', 'istio-system', 'delayed_close_timeout', { workloadSelector: {} }, ['a']],
  ['the whole mesh', 'istio-system', 'delayed_close_timeout', {}, []],
  ['the whole mesh, in camel case', 'istio-system', 'delayedCloseTimeout', {}, []],
  ['the first namespace', 'a', 'delayed_close_timeout', { workloadSelector: {} }, ['b']],
] as const)
  test(`with an EnvoyFilter for ${what}, a move warns of cut downloads in [${expected.join()}]`, async () => {
    const configPatches = [{ patch: { value: { typed_config: { [field]: '60s' } } } }];
    const filter = { metadata: { name: 'filter', namespace }, spec: { configPatches, ...more } };
    const send: ApiServer['send'] = async ({ path }) => ({
      status: 200,
      body: { items: path.includes(`/${namespace}/envoyfilters`) ? [filter] : [] },
    });
    const warn = newSlowClientsReader({ send });
    const paths = [await warn('a'), await warn('b'), await warn('c')].flat().map(({ path }) => path);
    assert.deepEqual(paths, expected);
  });

test('an account that may not list EnvoyFilters gets no warning of cut downloads', async () => {
  assert.deepEqual(await newSlowClientsReader({ send: async () => ({ status: 403, body: {} }) })('a'), []);
});
