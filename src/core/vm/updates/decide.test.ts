import assert from 'node:assert/strict';
import { test } from 'node:test';
import { defaultMover, type FleetMover } from '../../rollout/fleet/index.ts';
import { slots } from '../../rollout/spec/index.ts';
import { dayMs } from '../../std/duration.ts';
import { rolloutStartMs, rolloutTag } from './decide.ts';
import {
  decideUpdates,
  forecastUpdates,
  healthTest,
  type Machine,
  machineWaves,
  parseReport,
  tagKeys,
  type UpdateRules,
} from './index.ts';
import { updateTags } from './machine.ts';

const nowMs = Date.UTC(2026, 0, 5);
const tagged = (revision: string, minutes?: number) => ({
  [tagKeys.group]: 'shop/web',
  [tagKeys.cluster]: 'eu',
  [tagKeys.revision]: revision,
  [tagKeys.updating]: minutes === undefined ? '' : new Date(nowMs - minutes * 60_000).toISOString(),
});
const failed = { revision: '1-2', because: 'no roots' };
/** The target is 1-2. */
const states = {
  old: {},
  down: { isHealthy: false },
  elsewhere: { zone: 'b' },
  otherGroup: { tags: { ...tagged('1-1'), [tagKeys.group]: 'shop/cart' } },
  noGroup: { tags: { ...tagged('1-1'), [tagKeys.group]: 'shop' } },
  noCluster: { isHealthy: false, tags: { ...tagged('1-3'), [tagKeys.cluster]: '' } },
  booted: { isHealthy: false, tags: tagged('') },
  untagged: { isHealthy: false, tags: tagged(''), report: { isIdle: true, serving: '1-1' } },
  running: { tags: tagged('1-2', 1), report: { isIdle: false } },
  offline: { tags: tagged('1-2', 1), report: { isIdle: false, downloadError: 'HTTP 503' } },
  misnamed: { report: { isIdle: false, serving: '1-0', downloadError: 'HTTP 404' } },
  switching: { isHealthy: false, tags: tagged('1-2', 1), report: { isIdle: false } },
  silent: { tags: tagged('1-2', 60) },
  dead: { isHealthy: false, tags: { ...tagged('1-2'), [tagKeys.updating]: '2026-01-04T20:00:00.000Z unhealthy' } },
  misdirected: { tags: tagged('1-2'), connected: '1-1', report: { isIdle: true, serving: '1-2' } },
  connecting: { tags: tagged('1-2', 1), connected: '1-1', report: { isIdle: true, serving: '1-2' } },
  upToDate: { tags: tagged('1-2') },
  unconfirmed: { tags: tagged('1-1', 60) },
  unconfirmedAhead: { tags: tagged('1-3', 60) },
  misaddressed: { isHealthy: false, tags: tagged('1-1', 1), report: { isIdle: true, serving: '1-1' } },
  arrived: { tags: tagged('1-2', 1), report: { isIdle: true, serving: '1-2' } },
  broken: { isHealthy: false, tags: tagged('1-2', 60), report: { isIdle: true, serving: '1-2' } },
  notBack: {
    tags: { ...tagged('1-2'), [tagKeys.updating]: '2026-01-04T23:57:00.000Z rollback' },
    report: { isIdle: true, serving: 'canary', failed },
  },
  failed: { tags: tagged('1-2', 1), report: { isIdle: true, serving: '1-1', failed } },
  firstFailed: { isHealthy: false, tags: tagged('1-2', 1), report: { isIdle: false, failed } },
  launched: {
    isHealthy: false,
    tags: { [tagKeys.group]: 'shop/web', [tagKeys.cluster]: 'eu', [tagKeys.revision]: '1-2' },
    report: { isIdle: false, failed },
  },
  successor: {
    isHealthy: false,
    tags: { [tagKeys.group]: 'shop/web', [tagKeys.cluster]: 'eu', [tagKeys.revision]: '1-1' },
    report: { isIdle: true, serving: '1-1' },
  },
  rebooted: { isHealthy: false, tags: tagged('1-2'), report: { isIdle: false, failed } },
  justBroken: { isHealthy: false, tags: tagged('1-2', 1), report: { isIdle: true, serving: '1-2' } },
  oldFailed: {
    isHealthy: false,
    tags: tagged('1-1', 1),
    report: { isIdle: false, failed: { ...failed, revision: '1-1' } },
  },
  starting: { isHealthy: false, tags: tagged('1-1', 1), report: { isIdle: false } },
  retrying: { tags: tagged('1-2', 1), report: { isIdle: false, failed } },
  unserved: { tags: tagged('1-2', 1), report: { isIdle: false, serving: '1-1', failed } },
  pinned: { tags: tagged('1-2', 1), report: { isIdle: true, pinned: '1-1' } },
  crashing: { tags: tagged('1-2'), isCrashing: true },
  goingBack: {
    tags: { ...tagged('1-2'), [tagKeys.updating]: '2026-01-04T23:59:00.000Z rollback' },
    report: { isIdle: false, serving: '1-3' },
  },
  named: { tags: tagged('1-2-rc1') },
  upgraded: { tags: { ...tagged('canary'), [tagKeys.previous]: '1-2' } },
  reused: { tags: { ...tagged('1-1'), [tagKeys.previous]: '1-2' } },
  rejected: { rejection: 1 },
  ahead: { tags: tagged('1-3') },
  aheadDown: { isHealthy: false, tags: tagged('1-3') },
} satisfies Record<string, Partial<Machine>>;
type State = keyof typeof states;

