import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fakeHost } from '../testing/fake-host.ts';
import { stopMachine } from './stop-machine.ts';

const folders = { state: '/state', run: '/run' };

test('the rules of a machine are removed although no proxy has ever served', async () => {
  const host = fakeHost({ files: { '/run/0.json': JSON.stringify({ revision: 'bad', pid: 20, startTicks: 20 }) } });
  const stopped = stopMachine(host, folders);
  await host.advance(0);
  host.endEnvoy({ kind: 'code', code: 0 });
  assert.equal(await stopped, undefined);
  assert.match(host.spawned.flatMap(({ args }) => args).join(' '), /--cleanup-only \/state\/versions\/bad\//);
});

test('a machine that has never started a proxy has no rules to remove', async () => {
  const host = fakeHost({});
  assert.equal(await stopMachine(host, folders), undefined);
  assert.deepEqual(host.spawned, []);
});
