import assert from 'node:assert/strict';
import { test } from 'node:test';
import { countOutbound, readAllSendQueues, readSendQueues } from './sockets.ts';

const heading = '  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode';

for (const [what, socket, ofEnvoy, ofAll] of [
  ['an empty queue', '3A9E 0:1 01 00000000:0 02:0 00000000 1337 0', 0, 0],
  ['a few bytes on their way', '3A9E 0:1 01 00000083:0 01:0 00000000 1337 0', 0, 1],
  ['a few bytes behind a closed window', '3A9E 0:1 01 00000083:0 04:0 00000000 1337 0', 1, 1],
  ['a large queue on the port of the application, as with TPROXY', '1F90 0:1 01 00100000:0 04:0 00000000 0 0', 0, 1],
  ['a FIN on its way', '3A9E 0:1 04 00000001:0 01:0 00000000 1337 0', 0, 0],
  ['the answer to a poll', '3A98 0:1 01 00000083:0 01:0 00000000 1337 0', 0, 0],
  ['a client that does not answer', '3A9E 0:1 01 00100000:0 01:0 00000003 1337 0', 0, 1],
] as const)
  test(`send queues: ${what}`, () => {
    const tables = `${heading}\n0: 0100007F:${socket}\n`;
    const counts = [readSendQueues(tables, [15_006]), readAllSendQueues(tables, [15_000])].map(
      (each) => 'count' in each && each.count,
    );
    assert.deepEqual(counts, [ofEnvoy, ofAll]);
  });

const [pod, service] = ['0700000A', '0A00600A'];
const [pod6, service6] = ['000000FD000000000000000007000000', '000001FD00000000000000000A000000'];
const justEnded = '06 0:0 03:00001766';

for (const [what, socket, expected] of [
  ['an open connection', `0100007F:3A99 ${pod}:C350 01 0:0 00:0`, 1],
  ['a call that Envoy has just closed', `0100007F:3A99 ${pod}:C350 ${justEnded}`, 1],
  ['a call that the application has just closed', `${pod}:C350 ${service}:0050 ${justEnded}`, 1],
  ['the same with IPv6', `${pod6}:C350 ${service6}:0050 ${justEnded}`, 1],
  ['a call that ended two seconds ago', `${pod}:C350 ${service}:0050 06 0:0 03:000016A8`, 0],
  ["Envoy's connection to istiod or to an upstream", `${pod}:C350 ${service}:3AA4 01 0:0 00:0`, 0],
  ['a probe', `${pod}:3AAD ${service}:C350 ${justEnded}`, 0],
  ["the agent's request to Envoy", `0100007F:C350 0100007F:3A98 ${justEnded}`, 0],
  ["the agent's request to the application", `${pod}:C350 ${pod}:1F90 ${justEnded}`, 0],
  ['an inbound request to the application', `0600007F:C350 ${pod}:1F90 ${justEnded}`, 0],
  ['an inbound request to a high port, such as 50051', `${pod}:C383 0600007F:C350 ${justEnded}`, 0],
  ['an inbound request with IPv6', `00000000000000000000000006000000:C350 ${pod6}:1F90 ${justEnded}`, 0],
] as const)
  test(`outbound connections: ${what}`, () =>
    assert.equal(countOutbound(`${heading}\n0: ${socket} 0 0 0\n`), expected));
