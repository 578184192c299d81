// The annotation of docs/how-to/protect-long-requests.md keeps the connection of an HTTP/2 client that has not read its response yet.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect } from 'node:http2';
import { after, before, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Connection } from '../../src/adapters/kube/connect.ts';
import { clusterDown, kubectl, newNamespace } from '../cluster/kube.ts';
import { revisions, startMesh } from '../mesh/support/cluster.ts';
import { RunningMove } from '../move/support/running-move.ts';
import { startWorkloads } from '../move/support/running-workloads.ts';

const namespace = 'move-slow-reader';
const [older, newer] = revisions;
const names = ['plain', 'lingering'] as const;
/** Longer than a move without the annotation, and shorter than the annotation's time. */
const pauseMs = 50_000;
const [, key = '', time = ''] =
  /```yaml\n(fairway\.dev\/\S+): (\S+)/.exec(readFileSync('docs/how-to/protect-long-requests.md', 'utf8')) ?? [];
let connection: Connection;

before(async () => {
  connection = await startMesh();
  await newNamespace(namespace);
  const env = { LARGE_BYTES: '60000' }; // fits into the client's window, so Envoy sends all of it
  await startWorkloads(
    { namespace, revision: older },
    names.map((name) => ({ name, kind: 'Pod', sidecar: 'native', traffic: 'gRPC streams', env })),
  );
  kubectl(['-n', namespace, 'annotate', 'pod', 'lingering', `${key}=${time}`]);
});
after(() => {
  kubectl(['delete', 'namespace', namespace, '--wait=false']);
  clusterDown(connection);
});

/** Whether the connection of an unread response is still open after the pause. */
async function moveWithSlowReader(name: string): Promise<boolean> {
  const host = kubectl(['-n', namespace, 'get', 'pod', name, '-o', 'jsonpath={.status.podIP}']);
  const session = connect(`http://${host}:8080`).on('error', () => undefined);
  const stream = session.request({ ':path': '/large' }).on('error', () => undefined);
  await once(stream, 'response');
  const running = new RunningMove(`pod/${name}`, '-n', namespace, '--to', newer);
  await running.reaches('clients have reconnected');
  await sleep(pauseMs);
  const isOpen = !session.destroyed && !session.closed;
  session.destroy();
  const { status, text } = await running.result();
  assert.equal(status, 0, text);
  return isOpen;
}

test('the old proxy waits for a slow HTTP/2 client only if its pod has the annotation', async () => {
  assert.deepEqual(await Promise.all(names.map(moveWithSlowReader)), [false, true]);
});
