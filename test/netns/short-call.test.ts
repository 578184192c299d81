// The kernel's tables show a short outbound call after it has ended, so that the agent waits for a busy worker without ports.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { countOutbound } from '../../src/core/sidecar/proxy/index.ts';
import { interceptFlags } from './intercepted.ts';
import { namespace, podAddress } from './namespace.ts';

const caller = fileURLToPath(new URL('short-call.ts', import.meta.url));

for (const [address, port, closer, expected] of [
  ['203.0.113.7', '80', 'client', 1],
  ['203.0.113.7', '80', 'server', 1],
  ['127.0.0.1', '15000', 'client', 0],
  [podAddress.v4, '8080', 'client', 0],
] as const)
  test(`a call to ${address} that the ${closer} has closed ${expected > 0 ? 'counts' : 'does not count'} as outbound`, (t) => {
    const ns = namespace(t);
    assert.equal(ns.iptables(...interceptFlags).status, 0);
    const { status, output } = ns.run(process.execPath, caller, address, port, closer);
    assert.deepEqual([status, countOutbound(output)], [0, expected], output);
  });
