// `fairway move` on a real node: the running pods of a namespace get the proxies of another revision, and go back, while they serve requests.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import type { Connection } from '../../src/adapters/kube/connect.ts';
import { apply, clusterDown, fairway, kubectl, newNamespace } from '../cluster/kube.ts';
import { type Pod, proxyOf, type Revision, revisions, startMesh, useAgent } from '../mesh/support/cluster.ts';
import { idleTimeoutOf } from './support/manifests.ts';
import { podsIn, startLoads, startWorkloads, stopLoads } from './support/running-workloads.ts';
import { everyKind } from './support/workloads.ts';

const namespace = 'move';
/** Its client does not move. */
const callers = 'move-callers';
/** The client that moves calls these. It does not retry, so its pod sets `tcp_migrate_req` (docs/reference/move.md, "New connections"). */
const calledByMovedClient = everyKind.filter(({ traffic }) => ['kept connections', 'gRPC streams'].includes(traffic));
const calledByOther = everyKind.filter((each) => !calledByMovedClient.includes(each));
// With more load or more moves at once, bridges on a slow machine get too little processor time (docs/reference/move.md, "CPU time").
const [pace, parallel] = [0.5, '3'];
const [older, newer] = revisions;
let connection: Connection;

before(async () => {
  connection = await startMesh();
  kubectl(['delete', 'mutatingwebhookconfiguration', 'fairway-1-krispr', '--ignore-not-found']); // of another suite on the same rig
  useAgent('fairway', newer);
  await newNamespace(namespace);
  await newNamespace(callers);
  // On a busy node, slow responses make callers use the spare connections of their pools.
  apply(...everyKind.map(({ name }) => idleTimeoutOf(name, namespace)));
});
after(() => {
  useAgent('istio', newer);
  kubectl(['delete', 'namespace', namespace, callers, '--wait=false']);
  clusterDown(connection);
});

test("all kinds of workloads move from Istio's agent to Fairway's and back: no request is lost, no application restarts", async () => {
  await startWorkloads({ namespace, revision: older, clientMigrates: true }, everyKind);
  await startWorkloads({ namespace: callers, revision: older }, []);
  await startLoads(namespace, calledByMovedClient, { pace });
  await startLoads(namespace, calledByOther, { pace, from: callers });
  const applications = podsIn(namespace).map(applicationOf);
  let log = '';
  for (const [flags, revision] of [
    [['--to', newer], newer],
    [['--back'], older],
  ] as const) {
    const { status, stdout, stderr } = await fairway('move', '-n', namespace, '--parallel', parallel, ...flags);
    assert.equal(status, 0, stdout + stderr);
    log += stdout;
    const pods = podsIn(namespace);
    assert.deepEqual(
      pods.map(revisionOf),
      pods.map((pod) => [revision, imageFor(pod, revision)]),
    );
    assert.deepEqual(pods.map(applicationOf), applications);
  }
  const results = [...(await stopLoads(namespace, calledByMovedClient)), ...(await stopLoads(callers, calledByOther))];
  const losses = results.flatMap(([name, { lost }]) => lost.map((why) => `${name}: ${why}`));
  assert.deepEqual(losses, [], log);
});

function revisionOf(pod: Pod): readonly (string | undefined)[] {
  return [pod.metadata.labels['istio.io/rev'], proxyOf(pod)?.image];
}

function imageFor({ metadata }: Pod, revision: Revision): string {
  return metadata.annotations['sidecar.istio.io/proxyImage'] ?? `rig.test/proxyv2:${revision}`;
}

/** The container of the application, which has another ID after a restart. */
function applicationOf({ metadata, status }: Pod): string {
  const application = status.containerStatuses?.find(({ name }) => name === 'app');
  return `${metadata.name}: ${application?.containerID}`;
}
