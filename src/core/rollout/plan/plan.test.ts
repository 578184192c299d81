import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseFleet } from '../fleet-file/index.ts';
import { parseSnapshot } from '../inventory/index.ts';
import { formatLock, type Lock, parseLock, parseRollouts } from '../spec/index.ts';
import { nextLock } from './next-lock.ts';
import { type Plan, plan } from './plan.ts';
import type { Side } from './side.ts';

const dayMs = 86_400_000;

function side(rolloutsText: string, lock?: Lock, fleetText = 'salt: ""\n'): Side {
  const fleet = parseFleet(fleetText);
  assert.ok(fleet.kind === 'valid', JSON.stringify(fleet.problems));
  const rollouts = parseRollouts(rolloutsText, { fleet: fleet.value });
  assert.ok(rollouts.kind === 'valid', JSON.stringify(rollouts.problems));
  return { rollouts: rollouts.value, lock, fleet: fleet.value };
}

const names = Array.from({ length: 300 }, (_, index) => `shop-${index}`);
const workloads = [
  { namespace: 'pinned', kind: 'Deployment', name: 'web', replicas: 3, owner: 'payments' },
  { namespace: 'pinned', kind: 'StatefulSet', name: 'db', replicas: 2, owner: 'storage', stuck: 'on-delete' },
  { namespace: 'pinned', kind: 'Pod', name: 'once', stuck: 'bare-pod' },
  { namespace: 'pinned', kind: 'DaemonSet', name: 'net', replicas: 9, outsideMesh: true },
  { namespace: 'still', kind: 'Deployment', name: 'web', replicas: 5 },
];
const snapshot = parseSnapshot(
  JSON.stringify({
    version: 1,
    namespaces: [...names.map((name) => ({ name })), { name: 'shadowed', labels: { 'istio.io/rev': '1-23-4' } }],
    workloads,
  }),
);
assert.ok(snapshot.kind === 'valid', JSON.stringify(snapshot.problems));
const inventory = snapshot.value;

function planOf(from: Side | undefined, to: Side): Plan {
  return plan({ from, to, inventory, nowMs: 0 });
}

const two = 'production: {1-24-5: 50, 1-25-2: 50}\n';
const three = 'production: {1-24-5: 34, 1-25-2: 33, 1-26-0: 33}\n';

test('plan: without an old version and an inventory, something may move', () => {
  const empty = { namespaces: [], workloads: [] };
  assert.equal(plan({ from: undefined, to: side(two), inventory: empty, nowMs: 0 }).somethingMoves, true);
});

test('plan: the same file moves nothing', () => {
  const made = planOf(side(two), side(two));
  assert.deepEqual([made.moves.length, made.somethingMoves, made.buckets], [0, false, []]);
});

const mondays = 'windows: [{days: [Mon], from: "09:00", to: "17:00", timeZone: UTC}]';
for (const [before, after, keys] of [
  ['mover: {pace: off}', 'mover: {pace: now}', 'mover.pace'],
  ['mover: {pace: off}', 'mover: {pace: deadline}', 'mover.pace'],
  ['mover: {pace: 7d}', 'mover: {pace: 1d}', 'mover.pace'],
  ['mover: {pace: now}', 'mover: {pace: 7d}', undefined],
  ['mover: {pace: now}', 'mover: {pace: now, ways: [in-place, replace]}', 'mover.ways'],
  ['mover: {pace: off}', 'mover: {pace: off, ways: [in-place, replace]}', undefined],
  ['mover: {pace: now, freezes: [{from: 1970-01-01, to: 1970-01-20}]}', 'mover: {pace: now}', 'mover.freezes'],
  ['mover: {pace: now, freezes: [{from: 1970-02-01, to: 1970-02-20}]}', 'mover: {pace: now}', undefined],
  [`mover: {${mondays}}`, 'mover: {}', 'mover.windows'],
  ['mover: {}', 'mover: {machines: {spread: 0}}', 'mover.machines.spread'],
  ['mover: {}', 'mover: {machines: {stopAfterFailures: 3}}', 'mover.machines.stopAfterFailures'],
  ['mover: {}', 'mover: {machines: {maxUnavailable: 100%}}', 'mover.machines.maxUnavailable'],
  ['mover: {}', 'mover: {machines: {maxUnavailable: 2}}', 'mover.machines.maxUnavailable'],
  ['mover: {}', 'mover: {machines: {maxUnavailable: 5%, stopAfterFailures: 1}}', undefined],
  ['mover: {}', 'revisions: {1-23-0: {retired: true}, 1-24-5: {}, 1-25-2: {}}', 'revisions.1-23-0.retired'],
  ['mover: {pace: now}', `mover: {pace: now, ${mondays}}`, undefined],
  ['mover: {pace: now}', 'mover: {pace: off}', undefined],
  ['remutateAfter: 14d', 'remutateAfter: 1d', 'remutateAfter'],
  ['remutateAfter: 14d', 'buckets: {production: {remutateAfter: 0}}', 'remutateAfter'],
  ['remutateAfter: 14d', 'revisions: {1-24-5: {remutateAfter: 0}, 1-25-2: {}}', 'remutateAfter'],
  ['revisions: {1-23-0: {remutateAfter: 365d}, 1-24-5: {}, 1-25-2: {}}', 'mover: {}', 'remutateAfter'],
  ['mover: {}', 'kinds: [{apiVersion: apps.kruise.io, kind: CloneSet, template: /spec/template}]', 'kinds'],
  ['remutateAfter: 1d', 'remutateAfter: 14d', undefined],
  ['remutateAfter: 14d', 'admission: {unlabelled: {a: label}}', 'admission.unlabelled'],
  [
    'admission: {unlabelled: {"a.*": label, ab: leave}}',
    'admission: {unlabelled: {"a.*": label}}',
    'admission.unlabelled',
  ],
  ['admission: {unlabelled: {a: label}}', 'admission: {unlabelled: {a: leave}}', undefined],
  ['admission: {unlabelled: {a: label}}', 'admission: {unlabelled: {a: label, b: leave}}', undefined],
] as const)
  test(`plan: the edit from ${before} to ${after} ${keys === undefined ? 'moves no' : 'can move'} pods`, () =>
    assert.equal(planOf(side(two, undefined, before), side(two, undefined, after)).movingSettings?.join(), keys));

