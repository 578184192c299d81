import assert from 'node:assert/strict';
import { test } from 'node:test';
import { injectedPod } from '../../core/sidecar/handover/testing/pod.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { countRunning, readProxies, withRunning } from './read-running.ts';

test('the inventory shows that a custom kind only has the name of a built-in one', async () => {
  const ownerReferences = [{ apiVersion: 'apps.kruise.io/v1beta1', kind: 'StatefulSet', name: 'db', controller: true }];
  const proxies = await readProxies({} as ApiServer, [
    { metadata: { ...injectedPod('a-1').metadata, ownerReferences } },
  ]);
  const [workload] = withRunning([], countRunning(proxies, []), () => undefined);
  assert.deepEqual([workload?.kind, workload?.controllerKind], ['StatefulSet', 'StatefulSet.apps.kruise.io']);
});