const machinesOf = (names: readonly State[]): readonly Machine[] =>
  names.map((name, i) => ({
    id: String(i),
    zone: 'a',
    address: 'ip',
    isHealthy: true,
    tags: tagged('1-1'),
    ...states[name],
  }));
const many = (count: number): readonly State[] => Array.from({ length: count }, () => 'old');
const usual: UpdateRules = { targetOf: () => '1-2', slotOf: slots(''), mover: defaultMover };
const frozen = { freezes: [{ fromMs: 0, toMs: nowMs + dayMs }] };
const limit = (maxUnavailable: number | string) => ({ machines: { ...defaultMover.machines, maxUnavailable } });

/** The IDs of the machines whose updates begin, and the codes of the problems. */
function begunAndCodes(names: readonly State[], rules: UpdateRules): readonly string[] {
  const { changes, problems } = decideUpdates(machinesOf(names), rules, nowMs);
  const ids = changes.filter(({ kind }) => kind === 'begin').map(({ machine }) => machine.id);
  return [ids.join(), problems.map(({ code }) => code).join()];
}

const bothStuck = 'machine-stuck,machine-stuck';

const cases: readonly (readonly [
  what: string,
  machines: readonly State[],
  mover: Partial<FleetMover>,
  begun: string,
  codes: string,
])[] = [
  ['a percentage is at least one machine', many(3), limit('20%'), '0', ''],
  ['a percentage is rounded down', many(10), limit('25%'), '0,1', ''],
  ['all at once gives a warning', many(2), limit('100%'), '0,1', 'group-limit'],
  ['no update waits if the only machine is unhealthy and begins', ['down'], limit(1), '0', ''],
  ['only unhealthy machines begin if they use up the limit', ['old', 'down', 'down'], limit(2), '1,2', 'group-limit'],
  ['a rollback waits without a warning for a machine that changes its proxy', ['switching', 'ahead'], {}, '', ''],
  ['an upgrade waits without a warning for a machine that changes its proxy', ['switching', 'old'], {}, '', ''],
  ['a running update counts', ['running', 'old'], {}, '', ''],
  ['an update that is not confirmed counts', ['silent', 'old'], {}, '', 'machine-stuck'],
  ['a machine that the update broke counts', ['broken', 'old'], {}, '', 'machine-stuck,group-limit'],
  ['a finished update does not count', ['arrived', 'old'], {}, '1', ''],
  ['a pinned machine does not count', ['pinned', 'old'], {}, '1', 'machine-stuck'],
  ['a new proxy with the old istiod is reported', ['misdirected', 'old'], {}, '1', 'machine-stuck'],
  ['during its update, it is not', ['connecting'], {}, '', ''],
  ['one machine that keeps crashing is reported', ['crashing', 'old'], {}, '1', 'machine-stuck'],
  [
    'a machine that keeps crashing counts as failed',
    ['crashing', 'failed', 'old'],
    {},
    '',
    `group-stopped,${bothStuck}`,
  ],
  ['crashes do not stop a group without pending upgrades', ['crashing', 'crashing'], {}, '', bothStuck],
  ['crashes count while a failed machine is behind', ['crashing', 'failed'], {}, '', `group-stopped,${bothStuck}`],
  ['crashes do not count in the last step of a rollback', ['crashing', 'crashing', 'goingBack'], {}, '', bothStuck],
  [
    'crashes count while upgrades wait behind a rollback',
    ['crashing', 'crashing', 'goingBack', 'old'],
    {},
    '',
    `group-stopped,${bothStuck}`,
  ],
  ['crashes do not stop a rollback', ['crashing', 'crashing', 'ahead'], {}, '2', bothStuck],
  ['one failure does not stop the group', ['failed', 'old'], {}, '1', 'machine-stuck'],
  [
    'two failures stop only their group',
    ['failed', 'failed', 'old', 'otherGroup'],
    {},
    '3',
    'group-stopped,machine-stuck,machine-stuck',
  ],
  [
    'a group stays stopped while a first proxy is tried again',
    ['failed', 'retrying', 'old'],
    limit(2),
    '',
    'group-stopped,machine-stuck,machine-stuck',
  ],
  [
    'a group stays stopped while a machine whose old proxy is not ready tries again',
    ['failed', 'unserved', 'old'],
    limit(2),
    '',
    'group-stopped,machine-stuck,machine-stuck',
  ],
  [
    'a group stays stopped while a failed machine does not answer',
    ['failed', 'silent', 'old'],
    limit(2),
    '',
    'group-stopped,machine-stuck,machine-stuck',
  ],
  [
    'a tag by hand that cannot be downloaded is corrected',
    ['misnamed', 'misnamed'],
    {},
    '0',
    'machine-stuck,machine-stuck',
  ],
  ['zones take turns', ['running', 'old', 'old', 'elsewhere'], limit(2), '3', ''],
  ['machines without tags keep their proxies within the limit', ['untagged', 'untagged'], {}, '0', 'group-limit'],
  ['in a freeze, a machine without tags keeps its proxy', ['untagged'], frozen, '', ''],
  ['in a freeze only a new machine gets a revision', ['old', 'booted', 'old'], { ...limit(2), ...frozen }, '1', ''],
  [
    'a rollback waits neither for a freeze nor for unhealthy machines',
    ['aheadDown', 'ahead', 'ahead'],
    frozen,
    '0,1',
    '',
  ],
  ['a rollback does not wait for an update that hangs', ['silent', 'ahead'], {}, '1', 'machine-stuck'],
  ['a rollback does not wait for a machine that cannot download', ['offline', 'ahead'], {}, '1', 'machine-stuck'],
  [
    'a rollback waits for more of them than its limit',
    ['offline', 'offline', 'ahead'],
    {},
    '',
    'machine-stuck,machine-stuck',
  ],
  ['an upgrade waits for it, and reports it at once', ['offline', 'old'], {}, '', 'machine-stuck'],
  ['a rollback waits for its own updates', ['running', 'ahead'], {}, '', ''],
  ['a rollback waits for a machine that it has broken', ['broken', 'ahead'], {}, '', 'machine-stuck,group-limit'],
  ['a rollback reports such a machine at once', ['justBroken', 'ahead'], {}, '', 'group-limit'],
  ['the previous revision is a rollback with any name', ['upgraded'], frozen, '0', ''],
  ['the previous revision is an upgrade if it has a higher version', ['reused'], frozen, '', ''],
  ['a name that sorts first is not a rollback', ['named'], frozen, '', ''],
  ['machines without entries do not all begin', ['down', 'down', 'down'], {}, '0', 'group-limit'],
  ['machines with unconfirmed updates do not all begin', ['unconfirmed', 'unconfirmed'], {}, '0', bothStuck],
  ['an unconfirmed update blocks the next one', ['silent', 'unconfirmed'], {}, '', bothStuck],
  ['unconfirmed machines do not all go back', ['unconfirmedAhead', 'unconfirmedAhead'], {}, '0', bothStuck],
  ['machines that never got healthy do not all begin', ['misaddressed', 'misaddressed'], {}, '0', 'group-limit'],
  ['unfinished ones all begin if the revision works', ['arrived', 'misaddressed', 'misaddressed'], {}, '1,2', ''],
  ['a machine that was dead before does not block unfinished ones', ['dead', 'misaddressed'], {}, '1', 'machine-stuck'],
  ['a new machine gets a revision during a rollback', ['booted', 'ahead'], {}, '0,1', ''],
  ['a machine whose tags were rejected does not block others', ['rejected', 'old'], {}, '1', ''],
  ['a rollback of a group without healthy entries is reported', ['aheadDown', 'aheadDown'], {}, '0,1', 'machine-group'],
  ['machines that name no cluster are only reported', ['noCluster', 'noCluster', 'old'], {}, '2', 'machine-group'],
  ['a machine without a valid group is reported', ['noGroup'], {}, '', 'machine-group'],
];
for (const [what, names, mover, begun, codes] of cases)
  test(`updates of machines: ${what}`, () => {
    const rules = { ...usual, slotOf: () => 0, mover: { ...defaultMover, ...mover } };
    assert.deepEqual(begunAndCodes(names, rules), [begun, codes]);
  });

