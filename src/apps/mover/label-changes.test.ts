import assert from 'node:assert/strict';
import { test } from 'node:test';
import { refreshKey, sharedControlPlaneRisks } from '../../core/sidecar/handover/index.ts';
import { injectedPod } from '../../core/sidecar/handover/testing/pod.ts';
import type { Cluster } from '../../ports/cluster.ts';
import { movePod } from './move-pod.ts';
import { SimulatedPod } from './testing/simulated-pod.ts';

/** The open ports of the pod each time that the move sets the label. */
async function refreshesAfter(labels: object): Promise<readonly (readonly number[])[]> {
  const pod = new SimulatedPod();
  const context = pod.context();
  const refreshes: (readonly number[])[] = [];
  const send: Cluster['send'] = async (request) => {
    const answer = await context.cluster.send(request);
    if (pod.metadata.labels?.[refreshKey] !== undefined) refreshes.push(pod.open);
    return answer;
  };
  const { kind } = await movePod({ ...context, cluster: { ...context.cluster, send } }, pod.move, (step) => {
    if (step.kind === 'restart') void send({ method: 'PATCH', path: '/pod', body: { metadata: { labels } } });
  });
  assert.equal(kind, 'done');
  return refreshes;
}

test('after a change of labels, istiod gets a reason to update the only proxy that is left', async () => {
  assert.deepEqual(await refreshesAfter({ role: 'primary' }), [[15000]]);
  assert.deepEqual(await refreshesAfter({}), []);
});

test("a bridge that stays on the control plane of the pod's own proxy gets a warning", () => {
  const codesFor = (address: string) =>
    sharedControlPlaneRisks(injectedPod('a'), 'shop', address).map(({ code }) => code);
  assert.deepEqual([codesFor('istiod-a:15012'), codesFor('istiod-b:15012')], [['bridge-stays'], []]);
});
