// Most meshes begin with an istiod without a revision. Its pods do not name their control plane, because its address is Istio's default.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import type { Connection } from '../../src/adapters/kube/connect.ts';
import { clusterDown, fairway, kubectl, newNamespace, runRig } from '../cluster/kube.ts';
import { envoys, proxyOf, revisions, startMesh } from '../mesh/support/cluster.ts';
import { podsIn, startLoads, startWorkloads, stopLoads } from '../move/support/running-workloads.ts';
import { everyKind } from '../move/support/workloads.ts';

const namespace = 'move-default';
const workloads = everyKind.filter(({ name }) => name === 'single');
const [older, newer] = revisions;
let connection: Connection;

before(async () => {
  connection = await startMesh();
  runRig('istio', 'default', envoys[older]);
  await newNamespace(namespace);
});
after(() => {
  kubectl(['delete', 'namespace', namespace, '--wait=false']);
  kubectl(['delete', 'mutatingwebhookconfigurations', '-l', 'istio.io/rev=default']);
  clusterDown(connection);
});

test('pods of the revision default move to another one and back, and lose no request', async () => {
  await startWorkloads({ namespace, revision: 'default' }, workloads);
  await startLoads(namespace, workloads);
  for (const [flags, revision] of [
    [['--to', newer], newer],
    [['--back'], 'default'],
  ] as const) {
    const { status, stdout, stderr } = await fairway('move', '-n', namespace, ...flags);
    assert.equal(status, 0, stdout + stderr);
    const images = podsIn(namespace).map((pod) => proxyOf(pod)?.image);
    assert.deepEqual(images, [`rig.test/proxyv2:${revision}`, `rig.test/proxyv2:${revision}`]);
  }
  const losses = [...(await stopLoads(namespace, workloads))].flatMap(([, { lost }]) => lost);
  assert.deepEqual(losses, []);
});
