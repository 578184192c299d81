import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Pod } from '../../core/sidecar/handover/index.ts';
import { injectedPod } from '../../core/sidecar/handover/testing/pod.ts';
import { readReplicaRefusal } from './replicas.ts';

const ownerReferences = [{ kind: 'ReplicaSet', name: 'web', uid: 'u', controller: true }];

for (const [from, to, isRefused, isBackward = false] of [
  [['1-25-2', 'proxyv2'], ['1-26-0', 'proxyv2'], true],
  [['1-26-0', 'proxyv2'], ['1-25-2', 'proxyv2'], false],
  [['stable', 'proxyv2:1.25.2'], ['canary', 'proxyv2:1.26.0'], true],
  [['canary', 'proxyv2:1.26.0'], ['stable', 'proxyv2:1.25.2'], false],
  [['green', 'proxyv2'], ['blue', 'proxyv2'], true],
  [['blue', 'proxyv2'], ['green', 'proxyv2'], false, true],
] as const)
  test(`an unready replica with ${to[0]} ${isRefused ? 'stops' : 'does not stop'} a move from ${from[0]}`, async () => {
    const pod: Pod = {
      ...injectedPod(from[0], { metadata: { name: 'web-1', ownerReferences } }),
      spec: { containers: [{ name: 'istio-proxy', image: from[1] }] },
    };
    const other = injectedPod(to[0], { metadata: { name: 'web-2', ownerReferences }, status: { conditions: [] } });
    const destination = { revision: to[0], image: to[1], address: '' };
    const move = { namespace: 'shop', name: 'web-1', destination, injected: other, isBackward };
    assert.equal((await readReplicaRefusal(pod, move, async () => [other])) !== undefined, isRefused);
  });
