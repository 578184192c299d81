// Long requests of a moving pod to an endpoint that istiod removes meanwhile (docs/reference/move.md, "Requests to removed endpoints").
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Connection } from '../../src/adapters/kube/connect.ts';
import { clusterDown, kubectl, newNamespace } from '../cluster/kube.ts';
import { client, revisions, startMesh } from '../mesh/support/cluster.ts';
import { endOfLoad } from '../mesh/support/load.ts';
import { RunningMove } from '../move/support/running-move.ts';
import { startWorkloads } from '../move/support/running-workloads.ts';

const [namespace, name] = ['move-unlisted', 'slow'];
const [older, newer] = revisions;
let connection: Connection;

before(async () => {
  connection = await startMesh();
  await newNamespace(namespace);
  await startWorkloads({ namespace, revision: older }, [
    { name, kind: 'Deployment', sidecar: 'native', traffic: 'kept connections', env: { DELAY_MS: '40000' } },
  ]);
});
after(() => {
  kubectl(['delete', 'namespace', namespace, '--wait=false']);
  clusterDown(connection);
});

const request = () => client(`/load?name=${name}&kind=http1&url=http://${name}/&perSecond=10&most=1`, namespace);

/** Removes the endpoint for some seconds, and returns the lost requests. The server's proxy then drains its listener, which ends requests after 45 s. */
async function lostAfterRemoval(): Promise<readonly string[]> {
  for (const value of ['none', null]) {
    await sleep(3000);
    const patch = JSON.stringify({ spec: { selector: { selects: value } } });
    kubectl(['-n', namespace, 'patch', 'service', name, '--type=merge', '-p', patch]);
  }
  return (await endOfLoad(name, namespace)).lost;
}

test('neither the old proxy nor the bridge ends during a request to a removed endpoint', async () => {
  await request();
  const running = new RunningMove('pod/client', '-n', namespace, '--to', newer, '--wait-for-connections', '45s');
  await running.reaches('the last connections have ended');
  assert.deepEqual(await lostAfterRemoval(), [], 'the old proxy');
  await running.reaches("until the pod's own proxy is ready");
  await request();
  assert.deepEqual(await lostAfterRemoval(), [], 'the bridge');
  const { status, text } = await running.result();
  assert.equal(status, 0, text);
});
