import assert from 'node:assert/strict';
import { test } from 'node:test';
import { bridgeFor } from './bridge.ts';
import { bridgePorts } from './bridge-ports.ts';
import type { Container, Pod } from './pod.ts';

const config = { name: 'PROXY_CONFIG', value: '{}' };
const podWith = (proxy: Partial<Container>): Pod => ({
  metadata: { name: 'web' },
  spec: { containers: [{ name: 'istio-proxy', args: ['proxy', 'sidecar'], env: [config], ...proxy }] },
});
const usual = podWith({});
const afterBridge = (state: object): Pod => ({
  ...usual,
  spec: { ...usual.spec, ephemeralContainers: [bridgeFor(usual, usual)] },
  status: { ephemeralContainerStatuses: [{ name: 'fairway-proxy-1', state }] },
});

for (const [what, pod, port] of [
  ['a sidecar', usual, 15008],
  ['a gateway', podWith({ args: ['proxy', 'router'] }), 15201],
  ['a sidecar with HBONE', podWith({ env: [config, { name: 'ISTIO_META_ENABLE_HBONE', value: 'true' }] }), 15201],
  ['a sidecar without it', podWith({ env: [config, { name: 'ISTIO_META_ENABLE_HBONE', value: 'false' }] }), 15008],
  ['a pod whose last bridge runs', afterBridge({ running: {} }), 15204],
  ['a pod whose last bridge has ended', afterBridge({ terminated: { exitCode: 0 } }), 15008],
] as const)
  test(`the bridge of ${what} has the status port ${port}`, () =>
    assert.equal(bridgePorts(bridgeFor(pod, usual)).status, port));
