import assert from 'node:assert/strict';
import { test } from 'node:test';
import { answer, fakeHost } from '../testing/fake-host.ts';
import { logHungEnvoy } from './hung-envoy.ts';
import { slotPath } from './layout.ts';

const folders = { state: '/state', run: '/run' };
const recordFile = `${slotPath(folders, 0)}.json`;
const recordOf = (pid: number): string => JSON.stringify({ revision: 'a', pid, startTicks: 1 });

for (const [what, minutes, errors] of [
  ['is silent for five minutes', 'xxxxx', 1],
  ['stays silent', 'xxxxxxxxxx', 2],
  ['answers in between', 'xxxx.xxxx', 0],
  ['is replaced in between', 'xxxrxxxx', 0],
  ['has closed its port', 'ccccc', 0],
] as const)
  test(`an Envoy that ${what} is logged ${errors} times`, async () => {
    const events = Array.from(minutes);
    const fake = fakeHost({
      files: { [recordFile]: recordOf(7) },
      fetch: () => {
        const event = events.shift() ?? '.';
        if (event === 'r') fake.files.write(recordFile, recordOf(8));
        const problem = event === 'c' ? 'connection refused' : 'no response within 10000 ms';
        return event === '.' ? answer(200, 'LIVE') : { kind: 'failed', problem };
      },
    });
    const levels: string[] = [];
    const host = { ...fake, processes: { ...fake.processes, startTicks: () => 1 } };
    void logHungEnvoy(folders, { host, log: (level) => void levels.push(level) });
    await fake.advance(20 * 60_000);
    assert.equal(levels.length, errors);
  });
