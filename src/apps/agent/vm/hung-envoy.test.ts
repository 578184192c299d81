import assert from 'node:assert/strict';
import { test } from 'node:test';
import { answer, fakeHost } from '../testing/fake-host.ts';
import { logHungEnvoy } from './hung-envoy.ts';
import { slotPath } from './layout.ts';

const folders = { state: '/state', run: '/run' };

for (const [what, minutes, errors] of [
  ['is silent for five minutes', 'xxxxx', 1],
  ['stays silent', 'xxxxxxxxxx', 2],
  ['answers in between', 'xxxx.xxxx', 0],
  ['has closed its port', 'ccccc', 0],
] as const)
  test(`an Envoy that ${what} is logged ${errors} times`, async () => {
    const results = Array.from(minutes, (each) => {
      const problem = each === 'x' ? 'no response within 10000 ms' : 'connection refused';
      return each === '.' ? answer(200, 'LIVE') : ({ kind: 'failed', problem } as const);
    });
    const fake = fakeHost({
      files: { [`${slotPath(folders, 0)}.json`]: JSON.stringify({ revision: 'a', pid: 7, startTicks: 1 }) },
      fetch: () => results.shift() ?? answer(200, 'LIVE'),
    });
    const levels: string[] = [];
    const host = { ...fake, processes: { ...fake.processes, startTicks: () => 1 } };
    void logHungEnvoy(folders, { host, log: (level) => void levels.push(level) });
    await fake.advance(20 * 60_000);
    assert.equal(levels.length, errors);
  });
