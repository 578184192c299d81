import assert from 'node:assert/strict';
import { test } from 'node:test';
import { remoteFindings } from './index.ts';

for (const [clientConfig, codes] of [
  [{ service: { path: '/inject' } }, []],
  [{ url: 'https://cluster/inject' }, []],
  [{ service: { path: '/inject/cluster/east/net/n1' } }, ['cluster-remote']],
  [{ url: 'https://istiod.example:15017/inject/:ENV:cluster=east' }, ['cluster-remote']],
] as const)
  test(`the injector ${JSON.stringify(clientConfig)} is ${codes.length === 0 ? 'local' : 'remote'}`, () => {
    const webhooks = [{ name: 'rev.object.sidecar-injector.istio.io', clientConfig }];
    const found = remoteFindings([{ metadata: { name: 'istio-sidecar-injector' }, webhooks }]);
    assert.deepEqual(
      found.map(({ code }) => code),
      codes,
    );
  });
