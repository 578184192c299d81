import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Log } from '../../ports/log.ts';
import { whileLeader } from './leadership.ts';

test('a replica leads again although the work of its last leadership hangs', async () => {
  const stop = new AbortController();
  const [answers, errors] = [[true, false], [] as string[]];
  const log = { info: () => {}, error: (_: object, message: string) => void errors.push(message) } as unknown as Log;
  const election = { renew: () => new Promise<boolean>(onStop), isLeader: () => answers.shift() ?? true, log };
  function onStop(resolve: (isLeader: boolean) => void): void {
    stop.signal.addEventListener('abort', () => resolve(false));
  }
  let calls = 0;
  const lead = async (): Promise<void> => (++calls === 1 ? await new Promise(() => {}) : stop.abort());
  await whileLeader({ ...election, sleep: () => nextTurn() }, stop.signal, lead);
  assert.deepEqual([calls, errors], [2, ['the work of the last leadership has not ended']]);
});

test('a replica does not take the Lease while it waits for the work of its last leadership', async () => {
  const stop = new AbortController();
  const answers = [true, true, true, false];
  let [isHanging, renewals] = [false, 0];
  const log = { info: () => {}, error: () => stop.abort() } as unknown as Log;
  const renew = async (): Promise<boolean> => (renewals += Number(isHanging)) > 0;
  const lead = (leadership: AbortSignal) =>
    new Promise(() => leadership.addEventListener('abort', () => (isHanging = true)));
  const election = { renew, isLeader: () => answers.shift() ?? false, log, sleep: () => nextTurn() };
  await whileLeader(election, stop.signal, lead);
  assert.deepEqual([isHanging, renewals], [true, 0]);
});