test('removed machines stop their group only until an update has succeeded', () => {
  const rules = { ...usual, removed: machinesOf(['justBroken', 'justBroken']) };
  const hintOf = (...names: readonly State[]) => decideUpdates(machinesOf(names), rules, nowMs).problems[0]?.hint;
  assert.match(hintOf('old') ?? '', /restart of the mover/);
  assert.deepEqual([hintOf('old', 'upToDate'), hintOf('otherGroup')], [undefined, undefined]);
});

for (const [names, share, begun, codes] of [
  [['old'], 1, '', 'group-limit'],
  [['old', 'old'], 1, '0', ''],
  [['old', 'old', 'old'], 5, '0,1', 'group-limit'],
  [['old', 'upToDate'], 1, '0', ''],
  [['successor', 'old', 'old'], 1, '', 'group-limit'],
  [['successor'], 1, '', 'group-limit'],
] as const)
  test(`after an upgraded machine was removed, a group of ${names} with the limit ${share} begins [${begun}]`, () => {
    const mover = { ...defaultMover, ...limit(share) };
    const rules = { ...usual, slotOf: () => 0, mover, removed: machinesOf(['justBroken']) };
    assert.deepEqual(begunAndCodes(names, rules), [begun, codes]);
  });

for (const [words, ofOthers, expected] of [
  [' unhealthy', ['1-2-a', undefined], '1-2-a'],
  [' unhealthy', ['1-2-a', ''], undefined],
  [' unhealthy rollback', ['1-2-a'], undefined],
  ['', ['1-2-a'], undefined],
] as const)
  test(`the end of an update "${words}" beside machines from [${ofOthers}] records the previous revision ${expected}`, () => {
    const first = { [tagKeys.previous]: '', [tagKeys.updating]: `2026-01-04T23:59:00Z${words}` };
    const more = [first, ...ofOthers.map((each) => (each === undefined ? {} : { [tagKeys.previous]: each }))];
    const machines = machinesOf(['arrived', ...ofOthers.map(() => 'upToDate' as const)]);
    const all = machines.map((each, i) => ({ ...each, tags: { ...each.tags, ...more[i] } }));
    const found = decideUpdates(all, usual, nowMs).changes.map(({ kind, tags }) => [kind, tags[tagKeys.previous]]);
    assert.deepEqual(found, [['finish', expected]]);
  });

