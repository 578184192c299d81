// Callers that use their idle connections just when a proxy ends (docs/reference/move.md, "Idle connections").
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import type { Connection } from '../../src/adapters/kube/connect.ts';
import { apply, clusterDown, kubectl, newNamespace } from '../cluster/kube.ts';
import { client, revisions, startMesh } from '../mesh/support/cluster.ts';
import { endOfLoad } from '../mesh/support/load.ts';
import { idleTimeoutOf } from '../move/support/manifests.ts';
import { RunningMove } from '../move/support/running-move.ts';
import { startWorkloads } from '../move/support/running-workloads.ts';

const [namespace, name] = ['move-idle', 'bursts'];
const [older, newer] = revisions;
let connection: Connection;

before(async () => {
  connection = await startMesh();
  await newNamespace(namespace);
  apply(idleTimeoutOf(name, namespace));
  await startWorkloads({ namespace, revision: older }, [
    { name, kind: 'Deployment', sidecar: 'native', traffic: 'kept connections', env: { DELAY_MS: '3000' } },
  ]);
});
after(() => {
  kubectl(['delete', 'namespace', namespace, '--wait=false']);
  clusterDown(connection);
});

/** Sends 60 requests that overlap, so each needs its own connection. Returns the lost ones. */
async function burst(): Promise<readonly string[]> {
  await client(`/load?name=${name}&kind=http1&url=http://${name}/&perSecond=300&most=60`, namespace);
  return (await endOfLoad(name, namespace)).lost;
}

// Without the DestinationRule, the last burst loses some requests.
test('callers with an idleTimeout of 2 s lose no request in a burst at the end of a proxy', async () => {
  assert.deepEqual(await burst(), []);
  const running = new RunningMove(`deployment/${name}`, '-n', namespace, '--to', newer);
  for (const step of ["until the pod's own proxy is ready", 'ending the second proxy']) {
    await running.reaches(step);
    assert.deepEqual(await burst(), [], step);
  }
  const { status, text } = await running.result();
  assert.equal(status, 0, text);
});
