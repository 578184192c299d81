import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listenersOf } from '../../../core/sidecar/handover/index.ts';
import type { ApiServer } from '../../../ports/cluster.ts';
import { newSlowClientsReader } from './slow-clients.ts';

interface Filter {
  readonly namespace?: string;
  readonly labels?: object;
  readonly spec?: object;
  readonly match?: object;
  readonly config?: object;
  readonly isGateway?: boolean;
}

const rows: readonly (readonly [what: string, filter: Filter, warned: readonly string[]])[] = [
  ['another field', { config: { stream_idle_timeout: '60s' } }, ['a', 'b']],
  ['a gateway', { spec: { workloadSelector: {} } }, ['a', 'b']],
  ['the whole mesh', {}, []],
  ['the whole mesh, in camel case', { config: { delayedCloseTimeout: '60s' } }, []],
  ['the first namespace', { namespace: 'a', spec: { workloadSelector: {} } }, ['b']],
  ['all gateways', { match: { context: 'GATEWAY' } }, ['a', 'b']],
  ['all gateways, which move', { match: { context: 'GATEWAY' }, isGateway: true }, []],
  ['one direction', { match: { context: 'SIDECAR_OUTBOUND' } }, ['a', 'b']],
  ['one port', { match: { listener: { portNumber: 80 } } }, ['a', 'b']],
  ['each connection manager', { match: { listener: { filterChain: { filter: {} } } } }, []],
  ['all sidecars, while gateways move', { match: { context: 'SIDECAR_INBOUND' }, isGateway: true }, ['a', 'b']],
  ['one version', { match: { proxy: { proxyVersion: '^1\\.20' } } }, ['a', 'b']],
  ['one revision', { labels: { 'istio.io/rev': 'new' } }, ['a', 'b']],
  ['a deeply nested value', { config: JSON.parse(`${'{"a":'.repeat(20_000)}1${'}'.repeat(20_000)}`) }, ['a', 'b']],
  ['a shorter time', { config: { delayed_close_timeout: '0.1s' } }, ['a', 'b']],
  ['no delay', { config: { delayed_close_timeout: '0s' } }, ['a', 'b']],
];

function proxiesOf(isGateway = false) {
  const containers = [{ name: 'istio-proxy', args: ['proxy', isGateway ? 'router' : 'sidecar'] }];
  return ['old', 'new'].flatMap((each) => listenersOf({ metadata: { name: 'web' }, spec: { containers } }, each));
}

for (const [what, { namespace = 'istio-system', labels, spec, match, config, isGateway }, expected] of rows)
  test(`with an EnvoyFilter for ${what}, a move warns of cut downloads in [${expected.join()}]`, async () => {
    const configPatches = [{ match, patch: { value: { typed_config: config ?? { delayed_close_timeout: '60s' } } } }];
    const filter = { metadata: { name: 'filter', namespace, labels }, spec: { configPatches, ...spec } };
    const send: ApiServer['send'] = async ({ path }) => ({
      status: 200,
      body: { items: path.includes(`/${namespace}/envoyfilters`) ? [filter] : [] },
    });
    const read = newSlowClientsReader({ send });
    const warn = (name: string) => read(name, proxiesOf(isGateway));
    const paths = [await warn('a'), await warn('b')].flat().map(({ path }) => path);
    assert.deepEqual(paths, expected);
  });

test('an account that may not list EnvoyFilters gets no warning of cut downloads', async () => {
  assert.deepEqual(await newSlowClientsReader({ send: async () => ({ status: 403, body: {} }) })('a', proxiesOf()), []);
});
