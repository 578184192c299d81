import assert from 'node:assert/strict';
import { test } from 'node:test';
import { changedSettings, settingsIn } from './revision-settings.ts';

const limits = (all: Record<string, string | number>) => ({ proxy: { resources: { limits: all } } });
const image = (name: string) => ({ proxy: { image: name } });

for (const [from, to, count] of [
  [image('mirror:5000/proxyv2:1.26.0'), image('mirror:5000/proxyv2:1.27.0@sha256:ab'), 0],
  [image('mirror/proxyv2:1.26.0'), image('proxyv2'), 1],
  [image('mirror/proxy:1.26.0-fairway'), image('mirror/proxy:1.27.0'), 1],
  [limits({ cpu: 2, memory: '1Gi' }), limits({ cpu: '2000m', memory: '1G' }), 1],
  [{}, { nativeNftables: false, trustBundleName: '', proxy_init: { forceApplyIptables: false } }, 0],
  [{ nativeNftables: true, caName: 'x', sds: { token: { aud: 'x' } } }, {}, 3],
] as const)
  test(`${JSON.stringify(from)} and ${JSON.stringify(to)} differ in ${count} settings`, () => {
    assert.equal(changedSettings({ from: { values: { global: from } }, to: { values: { global: to } } }).length, count);
  });

test('unknown variables of istiod and its root certificate for JWKS are compared', () => {
  const root = settingsIn({ metadata: { name: 'pilot-jwks-extra-cacerts' }, data: { 'extra.pem': 'x' } });
  const from = { ...root, meshConfig: {}, env: { HTTPS_PROXY: 'p', REVISION: 'a', GOMEMLIMIT: '1' } };
  const changed = changedSettings({ from, to: { meshConfig: {}, env: { REVISION: 'b' } } });
  assert.deepEqual(changed, ['env.HTTPS_PROXY', 'values.pilot.jwksResolverExtraRootCA']);
});
