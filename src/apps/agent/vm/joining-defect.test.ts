import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ReadAdmin } from '../../shared/proxy-defects.ts';
import { pause } from '../pause.ts';
import { fakeHost } from '../testing/fake-host.ts';
import { findJoiningDefect } from './joining-defect.ts';

const rejecting: ReadAdmin = (_, onLines) => Promise.resolve(onLines('cluster_manager.cds.update_rejected: 1\n'));

test('a rejection that the old proxy has had too counts only if the new one stays unready', async () => {
  const after = (waitedMs: number) =>
    findJoiningDefect(
      { old: rejecting, fresh: rejecting },
      { hasStarted: false, waitedMs: () => waitedMs, wasOldAlive: () => true },
    );
  assert.equal(await after(1000), undefined);
  assert.match((await after(5000)) ?? '', /rejected its configuration/);
});

for (const [what, wasAlive, expected] of [
  ['is repeated for 75 s if that proxy has answered before the trial', true, [8, 80_000]],
  ['passes without a repeat if that proxy was silent before the trial too', false, [1, 10_000]],
] as const)
  test(`a comparison with an old proxy that does not answer ${what}`, async () => {
    const host = fakeHost();
    const old: ReadAdmin = () => pause(host, 10_000).then(() => Promise.reject(new Error('no response')));
    const joining = { hasStarted: true, waitedMs: host.clock.nowMs, wasOldAlive: () => wasAlive };
    const compare = async (round: number): Promise<readonly number[]> =>
      (await findJoiningDefect({ old, fresh: () => Promise.resolve() }, joining)) === null
        ? await compare(round + 1)
        : [round, host.clock.nowMs()];
    const roundsAndMs = compare(1);
    await host.advance(200_000);
    assert.deepEqual(await roundsAndMs, expected);
  });

test('a defect counts at once, also if the old proxy does not answer', async () => {
  const old: ReadAdmin = () => Promise.reject(new Error('no response'));
  const joining = { hasStarted: true, waitedMs: () => 0, wasOldAlive: () => true };
  assert.match((await findJoiningDefect({ old, fresh: rejecting }, joining)) ?? '', /rejected its configuration/);
});
