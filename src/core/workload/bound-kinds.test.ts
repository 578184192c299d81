import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { JsonObject } from '../std/json.ts';
import { boundSelectors } from './bound-config.ts';
import { gatewayNameKey, type Labels, revisionKey, selects } from './index.ts';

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

const target = { kind: 'Gateway', name: 'web' };
const configPatches = [{ match: { proxy: { proxyVersion: '^1' } } }];

for (const [group, kind, spec, expected] of [
  ['security.istio.io', 'AuthorizationPolicy', { targetRefs: [target] }, [false, true]],
  ['security.istio.io', 'AuthorizationPolicy', { targetRef: target }, [false, true]],
  ['security.istio.io', 'AuthorizationPolicy', { targetRefs: [] }, [true, true]],
  ['networking.istio.io', 'EnvoyFilter', { targetRefs: [target], configPatches }, [false, true]],
  ['gateway.networking.k8s.io', 'BackendTLSPolicy', { targetRefs: [target] }, [true, true]],
] as const)
  test(`a ${kind} with ${JSON.stringify(spec)} ${expected[0] ? 'selects' : 'does not select'} sidecars`, () => {
    const object = { apiVersion: `${group}/v1`, kind, metadata: { labels }, spec };
    const found = boundSelectors(object as unknown as JsonObject);
    const isSelected = (own: Labels) => found.some((each) => selects(each.selector, own));
    assert.deepEqual([labels, { ...labels, [gatewayNameKey]: 'web' }].map(isSelected), expected);
  });

const ingress = { ...labels, [gatewayNameKey]: 'web' };
const waypoint = { ...ingress, 'gateway.istio.io/managed': 'istio.io-mesh-controller' };

for (const [group, kind, targetKind, expected] of [
  ['security.istio.io', 'AuthorizationPolicy', 'Service', ['waypoint']],
  ['security.istio.io', 'RequestAuthentication', 'ServiceEntry', ['waypoint']],
  ['networking.istio.io', 'EnvoyFilter', 'Service', ['waypoint']],
  ['security.istio.io', 'AuthorizationPolicy', 'Gateway', []],
] as const)
  test(`in other namespaces, a ${kind} for a ${targetKind} applies to: ${expected.join() || 'nothing'}`, () => {
    const spec = { targetRefs: [{ kind: targetKind, name: 'web' }], configPatches };
    const found = boundSelectors({ apiVersion: `${group}/v1`, kind, metadata: { labels }, spec });
    const selected = Object.entries({ sidecar: labels, ingress, waypoint }).filter(([, own]) =>
      found.every((each) => each.crossesNamespaces && selects(each.selector, own)),
    );
    assert.deepEqual(
      selected.map(([name]) => name),
      expected,
    );
  });
