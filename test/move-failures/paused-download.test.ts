// The settings of docs/how-to/protect-long-requests.md protect responses that only Envoy's buffer still has.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { Agent, get, type IncomingMessage } from 'node:http';
import { buffer } from 'node:stream/consumers';
import { after, before, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Connection } from '../../src/adapters/kube/connect.ts';
import { readYaml } from '../../src/core/formats/yaml/index.ts';
import { apply, clusterDown, kubectl, newNamespace } from '../cluster/kube.ts';
import { revisions, startMesh } from '../mesh/support/cluster.ts';
import { typed } from '../move/support/manifests.ts';
import { RunningMove } from '../move/support/running-move.ts';
import { startWorkloads } from '../move/support/running-workloads.ts';

const [namespace, name] = ['move-download', 'files'];
const [older, newer] = revisions;
/** More than the kernel takes. */
const bytes = 16_000_000;
/** Longer than the move watches Envoy's memory. */
const pauseMs = 35_000;
const guide = readFileSync('docs/how-to/protect-long-requests.md', 'utf8');
const [slowClients = '', statistics = ''] = Array.from(guide.matchAll(/```yaml\n([^`]*)```/g), ([, yaml]) => yaml);
let connection: Connection;

before(async () => {
  connection = await startMesh();
  await newNamespace(namespace);
  const patch = { operation: 'MERGE', value: { per_connection_buffer_limit_bytes: 2 * bytes } };
  const spec = { configPatches: [{ applyTo: 'LISTENER', match: { context: 'SIDECAR_INBOUND' }, patch }] };
  apply({ ...typed('networking.istio.io/v1alpha3', 'EnvoyFilter', name), metadata: { name, namespace }, spec });
  apply(readYaml(slowClients.replace('shop', namespace)) as object);
  const annotations = { 'proxy.istio.io/config': statistics };
  const env = { LARGE_BYTES: String(bytes) };
  await startWorkloads({ namespace, revision: older }, [
    { name, kind: 'Pod', sidecar: 'native', traffic: 'kept connections', annotations, env },
  ]);
});
after(() => {
  kubectl(['delete', 'namespace', namespace, '--wait=false']);
  clusterDown(connection);
});

async function request(path: string, agent?: Agent): Promise<IncomingMessage> {
  const host = kubectl(['-n', namespace, 'get', 'pod', name, '-o', 'jsonpath={.status.podIP}']);
  const [response] = await once(get({ host, port: 8080, path, agent }), 'response');
  return response as IncomingMessage;
}

test('the old proxy does not end while its buffer has responses for clients that pause', async () => {
  const agent = new Agent({ keepAlive: true });
  await buffer(await request('/', agent));
  const earlier = await request('/large');
  const running = new RunningMove(`pod/${name}`, '-n', namespace, '--to', newer);
  await running.reaches('the last connections have ended');
  const during = await request('/large', agent);
  assert.equal(during.headers.connection, 'close', 'the draining proxy answers');
  await sleep(pauseMs);
  assert.deepEqual([(await buffer(earlier)).length, (await buffer(during)).length], [bytes, bytes]);
  const { status, text } = await running.result();
  assert.equal(status, 0, text);
  assert.doesNotMatch(text, /do not count|delayed_close_timeout/);
});
