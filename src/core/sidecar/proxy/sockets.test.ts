import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readAllSendQueues, readSendQueues } from './sockets.ts';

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
