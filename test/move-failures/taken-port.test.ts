// A pod in which another socket has the status port of the bridge (docs/reference/move.md, "The status port of a bridge").
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import type { Connection } from '../../src/adapters/kube/connect.ts';
import { clusterDown, kubectl, newNamespace, until } from '../cluster/kube.ts';
import { podsOf, revisions, startMesh } from '../mesh/support/cluster.ts';
import { RunningMove } from '../move/support/running-move.ts';
import { startLoads, startWorkloads, stopLoads } from '../move/support/running-workloads.ts';
import type { Workload } from '../move/support/workloads.ts';

const [namespace, name] = ['move-taken-port', 'taken'];
const [older, newer] = revisions;
const listen = "import net from 'node:net'; net.createServer((socket) => socket.destroy()).listen(15008)";
const env = { NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(listen)}` };
const workloads: readonly Workload[] = [
  { name, kind: 'Deployment', sidecar: 'native', traffic: 'kept connections', env },
];
let connection: Connection;

before(async () => {
  connection = await startMesh();
  await newNamespace(namespace);
  await startWorkloads({ namespace, revision: older }, workloads);
  await startLoads(namespace, workloads, { pace: 0.5 });
});
after(() => {
  kubectl(['delete', 'namespace', namespace, '--wait=false']);
  clusterDown(connection);
});

test('the move fails before it closes the old proxy, and ends the bridge', async () => {
  const { status, text } = await new RunningMove(`deployment/${name}`, '-n', namespace, '--to', newer).result();
  assert.match(text, /does not answer on port 15008/);
  assert.equal(status, 1, text);
  const pod = () => podsOf(name, namespace)[0];
  await until(
    'the bridge has ended',
    () => pod()?.status.ephemeralContainerStatuses?.[0]?.state?.terminated !== undefined,
  );
  assert.equal(pod()?.metadata.labels['istio.io/rev'], older);
  assert.deepEqual((await stopLoads(namespace, workloads)).get(name)?.lost, []);
});
