import assert from 'node:assert/strict';
import { test } from 'node:test';
import { usualPolicy } from '../../core/sidecar/handover/index.ts';
import { ProvenProxies } from './proven-proxies.ts';

const route = { namespace: 'shop', destination: { revision: 'new', image: 'proxyv2:new', address: 'new:15012' } };

for (const [preStop, expected] of [
  [{}, 10_000],
  [{ sleep: { seconds: 30 } }, 40_000],
  [{ sleep: { seconds: 90 } }, 70_000],
  [{ httpGet: {} }, 70_000],
] as const)
  test(`an old proxy with the hook ${JSON.stringify(preStop)} is ended after ${expected} ms`, () => {
    const containers = [{ name: 'istio-proxy', lifecycle: { preStop } }];
    const pod = { metadata: { name: 'web' }, spec: { containers, terminationGracePeriodSeconds: 60 } };
    assert.equal(new ProvenProxies().policyFor(pod, route, usualPolicy).endMs, expected);
  });
