import assert from 'node:assert/strict';
import { test } from 'node:test';
import { boundSelectors } from './bound-config.ts';
import { gatewayNameKey, revisionKey, selects } from './index.ts';

const labels = { [revisionKey]: 'a' };

for (const [group, kind, expected] of [
  ['gateway.networking.k8s.io', 'BackendTLSPolicy', ['sidecar', 'gateway']],
  ['gateway.networking.x-k8s.io', 'XBackendTrafficPolicy', ['sidecar', 'gateway']],
  ['gateway.networking.k8s.io', 'ReferenceGrant', ['gateway']],
  ['gateway.networking.k8s.io', 'ListenerSet', ['gateway']],
  ['inference.networking.k8s.io', 'InferencePool', ['gateway']],
  ['gateway.networking.k8s.io', 'Gateway', []],
] as const)
  test(`the label of a ${kind} binds it to the revision of: ${expected.join(', ') || 'nothing'}`, () => {
    const found = boundSelectors({ apiVersion: `${group}/v1`, kind, metadata: { labels } });
    const pods = Object.entries({ sidecar: labels, gateway: { ...labels, [gatewayNameKey]: 'web' } });
    const selected = pods.filter(([, own]) =>
      found.some((each) => each.crossesNamespaces && selects(each.selector, own)),
    );
    assert.deepEqual(
      selected.map(([name]) => name),
      expected,
    );
  });
