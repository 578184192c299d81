import assert from 'node:assert/strict';
import { test } from 'node:test';
import { socketFolder } from '../../../core/sidecar/identity/index.ts';
import type { Host } from '../../../ports/host.ts';
import { fakeHost } from '../testing/fake-host.ts';
import { findSockets } from './sockets.ts';

for (const [code, isServed] of [
  ['UNAVAILABLE', false],
  ['DEADLINE_EXCEEDED', true],
  ['UNIMPLEMENTED', true],
] as const)
  test(`a socket that answers with ${code} is ${isServed ? 'kept' : 'removed'}`, async () => {
    const path = `${socketFolder}/socket`;
    const channel = { unary: () => Promise.resolve({ kind: 'failed', status: { code } }), close: () => {} };
    const host = { ...fakeHost({ files: { [path]: '' } }), grpc: { connect: () => channel } } as unknown as Host;
    assert.deepEqual([(await findSockets('socket', host)).workload, host.files.exists(path)], [isServed, isServed]);
  });

test("another server's socket in a read-only mount counts while that server is down", async () => {
  const fake = fakeHost({ files: { [`${socketFolder}/socket`]: '' } });
  const host = { ...fake, files: { ...fake.files, remove: () => undefined } };
  assert.equal((await findSockets('socket', host)).workload, true);
});
