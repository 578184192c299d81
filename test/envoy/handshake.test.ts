// What a move reads from a real Envoy while a request waits for its upstream connection.
import assert from 'node:assert/strict';
import { createServer, type Socket } from 'node:net';
import { test } from 'node:test';
import { type Handshakes, readTraffic, trackHandshakes, trafficQuery } from '../../src/core/sidecar/handover/index.ts';
import { clusterOf, podListeners, putListeners, writeClusters } from './bootstrap.ts';
import { getOnce } from './load.ts';
import { type SceneOptions, startScene, timeLimit, until, waitUntilReady } from './scene.ts';

const cluster = 'outbound|80||slow';
const tls = {
  name: 'envoy.transport_sockets.tls',
  typed_config: { '@type': 'type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.UpstreamTlsContext' },
};

const prepare: SceneOptions['prepare'] = ({ folder, ports }) => {
  writeClusters(folder, [{ ...clusterOf(cluster, ports.elsewhere), connect_timeout: '60s', transport_socket: tls }]);
  const outbound = JSON.stringify(podListeners(folder, ports).outbound).replace('elsewhere', cluster);
  putListeners(folder, 'slow', [JSON.parse(outbound) as object]);
};

test('a request that waits for a TLS handshake is not active, but a move counts it', timeLimit, async (t) => {
  const scene = await startScene(t, { prepare });
  const accepted: Socket[] = [];
  const silent = createServer((socket) => accepted.push(socket)).listen(scene.ports.elsewhere, '127.0.0.1');
  t.after(() => silent.close());
  await waitUntilReady(scene);
  let handshakes: Handshakes | undefined;
  const read = async (): Promise<object> => {
    const traffic = readTraffic(await (await fetch(`http://127.0.0.1:${scene.ports.admin}${trafficQuery}`)).text());
    handshakes = trackHandshakes(traffic, handshakes, 0);
    return { active: traffic.active, pending: [...handshakes.values()].map(({ count }) => count) };
  };
  const failure = assert.rejects(getOnce(scene.ports.outbound, '/'));
  await until('the connection', () => accepted.length === 1);
  const during = await read();
  accepted[0]?.destroy();
  await failure;
  assert.deepEqual(during, { active: 0, pending: [1] });
  assert.deepEqual(await read(), { active: 0, pending: [0] });
});
