// The clock of a machine is set back by two years. libfaketime does that for mxagent and the agents.
import assert from 'node:assert/strict';
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { assertNothingLost } from './scripts.ts';
import { Site } from './site.ts';

/** libfaketime leaves a semaphore for each killed process, and a later process with the same id then does not start. */
const withOwnSharedMemory = ['unshare', '--mount', 'sh', '-c', 'mount -t tmpfs shm /dev/shm && exec "$@"', 'sh'];

test('a machine with a wrong clock keeps its proxy, refuses older metadata, and upgrades when the clock is right', async (t) => {
  const site = new Site(t);
  const [clock, timestamp] = [join(site.folder, 'clock'), join(site.folder, 'store/metadata/timestamp.json')];
  await site.start();
  const outdated = readFileSync(timestamp);
  await site.publish('1-25-2', '1.39.3');
  await site.publish('1-26-0', '1.40.0');
  const current = readFileSync(timestamp);
  setClock(clock, '+0');
  const machine = await site.addMachine({ env: withClock(clock), wrapper: withOwnSharedMemory });
  machine.setTag('1-25-2');
  await machine.serves('1-25-2');
  const client = await site.startClient(100);

  setClock(clock, '-730d');
  writeFileSync(timestamp, outdated);
  machine.setTag('1-26-0');
  await machine.logs(/cannot download 1-26-0: .*less than current version/);
  writeFileSync(timestamp, current);
  await machine.killDaemon();
  await machine.logs(/now testing/);
  await machine.logs(/not yet valid/);
  assert.equal(machine.report().serving, '1-25-2');

  setClock(clock, '+0');
  await machine.serves('1-26-0');
  await assertNothingLost(t, client);
});

function setClock(file: string, offset: string): void {
  writeFileSync(`${file}.new`, offset);
  renameSync(`${file}.new`, file);
}

function withClock(file: string): Readonly<Record<string, string>> {
  return {
    LD_PRELOAD: '/usr/$LIB/faketime/libfaketimeMT.so.1',
    FAKETIME_TIMESTAMP_FILE: file,
    FAKETIME_NO_CACHE: '1',
    FAKETIME_DONT_FAKE_MONOTONIC: '1',
  };
}