for (const [left, lost, share, begun, steps = 1] of [
  [18, 2, '10%', 1],
  [17, 3, '10%', 0],
  [1, 1, '10%', 0],
  [10, 7, '70%', 7],
  [10, 14, '70%', 0, 2],
] as const)
  test(`a rollback with ${left} healthy and ${lost} removed machines at ${share} begins ${begun} more`, () => {
    const tagsOf = (step: number) => ({ ...tagged('1-2'), [tagKeys.updating]: `2026-01-04T23:5${step}:00Z rollback` });
    const removed = machinesOf(many(lost)).map((each, i) => ({ ...each, isHealthy: false, tags: tagsOf(i % steps) }));
    const rules = { ...usual, mover: { ...defaultMover, ...limit(share) }, removed };
    const { changes } = decideUpdates(machinesOf(Array.from({ length: left }, () => 'ahead')), rules, nowMs);
    assert.equal(changes.filter((each) => each.tags[tagKeys.revision] === '1-2').length, begun);
  });

test('an update that does not end is reported with the error of its download', () => {
  const report = parseReport('{"isIdle": false, "downloadError": "no artifact"}');
  const machines = machinesOf(['silent']).map((each) => ({ ...each, report }));
  const [problem] = decideUpdates(machines, usual, nowMs).problems;
  assert.match(problem?.message ?? '', /waits, because the download fails: no artifact$/);
});

test('a report with an invalid revision counts as no answer', () => {
  for (const key of ['serving', 'joined'])
    assert.equal(parseReport(JSON.stringify({ isIdle: true, [key]: '1-1\u0001' })), undefined);
});