test('plan: without a lock a third revision moves namespaces without need, and it is said', () => {
  const made = planOf(side(two), side(three));
  assert.ok(made.totals.needless > 0);
  assert.ok(made.problems.some(({ code }) => code === 'needless-moves'));
});

test('plan: with the lock of each edit, no move is needless, and reverting the edit restores the owners', () => {
  const start = side(two);
  const first = nextLock({ from: undefined, to: start, inventory }).lock;
  const there = side(three, nextLock({ from: { ...start, lock: first }, to: side(three), inventory }).lock);
  const forth = planOf({ ...start, lock: first }, there);
  assert.equal(forth.totals.needless, 0);
  assert.ok(forth.moves.length > 0);
  const back = nextLock({ from: there, to: side(two, there.lock), inventory }).lock;
  assert.equal(formatLock(back), formatLock(first));
});

test('plan: rollouts.yml moves a gateway in istio-system only if it names the namespace; otherwise there is a warning', () => {
  const gateway = { namespace: 'istio-system', kind: 'Deployment', name: 'gateway', revision: '1-24-5' };
  const istiod = { ...gateway, name: 'istiod', outsideMesh: true };
  const dashboard = { namespace: 'istio-system', kind: 'Deployment', name: 'kiali' };
  const read = parseSnapshot(JSON.stringify({ version: 1, workloads: [gateway, istiod, dashboard] }));
  assert.ok(read.kind === 'valid');
  const after = (to: string) => {
    const made = plan({ from: side('production: {1-24-5: 100}\n'), to: side(to), inventory: read.value, nowMs: 0 });
    return [made.moves.map(({ to: revision, workloads: count }) => [revision, count]), made.problems];
  };
  assert.deepEqual(after('production: {1-25-2: 100}\nistio-system: {1-25-2: 100}\n'), [[['1-25-2', 1]], []]);
  const [moves, problems] = after('production: {1-25-2: 100}\n');
  assert.deepEqual(moves, []);
  assert.match(JSON.stringify(problems), /gateway-unassigned.*: istio-system\/Deployment\/gateway"/);
});

test('plan: an edit that gives an ambient namespace a revision gets a warning', () => {
  const namespaces = [{ name: 'mesh', labels: { 'istio.io/dataplane-mode': 'ambient' } }, { name: 'shop' }];
  const read = parseSnapshot(JSON.stringify({ version: 1, namespaces }));
  assert.ok(read.kind === 'valid');
  const excluding = (list: string) => side('production: {1-25-2: 100}\n', undefined, `exclude: [${list}]\n`);
  const warnings = (from: string, to: string) =>
    plan({ from: excluding(from), to: excluding(to), inventory: read.value, nowMs: 0 })
      .problems.filter(({ code }) => code === 'ambient-proxy')
      .map(({ message }) => message.split(': ').at(-1));
  assert.deepEqual([warnings('mesh, shop', ''), warnings('mesh, shop', 'mesh'), warnings('', '')], [['mesh'], [], []]);
});

test('plan: what an edit touches', () => {
  const made = planOf(side(`${two}pinned: {1-24-5: 100}\n`), side(`${two}pinned: {1-25-2: 100}\n`));
  assert.deepEqual(made.totals.moving, { namespaces: 1, workloads: 3, pods: 6, owners: ['payments', 'storage'] });
  const [move] = made.moves;
  assert.deepEqual(
    [move?.namespace, move?.from, move?.to, move?.direction, move?.because, move?.pods],
    ['pinned', '1-24-5', '1-25-2', 'forward', 'share', 6],
  );
  assert.deepEqual(
    made.stuck.map(({ workload, because }) => `${workload} ${because}`),
    ['pinned/StatefulSet/db on-delete', 'pinned/Pod/once bare-pod'],
  );
  assert.deepEqual(made.shadowed, [{ namespace: 'shadowed', label: 'istio.io/rev', value: '1-23-4' }]);
  assert.equal(made.doneByMs, 44 * dayMs + 30_000);
});

const retired = 'revisions: {1-24-5: {retired: true}, 1-25-2: {}}\n';
const ofShop = (...some: readonly object[]) => {
  const read = parseSnapshot(
    JSON.stringify({ version: 1, workloads: some.map((one) => ({ namespace: 'shop', ...one })) }),
  );
  assert.ok(read.kind === 'valid', JSON.stringify(read.problems));
  return read.value;
};
const web = { kind: 'Deployment', name: 'web', replicas: 3, revision: '1-24-5' };

test('plan: pods that earlier edits have not moved are counted, also if this edit moves nothing', () => {
  const to = side('production: {1-25-2: 100}\n', undefined, retired);
  const current = { ...web, name: 'api', revision: '1-25-2' };
  const some = ofShop(web, { ...web, kind: 'StatefulSet', name: 'db', stuck: 'on-delete' }, current, {
    ...web,
    kind: 'Job',
  });
  const { moves, late, stuck, problems } = plan({ from: to, to, inventory: some, nowMs: 0 });
  assert.deepEqual([moves, late], [[], [{ from: '1-24-5', to: '1-25-2', workloads: 2, pods: 6 }]]);
  assert.deepEqual(stuck, [{ workload: 'shop/StatefulSet/db', pods: 3, because: 'on-delete' }]);
  const inUse = problems.find(({ code }) => code === 'revision-in-use');
  assert.match(`${inUse?.message}`, /1-24-5 as retired, but workloads still have it: shop\/Deployment\/web, /);
});

test('plan: the running pods count, and not their template', () => {
  const to = side('production: {1-25-2: 100}\n', undefined, retired);
  const db = { kind: 'StatefulSet', name: 'db', revision: '1-25-2', stuck: 'on-delete', replicas: 3 };
  const some = ofShop(
    { ...db, running: { '1-24-5': 2, '1-25-2': 1 } },
    { ...web, revision: '1-23-0', running: { '1-25-2': 3 } },
  );
  const { late, stuck, problems } = plan({ from: to, to, inventory: some, nowMs: 0 });
  assert.deepEqual(late, [{ from: '1-24-5', to: '1-25-2', workloads: 1, pods: 2 }]);
  assert.deepEqual(stuck, [{ workload: 'shop/StatefulSet/db', pods: 3, because: 'on-delete' }]);
  assert.match(`${problems.find(({ code }) => code === 'revision-in-use')?.message}`, /it: shop\/StatefulSet\/db$/);
});

const oldSide = side('production: {1-24-5: 100}\n');
const newSide = side('production: {1-25-2: 100}\n');

test('plan: workloads with a revision tag do not move by themselves', () => {
  const some = ofShop({ ...web, revision: 'prod' }, { ...web, name: 'api' });
  const { stuck } = plan({ from: oldSide, to: newSide, inventory: some, nowMs: 0 });
  assert.deepEqual(stuck, [{ workload: 'shop/Deployment/web', pods: 3, because: 'tag' }]);
  assert.deepEqual(
    plan({ from: newSide, to: newSide, inventory: ofShop({ ...web, revision: 'prod' }), nowMs: 0 }).late,
    [],
  );
});

test('plan: a namespace that is now excluded keeps its revision, which is a warning', () => {
  const to = side('production: {1-24-5: 100}\n', undefined, 'exclude: [shop]\n');
  const { problems, stuck, bound } = plan({
    from: oldSide,
    to,
    inventory: ofShop({ ...web, kind: 'Pod', graceSeconds: 90 }),
    nowMs: 0,
  });
  assert.deepEqual([stuck, bound.drainMs], [[], 30_000]);
  assert.match(`${problems[0]?.message}`, /now excludes shop: their workloads keep the label/);
});

test('plan without an inventory: another default bucket can move namespaces', () => {
  const text = 'production: {1-26-0: 100}\nstaging: {1-27-0: 100}\n';
  const [from, to] = [side(text), side(text, undefined, 'defaultBucket: staging\n')];
  const { somethingMoves, nativeSidecars } = plan({ from, to, inventory: { namespaces: [], workloads: [] }, nowMs: 0 });
  assert.deepEqual([somethingMoves, nativeSidecars], [true, true]);
});

const optedIn = 'admission: {unlabelled: {shop: label}}\n';
for (const [what, fleet, own, isLost] of [
  ['another pattern', 'admission: {unlabelled: {shop-.*: label}}\n', {}, true],
  ['an excluded namespace', `${optedIn}exclude: [shop]\n`, {}, true],
  ['no change', optedIn, {}, false],
  ["the workload's own label", 'salt: ""\n', { revision: '1-24-5' }, false],
  ['a label in the pods of an operator', 'salt: ""\n', { kind: 'Cluster', revision: '1-24-5' }, true],
  ["the namespace's label", 'salt: ""\n', { injected: '1-24-5' }, false],
] as const)
  test(`plan: with ${what}, pods that Krispr has labelled ${isLost ? 'lose' : 'keep'} their sidecar`, () => {
    const [from, to] = [optedIn, fleet].map((text) => side('production: {1-24-5: 100}\n', undefined, text)) as [
      Side,
      Side,
    ];
    const workload = { namespace: 'shop', kind: 'Deployment', name: 'op', ...own };
    const { problems } = plan({ from, to, inventory: ofShop(workload), nowMs: 0 });
    assert.equal(
      problems.some(({ code }) => code === 'sidecar-lost'),
      isLost,
    );
  });

for (const [what, own, joins] of [
  ['no label', {}, true],
  ['its own label', { revision: '1-24-5' }, false],
  ['a running proxy', { running: { '1-24-5': 1 } }, false],
  ['hostNetwork', { outsideMesh: true }, false],
] as const)
  test(`plan: with a new admission.unlabelled, a workload with ${what} ${joins ? 'joins' : 'does not join'} the mesh`, () => {
    const rules = 'production: {1-24-5: 100}\n';
    const shop = ofShop({ namespace: 'shop', kind: 'Deployment', name: 'op', ...own });
    const { problems } = plan({ from: side(rules), to: side(rules, undefined, optedIn), inventory: shop, nowMs: 0 });
    assert.equal(
      problems.some(({ code }) => code === 'joins-mesh'),
      joins,
    );
  });

test('plan: a grace period counts for at most a day', () => {
  const some = ofShop({ ...web, graceSeconds: 9e12 });
  assert.equal(plan({ from: oldSide, to: newSide, inventory: some, nowMs: 0 }).bound.drainMs, 86_400_000);
});

const reasons: readonly (readonly [from: [string, string?], to: [string, string?], expected: string])[] = [
  [[two], [`${two}pinned: {1-26-0: 100}\n`], 'pinned forward bucket'],
  [[`${two}pinned: {1-25-2: 100}\n`], [`${two}pinned: {1-24-5: 100}\n`], 'pinned backward share'],
  [[`${two}pinned: {1-25-2: 100}\n`], [`${two}pinned: {1-25-2: 100}\n`, 'exclude: [pinned]\n'], 'pinned leaving mesh'],
  [[`${two}pinned: {1-25-2: 100}\n`, 'exclude: [pinned]\n'], [`${two}pinned: {1-25-2: 100}\n`], 'pinned entering mesh'],
  [
    [`${two}pinned: {1-25-2: 100}\n`],
    [`${two}"pinne.": {1-25-2: 100}\n"pi[n]ed": {1-25-2: 100}\n"p[i]n.*": {1-25-2: 100}\n"pin[n].": {1-2: 100}\n`],
    '',
  ],
  [
    ['production: {1-24-5: 100}\npinned: {1-24-5: 100}\n'],
    ['production: {1-24-5: 100}\n"pinn.*": {1-24-5: 100}\n"pin.*d": {1-24-5: 100}\n'],
    'pinned leaving tie',
  ],
];
for (const [from, to, expected] of reasons) {
  test(`plan: ${JSON.stringify(to)} after ${JSON.stringify(from)}: ${expected}`, () => {
    const [old, new_] = [from, to].map(([text, fleet]) => side(text, undefined, fleet)) as [Side, Side];
    const moves = planOf(old, new_).moves.filter(({ namespace }) => namespace === 'pinned');
    assert.equal(
      moves.map(({ namespace, direction, because }) => `${namespace} ${direction} ${because}`).join(),
      expected,
    );
  });
}

const labelled: readonly (readonly [labels: Readonly<Record<string, string>>, moves: number, shadowed: number])[] = [
  [{ team: 'a' }, 1, 0],
  [{ 'istio.io/rev': '1-24-5' }, 0, 1],
  [{ 'istio-injection': 'enabled' }, 0, 1],
  [{ 'istio-injection': 'disabled' }, 0, 0],
  [{ 'istio.io/dataplane-mode': 'ambient', 'istio.io/rev': '1-24-5' }, 0, 1],
  [{ 'istio.io/dataplane-mode': 'ambient' }, 0, 0],
];
for (const [labels, moves, shadowed] of labelled)
  test(`plan: a namespace with ${JSON.stringify(labels)} ${moves === 0 ? 'does not move' : 'moves'}`, () => {
    const [from, to] = [side('production: {1-24-5: 100}\n'), side('production: {1-25-2: 100}\n')];
    const namespaces = [{ name: 'shop', labels: new Map(Object.entries(labels)) }];
    const made = plan({ from, to, inventory: { namespaces, workloads: [] }, nowMs: 0 });
    const shares = made.shares.reduce((sum, { count }) => sum + count, 0);
    assert.deepEqual([made.moves.length, shares, made.shadowed.length], [moves, moves, shadowed]);
    assert.equal(made.somethingMoves, moves > 0);
  });

test('plan: the label of a namespace is removed last, and there is one warning for all namespaces', () => {
  const labels = new Map([['istio.io/rev', '1-24-5']]);
  const namespaces = ['a', 'b'].map((name) => ({ name, labels }));
  const { problems } = plan({ from: side(two), to: side(three), inventory: { namespaces, workloads: [] }, nowMs: 0 });
  const [warning, ...more] = problems.filter(({ message }) => message.includes('no effect'));
  assert.match(`${warning?.message}; ${warning?.hint}`, / no effect on a, b; `fairway adopt` shows /);
  assert.equal(more.length, 0);
});

test('plan: without workloads, a label must change if it names another revision, but not if it names a tag', () => {
  const values = Object.entries({ old: '1-24-5', current: '1-25-2', tagged: 'stable' });
  const namespaces = values.map(([name, value]) => ({ name, labels: new Map([['istio.io/rev', value]]) }));
  const to = side('production: {1-25-2: 100}\n');
  const { relabels } = plan({ from: to, to, inventory: { namespaces, workloads: [] }, nowMs: 0 });
  assert.deepEqual(relabels, [{ namespace: 'old', revision: '1-25-2' }]);
});

test('plan: a warning names the namespaces that move only when their label changes', () => {
  const namespaces = ['kept', 'current'].map((name) => ({ name, labels: new Map([['istio-injection', 'enabled']]) }));
  const running = { kind: 'Deployment', name: 'web', pods: 1, outsideMesh: false };
  const some = [
    { ...running, namespace: 'kept', injected: '1-24-5' },
    { ...running, namespace: 'current', injected: '1-25-2' },
  ];
  const to = side('production: {1-25-2: 100}\n');
  const { problems } = plan({ from: to, to, inventory: { namespaces, workloads: some }, nowMs: 0 });
  const messages = problems.map(({ message }) => message).filter((message) => message.includes('only when'));
  assert.deepEqual(messages, [
    '1-25-2 is the assigned revision of kept, but its pods move only when the label of the namespace changes',
  ]);
});

test('plan: a namespace label that names a retired revision leaves new pods without a sidecar', () => {
  const to = side('production: {1-25-2: 100}\n', undefined, 'revisions: {1-24-5: {retired: true}, 1-25-2: {}}\n');
  const namespaces = [{ name: 'shop', labels: new Map([['istio.io/rev', '1-24-5']]) }];
  const [warning] = plan({ from: to, to, inventory: { namespaces, workloads: [] }, nowMs: 0 }).problems;
  assert.match(warning?.message ?? '', /1-24-5 names a retired revision, so new pods start without a sidecar in shop/);
});

const days = (setting: string, before = 'production: {1-25-2: 100}', after = 'production: {1-24-5: 100}'): number => {
  const [from, to] = [side(before), side(after, undefined, `maxNodeLifetime: 14d\nremutateAfter: 7d\n${setting}\n`)];
  const namespaces = ['shop', 'kept'].map((name) => ({
    name,
    labels: new Map(name === 'kept' ? [['istio.io/rev', 'x']] : []),
  }));
  const staying = [
    { namespace: 'kept', kind: 'Deployment', name: 'web', pods: 1, outsideMesh: false, graceSeconds: 9e5 },
  ];
  const { bound } = plan({ from, to, inventory: { namespaces, workloads: staying }, nowMs: 0 });
  const slots = plan({ from, to, inventory: { namespaces: [], workloads: [] }, nowMs: 0 }).bound;
  assert.deepEqual([slots, bound.drainMs], [bound, 30_000]);
  return (bound.totalMs - bound.drainMs) / dayMs;
};
const dates: readonly (readonly [setting: string, days: number])[] = [
  ['', 21],
  ['revisions: {1-24-5: {}, 1-25-2: {remutateAfter: 0}}', 14],
  ['revisions: {1-24-5: {remutateAfter: 60d}, 1-25-2: {}, 1-26-0: {remutateAfter: 60d}}', 21],
  ['revisions: {1-24-5: {}, 1-25-2: {remutateAfter: 9d}}', 23],
  ['revisions: {1-24-5: {}, 1-25-2: {retired: true}}', 14],
  ['buckets: {production: {remutateAfter: 0}}', 14],
];
for (const [setting, expected] of dates)
  test(`plan: a rollback takes at most ${expected} days with "${setting}"`, () =>
    assert.equal(days(setting), expected));

test('plan: the setting of the revision in the label of a workload counts', () => {
  const fleet = 'revisions: {1-24-5: {remutateAfter: 90d}, 1-25-2: {remutateAfter: 0}, 1-26-0: {}}\n';
  const [from, to] = [side('production: {1-25-2: 100}'), side('production: {1-26-0: 100}', undefined, fleet)];
  const workload = {
    namespace: 'shop',
    kind: 'Deployment',
    name: 'web',
    pods: 1,
    outsideMesh: false,
    revision: '1-24-5',
  };
  const namespaces = [{ name: 'shop', labels: new Map() }];
  assert.equal(plan({ from, to, inventory: { namespaces, workloads: [workload] }, nowMs: 0 }).bound.ageMs, 90 * dayMs);
});

test('plan: objects that a Gateway loses are reported also in an excluded namespace', () => {
  const lostWith = { '1-26-0': ['pay/AuthorizationPolicy/deny'] };
  const gateways = [{ namespace: 'pay', kind: 'Gateway', name: 'waypoint', pods: 1, outsideMesh: false, lostWith }];
  const to = side('production: {1-26-0: 100}', undefined, 'exclude: [pay]\n');
  const { problems } = plan({
    from: to,
    to,
    inventory: { namespaces: [{ name: 'pay', labels: new Map() }], workloads: gateways },
    nowMs: 0,
  });
  assert.match(problems.map(({ message }) => message).join(), /AuthorizationPolicy\/deny depends on the revision/);
});

test('plan: objects that lose pods are reported also if the label of the namespace decides about the proxy', () => {
  const lostWith = { '1-26-0': ['pay/NetworkPolicy/allow'] };
  const some = [{ namespace: 'pay', kind: 'Deployment', name: 'web', pods: 1, outsideMesh: false, lostWith }];
  const namespaces = [{ name: 'pay', labels: new Map([['istio.io/rev', '1-25-2']]) }];
  const { problems } = plan({
    to: side('production: {1-26-0: 100}'),
    inventory: { namespaces, workloads: some },
    nowMs: 0,
  });
  assert.ok(problems.some(({ code }) => code === 'selector-loses-pods'));
});

test('plan: if the old revisions are unknown, the longest setting counts', () => {
  const to = side('production: {1-24-5: 100}\n', undefined, 'revisions: {1-24-5: {}, 1-25-2: {remutateAfter: 60d}}\n');
  assert.equal(planOf(undefined, to).bound.ageMs, 60 * dayMs);
});

test('plan: a revision with a share but without a namespace is a warning', () => {
  const made = planOf(side(two), side(`${two}pinned: {1-24-5: 99.99, 1-26-0: 0.01}\n`));
  assert.ok(made.problems.some(({ code, message }) => code === 'share-empty' && message.includes('1-26-0')));
});

const exact = 'buckets: {production: {mode: exact}}\n';

test('plan: the hint for an empty share does not suggest the mode that the bucket has', () => {
  const to = side('production: {1-24-5: 99.99, 1-26-0: 0.01}\n', undefined, exact);
  assert.equal(planOf(undefined, to).problems.find(({ code }) => code === 'share-empty')?.hint, 'raise the share');
});

test('next lock: an exact bucket meets its shares by name, and moves the fewest names', () => {
  const one = side('production: {1-24-5: 90, 1-25-2: 10}\n', undefined, exact);
  const first = nextLock({ from: undefined, to: one, inventory }).lock;
  const total = inventory.namespaces.length;
  const on = (lock: Lock, revision: string): Set<string> =>
    new Set([...(lock.get('production')?.names ?? [])].filter(([, own]) => own === revision).map(([name]) => name));
  assert.equal(on(first, '1-25-2').size, Math.round(total / 10));
  const more = side('production: {1-24-5: 80, 1-25-2: 20}\n', first, exact);
  const second = nextLock({ from: { ...one, lock: first }, to: more, inventory }).lock;
  assert.equal(on(second, '1-25-2').size, Math.round(total / 5));
  assert.ok(on(first, '1-25-2').isSubsetOf(on(second, '1-25-2')));
  const made = planOf({ ...one, lock: first }, { ...more, lock: second });
  assert.deepEqual(
    [made.moves.length, made.totals.needless],
    [on(second, '1-25-2').size - on(first, '1-25-2').size, 0],
  );
});

test('next lock: namespaces without sidecars get no share of an exact bucket', () => {
  const disabled = new Map([['istio-injection', 'disabled']]);
  const namespaces = names.slice(0, 10).map((name, index) => ({ name, labels: index < 2 ? new Map() : disabled }));
  const { lock } = nextLock({ to: side(two, undefined, exact), inventory: { namespaces, workloads: [] } });
  assert.deepEqual([...(lock.get('production')?.names.values() ?? [])].sort(), ['1-24-5', '1-25-2']);
  const next = {
    to: side(two, lock, exact),
    inventory: { namespaces: namespaces.map(({ name }) => ({ name, labels: disabled })), workloads: [] },
  };
  const sizeWith = (forget: boolean) => nextLock({ ...next, forget }).lock.get('production')?.names.size;
  assert.deepEqual([sizeWith(false), sizeWith(true)], [2, 0]);
});

test('plan: without an inventory, a new exclusion may change something', () => {
  const [from, to] = [side(two), side(two, undefined, 'exclude: [".*-staging"]\n')];
  assert.equal(plan({ from, to, inventory: { namespaces: [], workloads: [] }, nowMs: 0 }).somethingMoves, true);
});

test('next lock: keeps unknown buckets and names unless forget is set', () => {
  const lock = parseLock(
    'fairway-lock 1\n\nbucket "other"\n  slots 1-24-5*10000\n\nbucket "production"\n  slots 1-24-5*5000 1-25-2*5000\n  name "gone" 1-24-5\n',
  );
  assert.ok(lock.kind === 'valid');
  const to = side(two, lock.value, exact);
  const kept = nextLock({ from: to, to, inventory });
  assert.deepEqual(kept.unknown, ['production: gone', 'other']);
  assert.deepEqual([kept.lock.has('other'), kept.lock.get('production')?.names.has('gone')], [true, true]);
  const forgotten = nextLock({ from: to, to, inventory, forget: true }).lock;
  assert.deepEqual([forgotten.has('other'), forgotten.get('production')?.names.has('gone')], [false, false]);
});

test('next lock: names of an exact bucket are kept in a run without its fairway.yml', () => {
  const lock = parseLock(
    'fairway-lock 1\n\nbucket "production"\n  slots 1-24-5*5000 1-25-2*5000\n  name "shop-1" 1-24-5\n',
  );
  assert.ok(lock.kind === 'valid');
  const to = side(two, lock.value);
  const { lock: next, unknown } = nextLock({ from: to, to, inventory });
  assert.deepEqual([next.get('production')?.names.get('shop-1'), unknown], ['1-24-5', ['production: shop-1']]);
});

test('plan: an upgrade to Istio 1.27 changes the kind of sidecar', () => {
  const changes = (from: string, to: string, fleet?: string) =>
    planOf(side(`production: {${from}: 100}\n`), side(`production: {${to}: 100}\n`, undefined, fleet)).nativeSidecars;
  assert.deepEqual(
    [changes('1-26-0', '1-27-0'), changes('1-27-0', '1-28-0'), changes('1-25-2', '1-26-0'), changes('old', '1-27-0')],
    [true, false, false, true],
  );
  assert.equal(changes('1-26-0', '1-27-0', 'kubernetes: "1.32"\n'), false);
  assert.equal(changes('1-26-0', '1-27-0', 'kubernetes: "1.32"\nclusters: {eu: {}, us: {}}\n'), true);
  const back = planOf(side('production: {1-27-0: 100}\n'), side('production: {1-26-0: 100}\n'));
  assert.deepEqual([back.nativeSidecars, back.classicSidecars], [false, true]);
  const native = 'production: {1-27-0: 100}\n';
  const excluded = plan({
    from: side(native),
    to: side(native, undefined, 'exclude: [shop]\n'),
    inventory: ofShop(web),
    nowMs: 0,
  });
  assert.deepEqual([excluded.moves.length, excluded.classicSidecars], [1, false]);
});

test('plan: a revert that removes the version of a revision is still a rollback, but not for the mover', () => {
  const stable = 'revisions:\n  stable: {proxyImage: r/proxyv2:1.26.3}\n';
  const both = `${stable}  canary: {proxyImage: r/proxyv2:1.27.1}\n`;
  const revert = (fleet: string) => {
    const [from, to] = [
      side('production: {canary: 100}\n', undefined, both),
      side('production: {stable: 100}\n', undefined, fleet),
    ];
    const { totals, classicSidecars, problems } = plan({ from, to, inventory: ofShop(web), nowMs: 0 });
    return [totals.backward, classicSidecars, problems.map(({ code }) => code)];
  };
  const mover = 'mover: {pace: now}\n';
  assert.deepEqual(revert(stable + mover), [1, true, ['version-removed']]);
  assert.deepEqual(revert(both.replace('1.27.1', '1.26.3') + mover), [1, true, ['version-removed']]);
  assert.deepEqual(revert(both + mover), [1, true, []]);
  assert.deepEqual(revert(stable), [1, true, []]);
});

test('plan: without an inventory, a new or removed pattern has the notices and the date of its likely moves', () => {
  const fleet = 'mover: {pace: now, freezes: [{from: 1970-01-01, to: 1970-01-20}]}\n';
  const base = 'production: {1-26-3: 100}\n"test-.*": {1-27-1: 100}\n';
  const edit = (before: string, after: string) => {
    const [from, to] = [side(base + before, undefined, fleet), side(base + after, undefined, fleet)];
    const made = plan({ from, to, inventory: { namespaces: [], workloads: [] }, nowMs: 0 });
    return [made.nativeSidecars, made.classicSidecars, Math.floor(made.doneByMs / dayMs)];
  };
  assert.deepEqual(edit('', '"shop-.*": {1-27-1: 100}'), [true, false, 20]);
  assert.deepEqual(edit('"shop-.*": {1-27-1: 100}', ''), [false, true, 20]);
  assert.deepEqual(edit('"(a|b)": {1-27-1: 100}', '"(a|b|c)": {1-27-1: 100}').slice(1), [false, 20]);
  assert.deepEqual(edit('', '"test-shop-.*": {1-27-1: 100}'), [false, false, 20]);
});

test('plan: a new line for a namespace with a label has the notice of other sidecars', () => {
  const namespaces = [{ name: 'shop', labels: new Map([['istio.io/rev', '1-27-1']]) }];
  const [from, to] = [side('production: {1-27-1: 100}'), side('production: {1-27-1: 100}\nshop: {1-26-3: 100}')];
  assert.equal(plan({ from, to, inventory: { namespaces, workloads: [] }, nowMs: 0 }).classicSidecars, true);
});

test('plan: a pattern that is split off an exact bucket keeps its revisions, and takes no other names', () => {
  const modes = (...buckets: string[]) => `buckets: {${buckets.map((name) => `"${name}": {mode: exact}`).join()}}`;
  const [first, second] = [side(two, undefined, modes('production')), side(three, undefined, modes('production'))];
  const locked = { ...first, lock: nextLock({ to: first, inventory }).lock };
  const from = { ...second, lock: nextLock({ from: locked, to: second, inventory }).lock };
  const split = side(three + three.replace('production', '"shop-1.*"'), from.lock, modes('production', 'shop-1.*'));
  const { lock } = nextLock({
    from,
    to: split,
    inventory: { ...inventory, namespaces: inventory.namespaces.slice(0, 250) },
  });
  assert.equal(lock.get('shop-1.*')?.names.size, 111);
  assert.ok(planOf(from, { ...split, lock }).moves.length < 20);
  const back = side(
    'production: {1-24-5: 100}',
    undefined,
    `${modes('production')}\nmover: {pace: now, freezes: [{from: 1970-01-01, to: 1970-01-20}]}`,
  );
  const to = { ...back, lock: nextLock({ from, to: back, inventory }).lock };
  assert.ok(plan({ from, to, inventory: { namespaces: [], workloads: [] }, nowMs: 0 }).doneByMs < dayMs);
});

const frozen = 'freezes: [{from: 1970-01-01, to: 1970-01-20}]';
const group = { namespace: 'shop', workload: 'WorkloadGroup/db', count: 4 };
const moved = {
  Deployment: ofShop(web),
  StatefulSet: ofShop({ ...web, kind: 'StatefulSet' }),
  WorkloadGroup: { ...ofShop(web), workloads: [], machines: [group] },
};
for (const [mover, kind, revision, expected] of [
  ['pace: 7d', 'Deployment', '1-25-2', '01-08T00:00:00'],
  ['pace: deadline', 'Deployment', '1-25-2', '02-14T00:00:30'],
  ['pace: now', 'Deployment', '1-25-2', '01-01T00:11:30'],
  ['pace: now, proxiesPerMinute: 2', 'Deployment', '1-25-2', '01-01T00:13:00'],
  [`pace: now, ${frozen}`, 'Deployment', '1-25-2', '01-21T00:01:30'],
  [`pace: now, ${frozen}`, 'Deployment', '1-23-4', '01-01T00:11:30'],
  ['pace: 7d, ways: [replace]', 'StatefulSet', '1-25-2', '02-07T00:00:30'],
  [frozen, 'WorkloadGroup', '1-25-2', '01-21T02:00:00'],
  [frozen, 'WorkloadGroup', '1-23-4', '01-01T02:10:00'],
] as const)
  test(`plan: with {${mover}}, a ${kind} is on ${revision} by ${expected}`, () => {
    const to = side(`production: {${revision}: 100}\n`, undefined, `mover: {${mover}}`);
    const { doneByMs } = plan({ from: oldSide, to, inventory: moved[kind], nowMs: 0 });
    assert.equal(new Date(doneByMs).toISOString(), `1970-${expected}.000Z`);
  });

test('plan: workloads that the mover moves are not stuck', () => {
  const to = side('production: {1-25-2: 100}\n', undefined, 'mover: {pace: 7d}');
  const some = ofShop({ ...web, stuck: 'on-delete' }, { ...web, name: 'api', stuck: 'selector' });
  const { stuck } = plan({ from: oldSide, to, inventory: some, nowMs: 0 });
  assert.deepEqual(stuck, [{ workload: 'shop/Deployment/api', pods: 3, because: 'selector' }]);
});
