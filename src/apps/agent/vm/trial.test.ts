import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fakeHost } from '../testing/fake-host.ts';
import { Trial } from './trial.ts';

for (const [isStopped, expected] of [
  [false, ['the trial failed', 'exited']],
  [true, []],
] as const)
  test(`a killed trial is ${isStopped ? 'no failure if mxagent has stopped it' : 'a failure'}`, async () => {
    const host = fakeHost({
      files: { '/state/versions/b/discovery-address': 'mesh.test:15012' },
      run: () => {
        if (isStopped) trial.stop();
        return { status: 137 };
      },
    });
    const seen: string[] = [];
    const trial: Trial = new Trial(
      { folders: { state: '/state', run: '/run' }, caAddress: '', self: ['mxagent'] },
      { host, log: (_, message) => void seen.push(message) },
      ({ kind }) => seen.push(kind),
    );
    await trial.start('b');
    assert.deepEqual(seen, expected);
  });