test('in a pause only a new machine gets a revision, and begun updates end', () => {
  const rules = { ...usual, slotOf: () => 0, isPaused: true };
  const changed = (...names: readonly State[]): readonly string[] =>
    decideUpdates(machinesOf(names), rules, nowMs).changes.map(({ kind, machine }) => `${kind} ${machine.id}`);
  assert.deepEqual(changed('old', 'down', 'booted'), ['begin 2']);
  assert.deepEqual(changed('ahead', 'aheadDown', 'arrived'), ['finish 2']);
  assert.deepEqual(forecastUpdates(machinesOf(['old', 'booted']), rules, nowMs).left, ['0']);
});

test('a group keeps its revision while its cluster lacks the new one', () => {
  const rules = { ...usual, slotOf: () => 0, isInstalled: () => false };
  const { changes, problems } = decideUpdates(machinesOf(['old', 'booted']), rules, nowMs);
  assert.deepEqual(
    changes.map(({ machine, tags }) => `${machine.id} ${tags[tagKeys.revision]}`),
    ['1 1-1'],
  );
  assert.match(problems[0]?.message ?? '', /no injector of the cluster serves 1-2/);
  assert.deepEqual(forecastUpdates(machinesOf(['old']), rules, nowMs), { updates: [], left: ['0'] });
});

for (const [what, names, missing, expected] of [
  ['a new machine, if a rollback leads to it', ['booted', 'ahead'], '1-2', '1-3'],
  ['a machine that boots with its tag', ['down', 'arrived'], '1-1', '1-2'],
] as const)
  test(`a revision without a control plane does not stop ${what}`, () => {
    const rules = { ...usual, mover: { ...defaultMover, ...frozen }, isInstalled: (each: string) => each !== missing };
    const { changes } = decideUpdates(machinesOf(names), rules, nowMs);
    assert.equal(changes.find(({ machine }) => machine.id === '0')?.tags[tagKeys.revision], expected);
  });

test('the time of a roll-out is not written to a machine whose tags were rejected', () => {
  const { changes } = decideUpdates(machinesOf(['rejected', 'old']), { ...usual, slotOf: () => 5000 }, nowMs);
  assert.deepEqual(
    changes.map(({ kind, machine }) => `${kind} ${machine.id}`),
    ['schedule 1'],
  );
});

const firstRevisions: readonly (readonly [what: string, machines: readonly State[], revision: string | undefined])[] = [
  ['is the first of its group', ['booted'], '1-2'],
  ['would be the first to try the revision', ['booted', 'old'], '1-1'],
  ['follows a machine that has the revision', ['booted', 'old', 'arrived'], '1-2'],
  ['joins a stopped group', ['booted', 'failed', 'failed', 'arrived'], '1-1'],
  ['joins a group that goes back', ['booted', 'ahead'], '1-2'],
  ['has failed', ['firstFailed', 'old', 'arrived'], '1-1'],
  ['has failed with the tag of its launch template', ['launched', 'old'], '1-1'],
  ['has had one with that revision', ['rebooted', 'old'], undefined],
  ['has failed, and knows no other revision', ['firstFailed', 'arrived'], undefined],
  ['has failed with the old revision', ['oldFailed', 'old'], '1-2'],
  ['still starts the old revision', ['starting', 'old'], undefined],
];
for (const [what, names, expected] of firstRevisions)
  test(`a machine without a proxy that ${what} gets ${expected ?? 'no other revision'}`, () => {
    const { changes } = decideUpdates(machinesOf(names), { ...usual, slotOf: () => 0 }, nowMs);
    assert.equal(changes.find(({ machine }) => machine.id === '0')?.tags[tagKeys.revision], expected);
  });

test('the previous revision of a machine is the one that it runs, not one that has failed', () => {
  const rules = { ...usual, slotOf: () => 0, targetOf: () => '1-3' };
  const [change] = decideUpdates(machinesOf(['failed']), rules, nowMs).changes;
  assert.deepEqual([change?.tags[tagKeys.revision], change?.tags[tagKeys.previous]], ['1-3', '1-1']);
});

test('a machine that an update has left unhealthy does not wait for its turn once the target works, except in a freeze', () => {
  const begun = (other: State, more = {}) =>
    begunAndCodes(['misaddressed', other], { ...usual, slotOf: () => 5000, mover: { ...defaultMover, ...more } })[0];
  assert.deepEqual([begun('upToDate'), begun('old'), begun('upToDate', frozen)], ['0', '', '']);
});

test('an upgrade of machines is spread over its days, and a rollback is not', () => {
  const daysOf = (target: string): ReadonlySet<number> => {
    const { updates, left } = forecastUpdates(machinesOf(many(100)), { ...usual, targetOf: () => target }, nowMs);
    assert.deepEqual([updates.length, left], [100, []]);
    return new Set(updates.map(({ atMs }) => Math.floor((atMs - nowMs) / dayMs)));
  };
  const days = daysOf('1-2');
  assert.ok(days.size >= 11 && Math.max(...days) < 14);
  assert.deepEqual([...daysOf('1-0')], [0]);
});

