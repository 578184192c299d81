import assert from 'node:assert/strict';
import { test } from 'node:test';
import { drainedMetadata, isRestartPending, type Pod, publicationStep } from './index.ts';
import { drainedAnnotations } from './testing/pod.ts';

/** A ready pod whose own proxy is drained. */
function podWith(restartedMs?: number): Pod {
  const annotations = drainedAnnotations(restartedMs);
  const containerStatuses = [{ name: 'istio-proxy', containerID: 'old' }];
  return {
    metadata: { name: 'web', annotations },
    spec: { containers: [] },
    status: { conditions: [{ type: 'Ready', status: 'True' }], containerStatuses },
  };
}

for (const [when, restartedMs, restart, isNew, hasSettled, expected] of [
  ['no restart is near', undefined, 'ahead', false, true, 'restore'],
  ['an earlier call has ordered the restart', 1, 'ahead', false, true, 'renew'],
  ['this call has published the pod for its restart', undefined, 'reached', false, true, undefined],
  ['this call has ordered the restart', 1, 'ordered', false, true, 'renew'],
  ['the new proxy has just started', 1, 'ordered', true, false, undefined],
  ['the new proxy has settled', 1, 'ordered', true, true, 'restore'],
] as const)
  test(`the step for published Services is ${expected ?? 'none'} if ${when}`, () => {
    assert.equal(publicationStep(podWith(restartedMs), { restart, isNew, hasSettled }), expected);
  });

for (const [containerID, expected] of [
  ['old', true],
  ['next', false],
] as const)
  test(`after the ${containerID} container is drained, the last restart ${expected ? 'is' : 'is not'} pending`, () => {
    const pod = { ...podWith(1), status: { containerStatuses: [{ name: 'istio-proxy', containerID }] } };
    assert.equal(isRestartPending({ ...pod, metadata: { ...pod.metadata, ...drainedMetadata(pod) } }), expected);
  });
