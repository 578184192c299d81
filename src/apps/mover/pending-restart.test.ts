import assert from 'node:assert/strict';
import { test } from 'node:test';
import { drainedAnnotations } from '../../core/sidecar/handover/testing/pod.ts';
import { Claim } from './claim.ts';
import type { PodMove } from './move-context.ts';
import { PodChanges } from './pod-changes.ts';
import { PodClient } from './pod-client.ts';

for (const [restartedMs, isSent] of [
  [undefined, true],
  [1, false],
] as const)
  for (const step of [{ kind: 'drain', proxy: 'istio-proxy' }, { kind: 'restart' }] as const)
    test(`the step ${step.kind} ${isSent ? 'drains the proxy' : 'does not drain a proxy whose restart is pending'}`, async () => {
      const annotations = drainedAnnotations(restartedMs);
      const pod = {
        metadata: { name: 'web', annotations },
        spec: { containers: [{ name: 'istio-proxy', image: 'a' }] },
        status: { containerStatuses: [{ name: 'istio-proxy', containerID: 'old' }] },
      };
      const methods: string[] = [];
      const podHttp = ({ method }: { readonly method: string }) => {
        methods.push(method);
        return Promise.resolve({ status: 200, body: 'listener_manager.listener_stopped: 1\n' });
      };
      const cluster = { send: () => Promise.resolve({ status: 200, body: pod }), follow: () => assert.fail() };
      const move: PodMove = {
        namespace: 'shop',
        name: 'web',
        destination: { revision: 'b', image: 'b', address: '' },
        injected: pod,
      };
      const client = new PodClient({ cluster, podHttp }, move);
      await new PodChanges(client, new Claim(client, () => 2), move, () => 2).act(step, pod);
      assert.equal(methods.includes('POST'), isSent);
    });