test('the time of a roll-out is removed when it is taken back before the first update', () => {
  const [scheduled] = decideUpdates(machinesOf(['old']), usual, nowMs).changes;
  assert.ok(scheduled?.kind === 'schedule');
  const machine = { ...scheduled.machine, tags: { ...scheduled.machine.tags, ...scheduled.tags } };
  const [removed] = decideUpdates([machine], { ...usual, targetOf: () => '1-1' }, nowMs).changes;
  assert.deepEqual(removed?.tags, { [tagKeys.rollout]: '' });
});

test('a roll-out whose time is in the future begins now', () => {
  const tags = { [tagKeys.rollout]: '1-2@2072-01-01T00:00:00.000Z' };
  const machines = machinesOf(many(4)).map((each) => ({ ...each, tags: { ...each.tags, ...tags } }));
  assert.deepEqual(forecastUpdates(machines, usual, nowMs).left, []);
  const [first] = decideUpdates(machines, usual, nowMs).changes;
  assert.equal(first?.tags[tagKeys.rollout], '1-2@2026-01-05T00:00:00.000Z');
});

test('the forecast has no update of a machine that names no cluster', () =>
  assert.deepEqual(forecastUpdates(machinesOf(['noCluster']), usual, nowMs), { updates: [], left: [] }));

test('the health of a machine is that of its WorkloadEntry', () => {
  const rows = [
    ['shop', {}, 'True', true],
    ['shop', {}, 'False', false],
    ['shop', {}, undefined, true],
    ['shop', { 'proxy.istio.io/health-checks-enabled': 'true' }, undefined, false],
    ['shop', { 'istio.io/disconnectedAt': 'now' }, 'True', false],
    ['other', {}, 'True', false],
  ] as const;
  for (const [namespace, annotations, status, expected] of rows) {
    const conditions = status === undefined ? [] : [{ type: 'Healthy', status }];
    const entry = { metadata: { namespace, annotations }, spec: { address: 'ip' }, status: { conditions } };
    assert.deepEqual(machinesOf(['old']).map(healthTest([entry])), [expected]);
  }
});

test('machines of a namespace without a revision are reported, and not changed', () => {
  const { changes, problems } = decideUpdates(machinesOf(['old']), { ...usual, targetOf: () => undefined }, nowMs);
  assert.deepEqual([changes, problems.map(({ path }) => path)], [[], ['shop']]);
});

test('a roll-out keeps its time if another clock is some seconds ahead', () => {
  const machines = machinesOf(many(4)).map((each) => ({ ...each, tags: rolloutTag('1-2', nowMs + 5000) }));
  assert.equal(rolloutStartMs(machines, '1-2', nowMs), nowMs + 5000);
});

test('a rollback does not take its start from the upgrade before the last', () => {
  const tags = [rolloutTag('1-2', nowMs - 50 * dayMs), rolloutTag('1-3', nowMs - dayMs), rolloutTag('1-2', nowMs - 1)];
  const machines = machinesOf(many(3)).map((each, i) => ({ ...each, tags: tags[i] ?? {} }));
  assert.equal(rolloutStartMs(machines.slice(0, 2), '1-2', nowMs), undefined);
  assert.equal(rolloutStartMs(machines, '1-2', nowMs), nowMs - 1);
});

for (const [from, to, isHeld, isRollback] of [
  ['1-26-0-b', '1-26-0', true, true],
  ['1-26-0-b', '1-26-0', false, false],
  ['1-26-0', '1-26-0-b', true, false],
  ['stable', 'canary', true, false],
] as const)
  test(`${isHeld ? 'a hold' : 'an edit'} from ${from} to ${to} is ${isRollback ? 'a' : 'no'} rollback, whatever the previous revision`, () => {
    const tags = [{ ...tagged(from), [tagKeys.previous]: '1-25-2' }, tagged(from)];
    const machines = machinesOf(many(2)).map((each, i) => ({ ...each, tags: tags[i] ?? {} }));
    const rules = {
      ...usual,
      targetOf: () => to,
      isHeld: () => isHeld,
      mover: { ...defaultMover, ...frozen, ...limit(2) },
    };
    const begun = decideUpdates(machines, rules, nowMs).changes.filter(({ kind }) => kind === 'begin');
    assert.deepEqual(
      begun.map((each) => each.tags[tagKeys.updating]?.split(' ')[1]),
      isRollback ? ['rollback', 'rollback'] : [],
    );
  });

