import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TrafficWatch } from './traffic-watch.ts';

const cluster = 'outbound|8080||collector.logs.svc.cluster.local';
const service = { grpc_service: { envoy_grpc: { cluster_name: cluster, authority: 'collector' } } };

for (const [what, config, expected] of [
  ['of access logs', { common_config: { log_name: 'http_envoy_accesslog', ...service } }, 0],
  ['of SkyWalking', { '@type': 'type.googleapis.com/envoy.config.trace.v3.SkyWalkingConfig', ...service }, 0],
  ['to an authorization server', service, 1],
] as const)
  test(`a stream ${what} counts as ${expected} after some seconds`, async () => {
    let nowMs = 0;
    const watch = new TrafficWatch(
      (_, path, onLines) => {
        if (path.startsWith('/clusters')) return Promise.resolve(`${cluster}::10.0.0.1:8080::rq_active::1\n`);
        if (path.startsWith('/config_dump'))
          for (const line of JSON.stringify(config, null, 1).split('\n')) onLines?.(`${line}\n`);
        return Promise.resolve('');
      },
      () => nowMs,
    );
    const counts: number[] = [];
    for (; nowMs <= 4000; nowMs += 1000) counts.push((await watch.read('istio-proxy', true)).active);
    assert.deepEqual(counts, [1, 1, 1, 1, expected]);
  });

const host = (active: number, total: number) =>
  `${cluster}::10.0.0.1:8080::rq_active::${active}\n${cluster}::10.0.0.1:8080::rq_total::${total}\n`;
const inbound = host(1, 5).replaceAll(cluster, 'inbound|8080||');
const connected = 'server.total_connections: 1\n';
const counted = (name: string, active: number) => `${connected}http.${name}.downstream_rq_active: ${active}\n`;

function filtered(stats: string, path: string): string {
  const filter = new RegExp(new URLSearchParams(path.split('?')[1]).get('filter') ?? '');
  return stats.replace(/^(.*): .*\n/gm, (line, name: string) => (filter.test(name) ? line : ''));
}

for (const [what, lists, stats, expected, isCounting] of [
  ['a long request to a removed endpoint', [host(1, 5), host(1, 5), '', host(0, 0)], connected, 1],
  ['a long request to an endpoint that counts from zero', [host(1, 5), host(1, 5), host(0, 1)], connected, 1],
  ['a long request to a changed inbound cluster', [inbound, inbound, ''], connected, 1],
  ['a request that has ended before the removal', [host(1, 5), host(1, 5), host(0, 5), ''], connected, 0],
  ['short requests before the removal', [host(1, 5), host(1, 9), ''], connected, 0],
  ['such a request, without connections', [host(1, 5), host(1, 5), ''], 'server.total_connections: 0\n', 0],
  ['such a request, whose end the proxy has counted', [host(1, 5), host(1, 5), ''], counted('outbound_80', 0), 0, true],
  ['such a request, beside the statistics of another listener', [inbound, inbound, ''], counted('outbound_80', 0), 1],
  ['a request that only its client shows', [''], counted('outbound_80', 1), 1],
  [
    'a response in the buffer of a connection',
    [''],
    `${counted('in', 0)}http.in.downstream_cx_tx_bytes_buffered: 9\n`,
    1,
  ],
  ['a response in the buffer of a stream', [''], `${counted('in', 0)}http2.pending_send_bytes: 9\n`, 1],
  ['a tunnel of HBONE', [''], counted('connect_terminate', 1), 0],
] as const)
  test(`${what} counts as ${expected}`, async () => {
    let list = '';
    const watch = new TrafficWatch(
      (_, path) => Promise.resolve(path.startsWith('/clusters') ? list : filtered(stats, path)),
      () => 0,
    );
    let last: number | undefined;
    for (list of lists) last = (await watch.read('istio-proxy', true, 0, isCounting)).active;
    assert.equal(last, expected);
  });

for (const [what, lingerMs, listAt, connections, expected] of [
  ['without a linger time', 0, () => host(0, 1), 1, 10],
  ['with a linger time', 60_000, () => host(0, 1), 1, 60],
  ['with a long request', 60_000, (seconds: number) => host(seconds <= 100 ? 1 : 0, 1), 1, 160],
  ['with a late request', 60_000, (seconds: number) => host(0, seconds < 30 ? 1 : 2), 1, 90],
  ['without connections', 60_000, () => host(0, 1), 0, 5],
] as const)
  test(`a closed proxy ${what} may end after ${expected} s`, async () => {
    let seconds = 0;
    const stats = () => `server.uptime: ${seconds - (seconds % 5)}\nserver.total_connections: ${connections}\n`;
    const watch = new TrafficWatch(
      (_, path) => Promise.resolve(path.startsWith('/clusters') ? listAt(seconds) : filtered(stats(), path)),
      () => 1000 * seconds,
    );
    for (; seconds < 1000; seconds++) {
      const { active, isSending } = await watch.read('istio-proxy', true, lingerMs);
      if (active === 0 && isSending !== true) break;
    }
    assert.equal(seconds, expected);
  });
