import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ReadAdmin } from '../../shared/proxy-defects.ts';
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

for (const [what, wasAlive, waitedMs, expected] of [
  ['is repeated if that proxy has answered before the trial', true, 60_000, null],
  ['passes if that proxy was silent before the trial too', false, 60_000, undefined],
  ['passes before the time of the new proxy is over', true, 65_000, undefined],
] as const)
  test(`a comparison with an old proxy that does not answer ${what}`, async () => {
    const proxies = { old: () => Promise.reject(new Error('no response')), fresh: () => Promise.resolve() };
    const joining = { hasStarted: true, waitedMs: () => waitedMs, wasOldAlive: () => wasAlive };
    assert.equal(await findJoiningDefect(proxies, joining), expected);
  });
