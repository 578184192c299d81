import assert from 'node:assert/strict';
import { test } from 'node:test';
import { countActive, countQuery, type OwnListeners, parseStats } from './stats.ts';

const byAddress: OwnListeners = { ports: [15021, 15090], by: 'address' };
const byName: OwnListeners = { ...byAddress, by: 'name' };

const listeners: readonly (readonly [listener: string, byAddress: boolean, byName: boolean])[] = [
  ['0.0.0.0_15006', true, true],
  ['0.0.0.0_15001', true, true],
  ['[__]_15006', true, true],
  ['10.1.2.3_9043', true, true],
  ['0.0.0.0_15021', false, false],
  ['0.0.0.0_15090', false, false],
  ['[__]_15021', false, true],
  ['127.0.0.1_15090', false, true],
  ['[__1]_15090', false, true],
  // A gateway's service may listen on port 15021 of its own address; connections to it count.
  ['10.1.2.3_15021', true, true],
  ['[fd00__5]_15021', true, true],
  ['0.0.0.0_150210', true, true],
  ['admin', false, false],
  ['admin.main_thread', false, false],
  ['envoy_internal_connect_originate', false, false],
  ['0.0.0.0_15006.worker_3', false, false],
  ['my_worker_pool', true, false],
  ['named', true, true],
];
for (const [listener, address, name] of listeners) {
  test(`listener ${listener}: counts by address: ${address}, by name: ${name}`, () => {
    const body = `listener.${listener}.downstream_cx_active: 7\n`;
    assert.deepEqual(countActive(body, 'connections', byAddress), {
      kind: 'active',
      count: address ? 7 : 0,
      skipped: [],
    });
    assert.deepEqual(countActive(body, 'connections', byName), { kind: 'active', count: name ? 7 : 0, skipped: [] });
  });
}

const bodies: readonly (readonly [what: string, body: string, connections: number, requests: number])[] = [
  [
    'an idle keep-alive connection',
    'http.inbound.downstream_cx_active: 1\nhttp.inbound.downstream_rq_active: 0\nlistener.0.0.0.0_15006.downstream_cx_active: 1',
    1,
    0,
  ],
  [
    'three streams of one HTTP/2 connection',
    'http.inbound.downstream_cx_active: 1\nhttp.inbound.downstream_rq_active: 3\nlistener.0.0.0.0_15006.downstream_cx_active: 1',
    1,
    3,
  ],
  [
    'also an active database connection',
    'http.inbound.downstream_cx_active: 1\nhttp.inbound.downstream_rq_active: 0\nlistener.0.0.0.0_15001.downstream_cx_active: 1\nlistener.0.0.0.0_15006.downstream_cx_active: 1',
    2,
    1,
  ],
  [
    'a probe and a scrape',
    'http.admin.downstream_rq_active: 1\nhttp.agent.downstream_cx_active: 1\nhttp.agent.downstream_rq_active: 1\nhttp.stats.downstream_rq_active: 1\nlistener.0.0.0.0_15021.downstream_cx_active: 1',
    0,
    0,
  ],
  ['a response in the buffer of a connection', 'http.inbound.downstream_cx_tx_bytes_buffered: 900000', 0, 1],
  ['a response that waits for the window of HTTP/2', 'http2.pending_send_bytes: 900000', 0, 1],
  [
    'a scrape with mutual TLS',
    'http.secure_stats.downstream_rq_active: 1\nhttp.secure_merged_stats.downstream_rq_active: 1',
    0,
    0,
  ],
  ['a scrape in the buffer', 'http.stats.downstream_cx_tx_bytes_buffered: 900000', 0, 0],
  ['other counters only', 'cluster.x.upstream_cx_active: 5', 0, 0],
];
for (const [what, body, connections, requests] of bodies) {
  test(`active: ${what}`, () => {
    assert.deepEqual(countActive(body, 'connections', byAddress), { kind: 'active', count: connections, skipped: [] });
    assert.deepEqual(countActive(body, 'requests', byAddress), { kind: 'active', count: requests, skipped: [] });
  });
}

test('an empty answer means that the counter is absent', () => {
  for (const body of ['', '\n']) assert.deepEqual(countActive(body, 'connections', byAddress), { kind: 'absent' });
});

test('names may contain colons, and lines that are not counters are returned', () => {
  const { values, skipped } = parseStats('a::b: 3\nc: "text"\nd\ne: 1.5\n: 4\nf: 12\r\n');
  assert.deepEqual(
    [...values],
    [
      ['a::b', 3],
      ['f', 12],
    ],
  );
  assert.deepEqual(skipped, ['c: "text"', 'd', 'e: 1.5', ': 4']);
});

test('the queries select used counters by the end of their names', () => {
  assert.equal(countQuery('connections'), '/stats?usedonly&filter=downstream_cx_active%24');
  assert.equal(
    decodeURIComponent(countQuery('requests')),
    '/stats?usedonly&filter=(downstream_cx_(http1_)?active|downstream_rq_active|downstream_cx_tx_bytes_buffered|^http2.pending_send_bytes)$',
  );
});

for (const [what, httpConnections, requests, count] of [
  ['an idle HTTP connection', 1, 0, 0],
  ['an HTTP request', 1, 1, 1],
  ['a TCP connection', 0, 0, 1],
] as const)
  test(`${what} in a tunnel of HBONE counts as ${count} requests`, () => {
    const body = `listener.0.0.0.0_15008.downstream_cx_active: 1
listener.envoy_internal_main_internal.downstream_cx_active: 1
http.connect_terminate.downstream_cx_active: 1
http.connect_terminate.downstream_rq_active: 1
http.inbound_0.0.0.0_8080;.downstream_cx_active: ${httpConnections}
http.inbound_0.0.0.0_8080;.downstream_rq_active: ${requests}`;
    assert.deepEqual(countActive(body, 'requests', byAddress), { kind: 'active', count, skipped: [] });
  });

test('HTTP connections count as active if Envoy does not count their requests', () => {
  const body = 'listener.0.0.0.0_15006.downstream_cx_active: 2\nhttp.in.downstream_cx_active: 2\n';
  assert.deepEqual(countActive(body, 'requests', { ports: [], by: 'address' }), {
    kind: 'active',
    count: 2,
    skipped: [],
  });
});

for (const [prefix, protocol, count] of [
  ['inbound_0.0.0.0_80;', 'http1', 0],
  ['InboundPassthroughCluster;', 'http1', 0],
  ['inbound_0.0.0.0_80;', 'http2', 1],
  ['outbound_0.0.0.0_80;', 'http1', 1],
] as const)
  test(`after the end of the application, an idle ${protocol} connection of ${prefix} counts as ${count}`, () => {
    const body = `listener.0.0.0.0_1.downstream_cx_active: 1\nhttp.${prefix}.downstream_cx_active: 1\nhttp.${prefix}.downstream_cx_${protocol}_active: 1\nhttp.${prefix}.downstream_rq_active: 0`;
    assert.deepEqual(countActive(body, 'inbound-requests', { ports: [], by: 'address' }), {
      kind: 'active',
      count,
      skipped: [],
    });
  });

test("with the agent's bootstrap, a connection is idle before the first request of its listener", () => {
  const body = 'listener.0.0.0.0_15006.downstream_cx_active: 1\nhttp.in.downstream_cx_active: 1\n';
  assert.deepEqual(countActive(body, 'requests', { ports: [], by: 'address' }, true), {
    kind: 'active',
    count: 0,
    skipped: [],
  });
});
