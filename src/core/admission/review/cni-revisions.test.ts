import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ProvenKinds } from './proven-kinds.ts';

const owner = { group: 'apps', kind: 'ReplicaSet', name: 'web', namespace: 'shop', uid: 'u', createdMs: 0 };
const ownerReferences = [{ ...owner, apiVersion: 'apps/v1', controller: true }];
const plugin = { namespace: 'kube-system', labels: { 'k8s-app': 'istio-cni-node' } };

function podIn(namespace: string, init: string, revision = 'new') {
  const status = { revision, initContainers: [`istio-${init}`], containers: ['istio-proxy'] };
  return { namespace, annotations: { 'sidecar.istio.io/status': JSON.stringify(status) } };
}

for (const [what, init, others, isKept] of [
  ['no sign of the plugin', 'init', [], true],
  ['the plugin, and no pod of the new revision', 'init', [plugin], false],
  ['the plugin, which the new revision does not use', 'init', [plugin, podIn('a', 'init')], true],
  ['a new revision with the plugin', 'init', [podIn('a', 'validation')], false],
  ['the plugin in both revisions', 'validation', [plugin, podIn('a', 'validation')], true],
  ['a later pod of the old revision', 'init', [plugin, podIn('a', 'init'), podIn('a', 'init', 'old')], true],
  ['a forged plugin', 'init', [{ ...plugin, namespace: 'x' }], true],
  ['forged pods', 'init', [podIn('a', 'init'), podIn('x', 'validation'), podIn('x', 'validation')], true],
  ['a pod of its own namespace', 'init', [podIn('a', 'init'), podIn('shop', 'validation')], false],
] as const)
  test(`with ${what}, a classic sidecar is kept: ${isKept}`, () => {
    const kinds = new ProvenKinds({ get: () => owner, synced: () => true });
    for (const metadata of [{ ...podIn('shop', init, 'old'), ownerReferences }, ...others]) kinds.put({ metadata });
    assert.equal(kinds.of({ ...owner, templateHash: '' }, 'new')?.losesNetwork !== true, isKept);
  });