test('a machine that still drains leaves the revision of its tag', () => {
  const [machine = assert.fail()] = machinesOf(['running']);
  const draining = { ...machine, report: parseReport('{"isIdle":false,"serving":"1-1","joined":"1-2"}') };
  assert.equal(updateTags(draining, '1-3', nowMs, {})[tagKeys.previous], '1-2');
});

test('a rollback that has failed is repeated after three minutes, within its limit', () => {
  const machines = machinesOf(['notBack', 'notBack']);
  const early = decideUpdates(machines, usual, nowMs - 30_000);
  assert.deepEqual([early.changes, early.problems.map(({ code }) => code)], [[], ['machine-stuck', 'machine-stuck']]);
  assert.deepEqual(decideUpdates(machines, { ...usual, isPaused: true }, nowMs).changes, []);
  const reset = decideUpdates(machines, usual, nowMs).changes.map(({ machine, tags }) => ({
    ...machine,
    tags: { ...machine.tags, ...tags },
    report: { isIdle: true, serving: 'canary' },
  }));
  const unread = reset.map((each) => ({ ...each, report: { ...each.report, failed } }));
  assert.deepEqual(
    decideUpdates(unread, usual, nowMs).changes.filter(({ kind }) => kind !== 'schedule'),
    [],
  );
  const late = machines.map((each) => ({ ...each, tags: { ...each.tags, ...rolloutTag('1-2', nowMs - 600_000) } }));
  assert.deepEqual(decideUpdates(late, usual, nowMs).changes, [], 'the pause grows');
  const begun = decideUpdates(reset, usual, nowMs).changes.filter(({ kind }) => kind === 'begin');
  assert.deepEqual(
    begun.map(({ tags }) => [tags[tagKeys.revision], tags[tagKeys.previous]]),
    [['1-2', '']],
  );
});

for (const [tag, serving, begins] of [
  ['1-3', '1-1', false],
  ['1-0', '1-3', true],
  ['1-0', '1-2', true],
] as const)
  test(`in a freeze, a machine that runs ${serving} after ${tag} has failed ${begins ? 'goes back' : 'waits'}`, () => {
    const report = { isIdle: true, serving, failed: { ...failed, revision: tag } };
    const machines = machinesOf(['old']).map((each) => ({ ...each, tags: tagged(tag, 1), report }));
    const { changes } = decideUpdates(machines, { ...usual, mover: { ...defaultMover, ...frozen } }, nowMs);
    assert.equal(
      changes.some(({ kind }) => kind === 'begin'),
      begins,
    );
  });

test('a group stays stopped if its failed machines are pinned', () => {
  const pin = (each: Machine): Machine => (each.report ? { ...each, report: { ...each.report, pinned: '1-1' } } : each);
  const { problems } = decideUpdates(machinesOf(['failed', 'failed', 'old']).map(pin), usual, nowMs);
  assert.equal(problems[0]?.code, 'group-stopped');
});

test('an update that is under way to a higher version than the target is redirected at once', () => {
  const report = { isIdle: false, serving: '1-1' };
  const machines = machinesOf(['old']).map((each) => ({ ...each, tags: tagged('1-3', 1), report }));
  const [change] = decideUpdates(machines, { ...usual, mover: { ...defaultMover, ...frozen } }, nowMs).changes;
  assert.equal(change?.tags[tagKeys.revision], '1-2');
});

test('in a freeze, a machine that still drains after a rollback is not upgraded again', () => {
  const report = { isIdle: false, serving: '1-2' };
  const machines = machinesOf(['old']).map((each) => ({ ...each, tags: tagged('1-1', 1), report }));
  const { changes } = decideUpdates(machines, { ...usual, mover: { ...defaultMover, ...frozen } }, nowMs);
  assert.ok(changes.every(({ kind }) => kind !== 'begin'));
});

test('a tag that was set by hand and cannot be downloaded is reported, and a revert takes it back', () => {
  const report = { isIdle: false, serving: '1-2', downloadError: 'HTTP 503' };
  const machines = machinesOf(['ahead']).map((each) => ({ ...each, report }));
  const rules = { ...usual, mover: { ...defaultMover, ...frozen } };
  const { problems } = decideUpdates(machines, { ...rules, targetOf: () => '1-3' }, nowMs);
  assert.match(problems[0]?.message ?? '', /waits, because the download fails: HTTP 503$/);
  assert.equal(decideUpdates(machines, rules, nowMs).changes[0]?.tags[tagKeys.revision], '1-2');
});

