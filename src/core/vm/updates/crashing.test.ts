import assert from 'node:assert/strict';
import { test } from 'node:test';
import { defaultMover } from '../../rollout/fleet/index.ts';
import { slots } from '../../rollout/spec/index.ts';
import { dayMs } from '../../std/duration.ts';
import { rolloutTag } from './decide.ts';
import { type CrashTimes, type Machine, markCrashing, type Tags, tagKeys, watchedMachines } from './index.ts';

const rules = { targetOf: () => '1-2', slotOf: slots(''), mover: defaultMover };
const old = { [tagKeys.group]: 'shop/web', [tagKeys.revision]: '1-1' };
const back = { ...old, [tagKeys.revision]: '1-2', ...rolloutTag('1-2', 0) };
const upgraded = { ...back, [tagKeys.previous]: '1-1' };

for (const [what, tags, days, expected] of [
  ['ten machines of a large group', Array.from({ length: 30 }, () => upgraded), 1, 10],
  ['the machines of a finished group shortly after its spread', [upgraded], 14.5, 1],
  ['no machine of a group that finished long ago', [upgraded], 15.5, 0],
  ['the upgraded machines of an unfinished group at any time', [upgraded, old], 99, 1],
  ['no machine after a rollback', [back, old], 1, 0],
] as const)
  test(`the mover checks ${what} for crashes`, () => {
    const machines = tags.map((each, i) => ({ id: String(i), zone: 'a', address: 'ip', tags: each }));
    assert.equal(watchedMachines(machines, rules, days * dayMs).length, expected);
  });

const machineWith = (tags: Tags, crashes?: number): Machine => ({
  id: 'i-1',
  zone: 'a',
  address: 'ip',
  tags,
  isHealthy: true,
  report: crashes === undefined ? undefined : { isIdle: true, serving: '1-2', crashes },
});

for (const [what, tags, reports, expected] of [
  ['has crashed once', upgraded, [1], false],
  ['has crashed twice', upgraded, [2], true],
  ['has crashed twice after a rollback', back, [2], false],
  ['has crashed twice, and then does not answer', upgraded, [2, undefined], true],
  ['has not answered for an hour since', upgraded, [2, undefined, undefined], false],
  ['no longer reports its crashes', upgraded, [2, 0], false],
] as const)
  test(`a machine that ${what} is ${expected ? '' : 'not '}crashing`, () => {
    let last: { machines: readonly Machine[]; times?: CrashTimes } = { machines: [] };
    for (const [i, crashes] of reports.entries())
      last = markCrashing([machineWith(tags, crashes)], rules, i * 30 * 60_000, last.times);
    assert.equal(last.machines[0]?.isCrashing === true, expected);
  });
