import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readRunningKindProblems } from './running-kinds.ts';
import { listServer } from './testing/list-server.ts';

const [app, proxy, vault] = [{ name: 'app' }, { name: 'istio-proxy' }, { name: 'vault-agent-init' }];
const ownedBy = (kind: string) => ({
  name: 'web',
  namespace: 'shop',
  ownerReferences: [{ kind, name: 'web', controller: true }],
});
const kinds = new Map(Object.entries({ classic: false, native: true }));
const key = 'shop/Deployment/web';

for (const [to, spec, expected] of [
  ['classic', { initContainers: [proxy, vault], containers: [app] }, /run before a classic sidecar/],
  ['native', { initContainers: [vault], containers: [app, proxy] }, /run after the native sidecar/],
  ['classic', { initContainers: [proxy], containers: [app], restartPolicy: 'Never' }, /keeps them running/],
  ['classic', { initContainers: [{ name: 'istio-init' }, proxy], containers: [app] }, undefined],
  ['classic', { initContainers: [vault], containers: [app, proxy] }, undefined],
  ['native', { initContainers: [vault], containers: [proxy] }, undefined],
  ['native', { initContainers: [vault], containers: [app] }, undefined],
] as const)
  test(`two pods with ${JSON.stringify(spec)} before ${to} sidecars`, async () => {
    const pod = { metadata: ownedBy('ReplicaSet'), spec };
    const cluster = listServer({ pods: [pod, pod], replicasets: [{ metadata: ownedBy('Deployment') }] });
    const changes = [{ namespace: 'shop', from: to === 'native' ? 'classic' : 'native', to }];
    const read = (...reported: string[]) =>
      readRunningKindProblems(cluster, changes, { kinds, reported: new Set(reported) });
    const found = (await read()).map(({ path, message }) => [path, expected?.test(message)]);
    assert.deepEqual([found, await read(key)], [expected ? [[key, true]] : [], []]);
  });
