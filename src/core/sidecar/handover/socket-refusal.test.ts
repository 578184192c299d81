import assert from 'node:assert/strict';
import { test } from 'node:test';
import { proxyOf } from './pod.ts';
import { bridgeRefusal } from './refusal.ts';
import { injectedPod } from './testing/pod.ts';

for (const [source, readOnly, isRefused] of [
  ['emptyDir', false, false],
  ['emptyDir', true, true],
  ['persistentVolumeClaim', false, true],
  ['hostPath', false, true],
] as const)
  test(`a pod with a ${readOnly ? 'read-only' : 'writable'} ${source} for the proxy's data ${isRefused ? 'does not move' : 'moves'}`, () => {
    const own = proxyOf(injectedPod('a')) ?? assert.fail();
    const proxy = { ...own, volumeMounts: [{ name: 'wasm', mountPath: '/var/lib/istio/data', readOnly }] };
    const spec = { containers: [{ name: 'app' }], initContainers: [proxy], volumes: [{ name: 'wasm', [source]: {} }] };
    const refusal = bridgeRefusal(injectedPod('a', { spec }), { revision: 'b', image: 'b', address: '' });
    assert.equal(refusal?.because.includes('/var/lib/istio/data') === true, isRefused);
  });