test('a rollback by hand that has failed is repeated, and does not stop its group', () => {
  const tags = { ...tagged('1-2'), [tagKeys.previous]: '1-2' };
  const machines = machinesOf(['notBack', 'notBack']).map((each) => ({ ...each, tags }));
  const { changes, problems } = decideUpdates(machines, usual, nowMs);
  assert.deepEqual(
    [...changes.map(({ kind }) => kind), ...problems.map(({ code }) => code)],
    ['retry', 'retry', 'machine-stuck', 'machine-stuck'],
  );
});

test('a rollback changes the tag of a machine that is pinned to an older revision', () => {
  const report = { isIdle: true, serving: '1-1', pinned: '1-1' };
  const machines = machinesOf(['ahead']).map((each) => ({ ...each, report }));
  const { changes } = decideUpdates(machines, { ...usual, mover: { ...defaultMover, ...frozen } }, nowMs);
  assert.equal(changes[0]?.tags[tagKeys.revision], '1-2');
});

test('a group that waits for unhealthy machines is stuck, unless one of them is being updated', () => {
  const rules = { ...usual, mover: { ...defaultMover, machines: { ...defaultMover.machines, spreadMs: 0 } } };
  const stuckOf = (...names: readonly State[]) =>
    decideUpdates(machinesOf(names), rules, nowMs).problems.map(({ code, stuckGroup }) => [code, stuckGroup]);
  assert.deepEqual(stuckOf('old', 'down'), [['group-limit', 'shop/web']]);
  assert.deepEqual(stuckOf('old', 'justBroken'), [['group-limit', undefined]]);
});

test('a healthy machine is not stuck if it has failed with a revision that is no longer wanted', () => {
  const rules = { ...usual, targetOf: () => '1-3', mover: { ...defaultMover, ...frozen } };
  const codesOf = (name: State) => decideUpdates(machinesOf([name]), rules, nowMs).problems.map(({ code }) => code);
  assert.deepEqual([codesOf('failed'), codesOf('firstFailed')], [[], ['machine-stuck']]);
});

test('a machine that was launched with the old revision does not try the new one first, and returns if that fails', () => {
  const rules = { ...usual, mover: { ...defaultMover, machines: { ...defaultMover.machines, spreadMs: 0 } } };
  const given = (machine: Partial<Machine>, other: State = 'old') => {
    const machines = machinesOf(['down', other]).map((each, i) => (i === 0 ? { ...each, ...machine } : each));
    return decideUpdates(machines, rules, nowMs).changes.find((each) => each.machine.id === '0')?.tags[
      tagKeys.revision
    ];
  };
  const { [tagKeys.updating]: _, ...tags } = tagged('1-1');
  assert.deepEqual([given({ tags }), given({ tags }, 'arrived')], [undefined, '1-2']);
  assert.equal(given({ tags }, 'otherGroup'), undefined, 'also as the only machine of its group');
  const offline = { isIdle: false, downloadError: 'HTTP 404' };
  assert.equal(given({ tags, report: offline }), '1-2');
  assert.equal(given({ tags: { ...tagged('1-2', 60), [tagKeys.previous]: '1-1' }, report: offline }), '1-1');
  const upgraded = { ...tagged('1-2', 1), [tagKeys.previous]: '1-1' };
  assert.equal(given({ tags: upgraded, report: { isIdle: false, failed } }), '1-1');
});

test('namespaces whose spread began at the same time are one wave', () => {
  const of = (namespace: string, revision: string) =>
    machinesOf(['old']).map((each) => ({
      ...each,
      tags: { ...each.tags, [tagKeys.group]: `${namespace}/web`, ...rolloutTag(revision, nowMs) },
    }));
  assert.deepEqual(
    machineWaves([...of('a', '1-2'), ...of('b', '1-2'), ...of('c', '1-0')], { targetOf: () => '1-2' }, nowMs),
    [{ to: '1-2', since: '2026-01-05T00:00:00Z', namespaces: ['a', 'b'] }],
  );
});

test('a start before 1970 is ignored, because the API server would reject a status with that time', () => {
  const tags = { [tagKeys.rollout]: '1-2@0000-01-01T00:00:00+23:59' };
  const machines = machinesOf(many(1)).map((each) => ({ ...each, tags }));
  assert.equal(rolloutStartMs(machines, '1-2', nowMs), undefined);
});
