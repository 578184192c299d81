import assert from 'node:assert/strict';
import { test } from 'node:test';
import { defaultFleet, defaultMover, type FleetMover } from '../../rollout/fleet/index.ts';
import { dayMs } from '../../std/duration.ts';
import {
  injectedRevision,
  injectionStatusKey,
  type Labels,
  movedProxyKey,
  moverKey,
  proxyRevision,
  replacedKey,
} from '../../workload/index.ts';
import {
  endMove,
  firstSchedule,
  forecastMoves,
  forgetFailures,
  type Move,
  type MoveResult,
  type MoveRules,
  markDraining,
  moverState,
  nextMoves,
  PodIndex,
  passMs,
  pendingPods,
  recalledMoves,
  resultOfError,
  stuckGroups,
  Vacancies,
} from './index.ts';

const [older, newer] = ['1-25-2', '1-26-0'];
/** A Monday. */
const startMs = Date.UTC(2027, 0, 4);
const moved: MoveResult = { kind: 'moved', way: 'in-place' };
const failed: MoveResult = { kind: 'failed', way: 'in-place', because: 'no image', remedy: 'push it' };
const refused = { ...failed, kind: 'refused' } as const;
const frozen = [{ fromMs: 0, toMs: startMs + 100 * dayMs }];

/** A pod is named `namespace/workload/replica`. The namespace `held` has a hold, and `staging` is not in production. */
class Cluster {
  readonly index = new PodIndex();
  readonly vacancies = new Vacancies(() => this.nowMs);
  nowMs = startMs;
  schedule = firstSchedule(undefined, startMs - dayMs);
  wanted = newer;
  kind = 'StatefulSet';
  labelled: string | undefined;
  readonly crashed = new Set<string>();
  rules: MoveRules;

  constructor(mover: Partial<FleetMover>, pods: readonly string[], revision = older) {
    const fleet = { ...defaultFleet, mover: { ...defaultMover, pace: 0, proxiesPerMinute: 6000, ...mover } };
    const targetOf = (namespace: string) => ({
      revision: this.wanted,
      bucket: namespace === 'staging' ? namespace : 'production',
      isHeld: namespace === 'held',
    });
    this.rules = { fleet, targetOf, isPaused: false };
    for (const pod of pods) this.put(pod, revision);
  }

  put(uid: string, revision: string, more: Labels = {}, ending = {}): void {
    const [namespace = '', name = ''] = uid.split('/');
    const annotations = { [injectionStatusKey]: JSON.stringify({ revision }), ...more };
    const ownerReferences = name === '' ? [] : [{ kind: this.kind, name, controller: true }];
    for (const copy of [this.index, this.vacancies])
      copy.put({ metadata: { uid, name: uid, namespace, annotations, ownerReferences, ...ending } });
  }

  get pending() {
    const groups = [...this.index.groups(), ...this.vacancies.groups()];
    return pendingPods(groups, this.rules, undefined, this.crashed).map((each) => ({
      ...each,
      labelled: this.labelled,
    }));
  }

  /** The pods that begin. */
  pass(afterMs = passMs): readonly string[] {
    this.nowMs += afterMs;
    const [schedule, moves] = nextMoves(this.rules, this.schedule, this.pending, this.nowMs);
    this.schedule = schedule;
    return moves.map(({ pod }) => pod.uid);
  }

  end(result: MoveResult, moves: readonly Move[] = this.schedule.running): void {
    for (const move of moves) {
      this.schedule = endMove(this.schedule, move, result, this.nowMs);
      if (result.kind === 'moved') this.put(move.pod.uid, move.to);
    }
  }

  /** In each round, all pods that begin succeed. Returns their numbers. */
  succeed(rounds: number): readonly number[] {
    return Array.from({ length: rounds }, () => {
      const { length } = this.pass();
      this.end(moved);
      return length;
    });
  }

  /** All running moves wait for connections. */
  drain(): void {
    this.schedule = this.schedule.running.reduce((all, move) => markDraining(all, move, true), this.schedule);
  }

  /** Days from the start. */
  forecast(): readonly number[] {
    return forecastMoves(this.rules, this.schedule, this.pending, this.nowMs).map(
      ({ atMs }) => (atMs - startMs) / dayMs,
    );
  }
}

const workloads = (count: number, namespace = 'shop'): readonly string[] =>
  Array.from({ length: count }, (_, i) => `${namespace}/w${i}/0`);

for (const [title, mover, wanted, expected] of [
  ['off moves nothing', { pace: 'off' }, older, []],
  ['an upgrade moves production last', {}, newer, ['held', 'staging', 'shop']],
  ['a rollback moves production first', {}, older, ['held', 'shop', 'staging']],
  ['a freeze stops upgrades, but not holds', { freezes: frozen }, newer, ['held']],
  ['a freeze does not stop a rollback', { freezes: frozen }, older, ['held', 'shop', 'staging']],
  ['a way back keeps a slow pace', { pace: 7 * dayMs }, older, ['held']],
] as const)
  test(`mover: ${title}`, () => {
    const cluster = new Cluster(mover, ['shop/a/0', 'staging/a/0', 'held/a/0'], wanted === older ? newer : older);
    cluster.wanted = wanted;
    assert.deepEqual(
      cluster.pass(),
      expected.map((namespace) => `${namespace}/a/0`),
    );
  });

test('the pods of a workload move one after the other, and each pod without an owner is a workload', () => {
  const cluster = new Cluster({}, ['shop/a/0', 'shop/a/1', 'shop//x', 'shop//y']);
  assert.deepEqual(cluster.pass(), ['shop/a/0', 'shop//x', 'shop//y']);
  cluster.end(moved, cluster.schedule.running.slice(1));
  assert.deepEqual(cluster.pass(), []);
  cluster.end(moved);
  assert.deepEqual(cluster.pass(), ['shop/a/1']);
});

for (const [what, namespace, from, to, expected] of [
  ['an upgrade', 'shop', older, newer, ['0', '', '', '', '', '']],
  ['a rollback', 'shop', newer, older, ['0', '', '1', '', '2', '']],
  ['a hold', 'held', older, newer, ['0', '', '1', '', '2', '']],
] as const)
  for (const isWatchLate of [false, true])
    test(`in ${what}, pods begin as [${expected}] while others wait for connections${isWatchLate ? ', with a late watch' : ''}`, () => {
      const pods = [0, 1, 2].map((i) => `${namespace}/a/${i}`);
      const cluster = new Cluster({}, pods, from);
      cluster.wanted = to;
      const begun = expected.map((_, i) => {
        if (i % 2 === 0) cluster.drain();
        const uids = cluster.pass();
        if (!isWatchLate) for (const uid of uids) cluster.put(uid, to, { [moverKey]: 'moving' });
        return uids.map((uid) => uid.at(-1)).join();
      });
      assert.deepEqual(begun, expected);
      cluster.end(moved);
      assert.equal(cluster.schedule.draining.size, 0);
    });

test('a new leader continues the moves of a workload that wait for connections at the same time', () => {
  const cluster = new Cluster({}, []);
  for (const pod of ['shop/a/0', 'shop/a/1']) cluster.put(pod, newer, { [moverKey]: 'moving' });
  assert.deepEqual(cluster.pass(), ['shop/a/0']);
  cluster.drain();
  assert.deepEqual(cluster.pass(), ['shop/a/1']);
});

for (const proxiesPerMinute of [2, 14, 120, 600])
  test(`a new leader starts nearly ${proxiesPerMinute} proxies per minute, and not more`, () => {
    const cluster = new Cluster({ proxiesPerMinute }, workloads(proxiesPerMinute + 10));
    cluster.schedule = firstSchedule(undefined, startMs);
    let proxies = 0;
    while (cluster.nowMs < startMs + 120_000) {
      proxies += 2 * cluster.pass().length;
      cluster.end(moved);
    }
    assert.ok(proxies <= 2 * proxiesPerMinute && proxies >= 1.8 * proxiesPerMinute, String(proxies));
  });

test('a hold is tried again every five minutes, and an upgrade less often', () => {
  const cluster = new Cluster({}, ['held/web/0', 'shop/web/0']);
  for (let i = 0; i < 12; i++) {
    cluster.pass(dayMs);
    cluster.end({ kind: 'later', because: 'failed calling webhook' });
  }
  assert.deepEqual([cluster.pass(299_000), cluster.pass()], [[], ['held/web/0']]);
});

test('a failed upgrade names the old revision for Krispr, and the hold that keeps all new pods on it', () => {
  const cluster = new Cluster({}, ['held/web/0', 'shop/web/0']);
  cluster.pass();
  cluster.end(failed);
  assert.deepEqual(
    cluster.schedule.stops.map(({ remedy }) => remedy),
    [
      'push it',
      'push it. New pods may still get 1-26-0; to prevent that, run in this cluster: fairway hold -n shop --revision 1-25-2 --because REASON',
    ],
  );
  assert.equal(cluster.schedule.stops[1]?.from, '1-25-2');
});

test('three failed workloads stop their namespace, also for the next leader, until the Mesh is resumed', () => {
  const cluster = new Cluster({}, workloads(9));
  assert.equal(cluster.pass().length, 3);
  cluster.end(failed, cluster.schedule.running.slice(1));
  assert.deepEqual(cluster.pass(), []);
  cluster.end(failed);
  cluster.schedule = firstSchedule(moverState(cluster.schedule, cluster.nowMs), cluster.nowMs);
  assert.deepEqual(cluster.pass(dayMs), []);
  cluster.schedule = forgetFailures(cluster.schedule);
  assert.equal(cluster.pass().length, 3);
  cluster.end(moved);
  assert.equal(cluster.pass().length, 6);
});

test('failures stop a revision only if they are in three namespaces', () => {
  const cluster = new Cluster({}, workloads(9, 'a'));
  const begun = ['b/w/0', 'c/w/0', 'd/w/0', 'held/w/0'].map((next) => {
    const { length } = cluster.pass();
    cluster.end(failed);
    cluster.put(next, older);
    return length;
  });
  assert.deepEqual([begun, cluster.pass()], [[3, 1, 1, 0], ['held/w/0']]);
});

for (const [where, pods] of [
  ['the cluster', ['a/w/0', 'b/w/0', 'c/w/0', 'd/w/0']],
  ['a namespace', ['a/w/0', 'a/x/0', 'a/y/0', 'a/z/0']],
] as const)
  test(`a revision stays stopped in ${where} when a failed workload no longer has to move, until no pod has to`, () => {
    const cluster = new Cluster({}, pods);
    const [first = ''] = cluster.pass();
    cluster.end(failed);
    cluster.put(first, newer);
    assert.deepEqual([cluster.pass(dayMs), cluster.pass(dayMs), cluster.schedule.stops.length], [[], [], 3]);
    assert.deepEqual(
      cluster.schedule.stops.map(({ from }) => from),
      [undefined, older, older],
    );
    cluster.wanted = older;
    assert.deepEqual([cluster.pass(), cluster.schedule.stops], [[first], []]);
  });

for (const [kind, successor, next, afterMs, expected] of [
  ['StatefulSet', 'a/w/0', older, 59_000, [older]],
  ['StatefulSet', 'a/w/0', older, 60_000, []],
  ['StatefulSet', 'a/w/0', newer, 2000, []],
  ['DaemonSet', 'a/w/x', older, 59_000, [older]],
  ['DaemonSet', 'a/w/x', newer, 2000, [older]],
  ['DaemonSet', 'a/w/x', newer, 60_000, []],
] as const)
  test(`a ${kind} whose next pod has ${next} after ${afterMs} ms has ${expected.length} failures`, () => {
    const cluster = new Cluster({}, []);
    cluster.kind = kind;
    cluster.put('a/w/0', older);
    const froms = () => cluster.schedule.stops.map(({ from }) => from);
    cluster.pass();
    cluster.end(failed);
    const record = JSON.stringify({ revision: newer, call: 'c', from: { revision: older } });
    cluster.put(
      'a/w/0',
      older,
      { [moverKey]: 'bridged', [movedProxyKey]: record },
      { deletionTimestamp: '2027-01-04T01:00:00Z' },
    );
    assert.deepEqual([cluster.pass(3_600_000), froms()], [[], [older]]);
    for (const copy of [cluster.index, cluster.vacancies]) copy.remove('a/w/0');
    assert.deepEqual(cluster.pass(afterMs), []);
    cluster.put(successor, next);
    cluster.pass();
    assert.deepEqual(froms(), expected);
  });

for (const [tryMs, expected] of [
  [0, ['later', 'later', 'later', 'refused']],
  [60_000, ['refused']],
] as const)
  test(`tries that end with an error after ${tryMs} ms: ${expected.join(', ')}`, () => {
    const cluster = new Cluster({}, ['a/w/0']);
    const kinds = expected.map(() => {
      cluster.pass(60_000);
      const [move = assert.fail()] = cluster.schedule.running;
      const result = resultOfError(cluster.schedule, move, { way: 'in-place', because: '' }, cluster.nowMs + tryMs);
      cluster.end(result);
      return result.kind;
    });
    assert.deepEqual(kinds, expected);
    // The refusal stays while the pod is marked, and ends when it has moved.
    cluster.put('a/w/0', older, { [moverKey]: 'moving' });
    assert.deepEqual([cluster.pass(3_600_000), cluster.schedule.stops.length], [['a/w/0'], 1]);
    cluster.end(moved);
    assert.deepEqual(cluster.schedule.stops, []);
  });

for (const [namespace, expected] of [
  ['held', [['held/w/1'], ['held/w/0'], ['held/w/2']]],
  ['a', [[], ['a/w/0'], []]],
] as const)
  test(`a pod whose interrupted move does not end stops the other pods in the namespace ${namespace}: ${namespace === 'a'}`, () => {
    const cluster = new Cluster({}, [`${namespace}/w/1`, `${namespace}/w/2`]);
    const stalled = `${namespace}/w/0`;
    cluster.put(stalled, older, { [moverKey]: 'moving' });
    assert.deepEqual([cluster.pass(), cluster.pass()], [[stalled], []]);
    cluster.end({ kind: 'later', because: 'its node is down' });
    const begun = [cluster.pass(), cluster.pass(60_000)];
    cluster.end(
      moved,
      cluster.schedule.running.filter(({ pod }) => pod.uid !== stalled),
    );
    assert.deepEqual([...begun, cluster.pass()], expected);
  });

test('the failure of an earlier move to another revision does not stop a hold', () => {
  const cluster = new Cluster({}, ['held/w/0'], newer);
  cluster.put('held/w/1', newer, { [moverKey]: 'moving' });
  cluster.wanted = older;
  assert.deepEqual(cluster.pass(), ['held/w/1']);
  cluster.end({ ...failed, to: newer });
  cluster.put('held/w/1', older);
  assert.deepEqual(cluster.pass(), ['held/w/0']);
});

test('a pod whose bridge has crashed is repaired before it follows a hold', () => {
  const cluster = new Cluster({ pace: 'deadline' }, []);
  cluster.put('held/w/0', newer, { [moverKey]: 'bridged' });
  cluster.crashed.add('held/w/0');
  cluster.wanted = older;
  assert.deepEqual(
    cluster.pending.map(({ reason, isRecalled }) => [reason, isRecalled]),
    [['crashed', undefined]],
  );
});

test('the failure of an interrupted upgrade names the revision before it', () => {
  const cluster = new Cluster({}, []);
  const record = JSON.stringify({ revision: newer, call: 'c', from: { revision: older } });
  cluster.put('a/w/0', older, { [moverKey]: 'moving', [movedProxyKey]: record });
  cluster.pass();
  cluster.end(failed);
  const [stop] = cluster.schedule.stops;
  assert.deepEqual([stop?.from, stop?.to], [older, newer]);
  assert.match(stop?.remedy ?? '', /fairway hold -n a --revision 1-25-2/);
});

const withRevisions = ({ rules }: Cluster, revisions: Record<string, object>): MoveRules => {
  const listed = Object.entries(revisions).map(([name, more]) => [name, { name, retired: false, ...more }] as const);
  return { ...rules, fleet: { ...rules.fleet, revisions: new Map(listed) } };
};

test('the remedy of a failure does not advise a hold on a retired revision', () => {
  const cluster = new Cluster({}, ['a/w/0']);
  cluster.rules = withRevisions(cluster, { [older]: { retired: true } });
  cluster.pass();
  cluster.end(failed);
  assert.equal(cluster.schedule.stops[0]?.remedy, `push it. New pods get ${newer}, because ${older} is retired`);
});

test('a Job that fails on the way back stops nothing, also if only fairway.yml has the versions', () => {
  const cluster = new Cluster({ pace: 1 }, ['a/w/0'], 'canary');
  cluster.wanted = 'stable';
  cluster.rules = withRevisions(cluster, {
    canary: { proxyImage: 'proxyv2:1.26.0' },
    stable: { proxyImage: 'proxyv2:1.25.2' },
  });
  assert.deepEqual([...cluster.pass(), ...cluster.pass()], ['a/w/0']);
  cluster.end({ ...failed, hasEnded: true });
  assert.deepEqual(cluster.schedule.stops, []);
});

test('the failures of pods that have ended count for a day, also for the next leader', () => {
  const cluster = new Cluster({}, []);
  const begun = ['a/w/0', 'a/x/0', 'a/y/0', 'a/z/0'].map((pod) => {
    cluster.put(pod, older);
    const { length } = cluster.pass();
    cluster.end({ ...failed, hasEnded: true });
    cluster.index.remove(pod);
    cluster.schedule = firstSchedule(moverState(cluster.schedule, cluster.nowMs), cluster.nowMs);
    return length;
  });
  assert.deepEqual(begun, [1, 1, 1, 0]);
  cluster.put('a/w/1', older);
  assert.deepEqual([cluster.pass(), cluster.pass(dayMs), cluster.schedule.stops], [[], ['a/w/1'], []]);
});

test('a failed Job stops no rollback, but the failure of the rollback itself does', () => {
  const cluster = new Cluster({}, ['a/w/0']);
  cluster.pass();
  cluster.end({ ...failed, hasEnded: true });
  cluster.index.remove('a/w/0');
  cluster.put('a/x/0', '1-27-0');
  cluster.put('a/x/1', '1-27-0');
  cluster.pass();
  cluster.end({ ...failed, hasEnded: true });
  for (const pod of ['a/x/0', 'a/x/1']) cluster.index.remove(pod);
  assert.equal(cluster.schedule.stops.length, 1);
  cluster.put('a/w/1', '1-27-0');
  assert.deepEqual([cluster.pass(), cluster.schedule.stops.map(({ name }) => name)], [['a/w/1'], ['w']]);
  cluster.end(failed);
  assert.deepEqual(cluster.pass(3_600_000), []);
});

test('the failures of a rollback are forgotten even if a held pod still has to move', () => {
  const cluster = new Cluster({}, ['a/w/0', 'b/w/0', 'c/w/0'], newer);
  cluster.wanted = older;
  cluster.pass();
  cluster.end(failed);
  for (const pod of ['a/w/0', 'b/w/0', 'c/w/0']) cluster.put(pod, older);
  cluster.put('held/w/0', newer);
  cluster.pass();
  assert.deepEqual(cluster.schedule.stops, []);
});

test('a failure stops the other pods of the workload, but not its way back', () => {
  const cluster = new Cluster({}, ['shop/a/0', 'shop/a/1', 'shop/a/2']);
  for (const result of [moved, failed]) {
    cluster.pass();
    cluster.end(result);
  }
  assert.deepEqual(cluster.pass(dayMs), []);
  cluster.wanted = older;
  assert.deepEqual([cluster.pass(), cluster.schedule.stops], [['shop/a/0'], []]);
});

test('a refused pod delays no other, is tried less and less often, and is forgotten when it has gone', () => {
  const cluster = new Cluster({}, ['shop/a/0', 'shop/a/1']);
  cluster.pass();
  cluster.end(refused);
  assert.deepEqual(cluster.pass(dayMs), ['shop/a/1']);
  cluster.end(moved);
  const tries = Array.from({ length: 8 }, () => {
    const { length } = cluster.pass(10_000);
    cluster.end(refused);
    return length;
  });
  assert.deepEqual(tries, [1, 1, 0, 1, 0, 0, 0, 1]);
  assert.equal(cluster.schedule.stops[0]?.message, 'shop/a/0: no image');
  cluster.index.remove('shop/a/0');
  cluster.pass();
  assert.deepEqual([cluster.schedule.stops, cluster.schedule.waves, cluster.schedule.tried.size], [[], [], 0]);
});

test('a refusal with a pause delays all pods of the workload', () => {
  const cluster = new Cluster({}, ['shop/a/0', 'shop/a/1']);
  cluster.pass();
  cluster.end({ ...refused, pauseMs: 60_000 });
  assert.deepEqual([cluster.pass(50_000), cluster.pass(20_000)], [[], ['shop/a/0']]);
});

test('the back-off of a refused pod ends when the label of its namespace changes', () => {
  const cluster = new Cluster({}, ['shop/a/0']);
  cluster.labelled = older;
  cluster.pass();
  cluster.end({ ...refused, cause: 'namespace-label' });
  assert.equal(cluster.schedule.stops[0]?.cause, 'namespace-label');
  assert.deepEqual(cluster.pass(), []);
  cluster.labelled = newer;
  assert.deepEqual(cluster.pass(), ['shop/a/0']);
});

test('a hold does not wait for the back-off of an upgrade, but has its own', () => {
  const cluster = new Cluster({}, ['shop/a/0']);
  cluster.pass();
  cluster.end(refused);
  cluster.rules = { ...cluster.rules, targetOf: () => ({ revision: newer, bucket: '', isHeld: true }) };
  assert.deepEqual(cluster.pass(), ['shop/a/0']);
  cluster.end(refused);
  assert.deepEqual(cluster.pass(), []);
});

test('an interrupted move does not inherit the back-off of refusals, and its own is at most a minute', () => {
  const cluster = new Cluster({}, ['shop/a/0']);
  const failAfter = (afterMs: number): number => {
    const begun = cluster.pass(afterMs).length;
    cluster.end({ kind: 'later', because: 'too many requests' });
    return begun;
  };
  for (let tries = 0; tries < 12; tries++) assert.equal(failAfter(dayMs), 1);
  cluster.put('shop/a/0', older, { [moverKey]: 'moving' });
  assert.deepEqual([4000, 1000, 5000, 10_000, 20_000, 40_000, 59_000, 1000].map(failAfter), [0, 1, 1, 1, 1, 1, 0, 1]);
});

test('a pod that has to be watched gets no growing back-off', () => {
  const cluster = new Cluster({}, ['shop/a/0']);
  for (let tries = 0; tries < 4; tries++) {
    assert.deepEqual(cluster.pass(5000), ['shop/a/0']);
    cluster.end({ kind: 'later', because: 'its bridge can still start', isSoon: true });
  }
});

test('a refusal is forgotten when the move of the workload has begun', () => {
  const cluster = new Cluster({}, ['shop/a/0']);
  cluster.pass();
  cluster.end(refused);
  cluster.pass(dayMs);
  assert.equal(cluster.schedule.stops.length, 1);
  cluster.put('shop/a/0', newer, { [moverKey]: 'moving' });
  cluster.pass();
  assert.deepEqual(cluster.schedule.stops, []);
});

for (const [count, what, pod] of [
  [2, 'a hold', 'held/web/0'],
  [10, 'a hold', 'held/web/0'],
  [1, 'an upgrade', 'shop/web/0'],
] as const)
  test(`forged pods in ${count} namespaces do not keep ${what} from its turn`, () => {
    const cluster = new Cluster({ proxiesPerMinute: 30 }, []);
    const begun: string[] = [];
    for (let pass = 0; pass < 3 * count + 16; pass++) {
      if (pass === 1) cluster.put(pod, older);
      for (let i = 0; i < 3 * count; i++)
        cluster.put(`evil-${i % count}/fake-${pass}-${i}/0`, older, { [moverKey]: 'moving' });
      begun.push(...cluster.pass());
      cluster.end(refused);
    }
    assert.ok(begun.includes(pod));
  });

test('the saved stops fit into the Mesh, also if Go escapes all their characters', () => {
  const text = '<'.repeat(400);
  const stop = {
    namespace: 'a',
    kind: 'Pod',
    name: text,
    to: newer,
    because: 'move-refused',
    message: text,
    remedy: text,
  } as const;
  const all = [...Array.from({ length: 150 }, () => stop), { ...stop, namespace: 'b' }];
  const { stops, omittedStops } = moverState({ ...firstSchedule(undefined, 0), stops: all }, 0);
  assert.deepEqual([stops[1]?.namespace, omittedStops], ['b', all.length - stops.length]);
  assert.ok(stops.length > 0 && JSON.stringify(stops).replaceAll('<', String.raw`\u003c`).length < 2 ** 18 + 200);
});

test('a hold goes on between forged pods and upgrades, also if its pods have to wait', () => {
  const numbered = (prefix: string) => Array.from({ length: 50 }, (_, i) => `${prefix}${i}/0`);
  const cluster = new Cluster({ proxiesPerMinute: 30 }, [...numbered('held/w'), ...numbered('shop/w')]);
  const begun: string[] = [];
  for (let pass = 0; pass < 120; pass++) {
    cluster.put(`evil/fake-${pass}/0`, older, { [moverKey]: 'moving' });
    begun.push(...cluster.pass());
    cluster.end({ kind: 'later', because: 'it is starting' });
  }
  for (const namespace of ['held', 'shop'])
    assert.ok(begun.filter((pod) => pod.startsWith(namespace)).length >= 5, namespace);
});

test('a paused mover finishes an interrupted move, and begins no other', () => {
  const cluster = new Cluster({}, ['shop/a/0', 'held/b/0']);
  cluster.put('shop/a/1', newer, { [moverKey]: 'moving' });
  cluster.rules = { ...cluster.rules, isPaused: true };
  assert.deepEqual(cluster.pass(), ['shop/a/1']);
});

test('a pod whose bridge has crashed waits for no back-off, freeze, pause or other pod, but has its own back-off', () => {
  const cluster = new Cluster({}, []);
  const mark = (pod: string, value: string) => cluster.put(pod, newer, { [moverKey]: value });
  for (const pod of ['shop/a/0', 'shop/a/1', 'shop/a/2']) mark(pod, 'bridged');
  assert.deepEqual(cluster.pass(), ['shop/a/0']);
  cluster.end(refused);
  assert.deepEqual(cluster.pass(), ['shop/a/1']);
  const { fleet } = cluster.rules;
  cluster.rules = { ...cluster.rules, isPaused: true, fleet: { ...fleet, mover: { ...fleet.mover, freezes: frozen } } };
  cluster.crashed.add('shop/a/0');
  const tries = [passMs, 5000, 5000, 5000].map((afterMs) => {
    const begun = cluster.pass(afterMs);
    if (begun.length === 0) return '';
    mark('shop/a/0', 'moving');
    cluster.pass(0);
    mark('shop/a/0', 'bridged');
    cluster.end(failed, cluster.schedule.running.slice(1));
    return begun.join();
  });
  assert.deepEqual(tries, ['shop/a/0', 'shop/a/0', '', 'shop/a/0']);
});

test('a pod whose bridge has crashed is repaired although a hold has all places of its namespace', () => {
  const cluster = new Cluster(
    {},
    Array.from({ length: 30 }, (_, i) => `held/w${i}/0`),
  );
  assert.equal(cluster.pass().length, 25);
  cluster.put('held/a/0', newer, { [moverKey]: 'bridged' });
  cluster.crashed.add('held/a/0');
  assert.deepEqual(cluster.pass(), ['held/a/0']);
});

test('an interrupted move does not wait for its back-off when its bridge crashes', () => {
  const cluster = new Cluster({}, []);
  cluster.put('shop/a/0', newer, { [moverKey]: 'moving' });
  assert.deepEqual(cluster.pass(), ['shop/a/0']);
  cluster.end({ kind: 'later', because: 'the injector is down' });
  assert.deepEqual(cluster.pass(), []);
  cluster.crashed.add('shop/a/0');
  assert.deepEqual(cluster.pass(), ['shop/a/0']);
});

test('the mover continues a pod whose own proxy `fairway move` has closed', () => {
  const cluster = new Cluster({}, []);
  const record = (call?: string) => ({ [movedProxyKey]: JSON.stringify({ revision: newer, call }) });
  cluster.put('shop/finished/0', older, record());
  cluster.put('shop/beginning/0', older, { ...record('id'), 'fairway.dev/bridge-may-start': '}' });
  cluster.put('shop/closed/0', older, record('id'));
  assert.deepEqual(cluster.pass(), ['shop/closed/0']);
  cluster.end(moved);
  assert.deepEqual(cluster.pass(), []);
});

test('upgrades that take long do not delay a hold', () => {
  const cluster = new Cluster(
    {},
    ['a', 'b', 'c'].flatMap((namespace) => workloads(90, namespace)),
  );
  cluster.succeed(5);
  assert.equal(cluster.pass().length, 50);
  cluster.put('held/a/0', older);
  assert.deepEqual(cluster.pass(), ['held/a/0']);
});

test('a pace spreads workloads over its time, which begins later for a namespace of a later edit', () => {
  const cluster = new Cluster({ pace: 10 * dayMs }, workloads(400));
  cluster.pass(0);
  const perDay = Array.from(Map.groupBy(cluster.forecast(), Math.floor).values(), ({ length }) => length);
  assert.ok(perDay.length === 8 && Math.max(...perDay) < 75, String(perDay));
  cluster.put('late/a/0', older);
  cluster.pass(20 * dayMs);
  assert.equal(cluster.forecast().filter((day) => day > 20).length, 1);
});

const mondays = { days: ['Mon'], from: '00:00', to: '13:00', timeZone: 'UTC' } as const;
for (const [title, mover, day] of [
  ['a day before the date', {}, 42],
  [
    'before a freeze that includes the date',
    { freezes: [{ fromMs: startMs + 30 * dayMs, toMs: startMs + 50 * dayMs }] },
    28,
  ],
  ['early enough for its windows', { windows: [mondays] }, 35],
] as const)
  test(`the pace deadline begins ${title}`, () => {
    const cluster = new Cluster({ ...mover, pace: 'deadline' }, ['shop/a/0']);
    assert.deepEqual(cluster.pass(0), []);
    const [due = 0] = cluster.forecast();
    assert.equal(Math.floor(due), day);
    assert.deepEqual([cluster.pass(due * dayMs - 1000), cluster.pass()], [[], ['shop/a/0']]);
  });

test('the index keeps the revisions of pods, and one copy of what replicas share', () => {
  const cluster = new Cluster({}, ['shop/a/0', 'shop/a/1']);
  for (const i of [0, 1])
    cluster.put(`shop/a/${i}`, older, { [movedProxyKey]: `{"revision":"${newer}","drained":"${i}"}` });
  assert.equal([...cluster.index.groups()].length, 1);
  const revisions = Array.from(cluster.index.pods(), ({ metadata }) => [
    injectedRevision(metadata),
    proxyRevision(metadata),
  ]);
  assert.deepEqual(revisions, [
    [older, newer],
    [older, newer],
  ]);
});

test('failures of other workloads do not stop a rollback', () => {
  const cluster = new Cluster({}, workloads(3), newer);
  cluster.wanted = older;
  cluster.pass();
  cluster.end(failed);
  cluster.put('other/a/0', newer);
  assert.deepEqual(cluster.pass(), ['other/a/0']);
});

for (const proxiesPerMinute of [60, 6000])
  test(`forged annotations in one namespace do not delay a hold, at ${proxiesPerMinute} proxies per minute`, () => {
    const cluster = new Cluster({ proxiesPerMinute }, []);
    for (const pod of workloads(200)) cluster.put(pod, older, { [moverKey]: 'moving' });
    cluster.pass();
    cluster.put('held/a/0', older);
    assert.deepEqual(cluster.pass(), ['held/a/0']);
  });

for (const namespace of ['held', 'shop'])
  test(`two namespaces that fill all places do not delay the namespace ${namespace}`, () => {
    const cluster = new Cluster({}, []);
    for (const pod of [...workloads(30, 'a'), ...workloads(30, 'b')]) cluster.put(pod, newer, { [moverKey]: 'moving' });
    assert.equal(cluster.pass().length, 50);
    for (const pod of workloads(2, namespace)) cluster.put(pod, older);
    assert.deepEqual(cluster.pass(150_000), [`${namespace}/w0/0`]);
  });

test('many namespaces get no further places', () => {
  const pods = Array.from({ length: 160 }, (_, i) => `n${i}/w/0`);
  const cluster = new Cluster({}, pods);
  cluster.succeed(5);
  assert.equal(cluster.pass().length, 50);
});

test('a workload that succeeds lets only one more pod try the revision, even if it has many pods', () => {
  const cluster = new Cluster({}, ['shop/a/0', 'shop/a/1', 'shop/a/2', 'shop/a/3', ...workloads(9)]);
  const counts = Array.from({ length: 4 }, () => {
    cluster.pass();
    const { running } = cluster.schedule;
    cluster.end(
      moved,
      running.filter(({ name }) => name === 'a'),
    );
    return running.length;
  });
  assert.deepEqual(counts, [3, 4, 4, 4]);
});

test('one namespace cannot keep all places of a slow start', () => {
  const cluster = new Cluster({}, [...workloads(9, 'staging'), ...workloads(2, 'a'), ...workloads(2, 'b')]);
  const namespaces = (afterMs: number) => cluster.pass(afterMs).map((uid) => uid.split('/')[0]);
  assert.deepEqual(namespaces(passMs), ['staging', 'staging', 'staging']);
  assert.deepEqual(namespaces(600_000), ['staging', 'staging', 'staging', 'a']);
});

test('the moves of a hold take no places of a slow start', () => {
  const cluster = new Cluster({}, [...workloads(9, 'held'), ...workloads(9, 'shop')]);
  assert.equal(cluster.pass().filter((uid) => uid.startsWith('shop/')).length, 3);
});

test('the successes of a hold add no places to a slow start', () => {
  const cluster = new Cluster({}, workloads(9, 'held'));
  cluster.succeed(1);
  for (const pod of workloads(20, 'shop')) cluster.put(pod, older);
  assert.equal(cluster.pass().length, 3);
});

test('successes double the moves at a time also across many namespaces', () => {
  const pods = Array.from({ length: 30 }, (_, i) => workloads(2, `n${i}`)).flat();
  assert.deepEqual(new Cluster({}, pods).succeed(3), [3, 6, 12]);
});

test('successes double the moves at a time, and count for ten minutes', () => {
  const cluster = new Cluster({}, workloads(99));
  assert.deepEqual(cluster.succeed(3), [3, 6, 12]);
  assert.equal(cluster.pass(600_000).length, 3);
});

test('three moves that never end do not stop an upgrade', () => {
  const cluster = new Cluster({}, workloads(4));
  assert.deepEqual([cluster.pass().length, cluster.pass(125_000).length, cluster.pass(25_000).length], [3, 0, 1]);
});

test('a revision tag in rollouts.yml stands for its revision', () => {
  const cluster = new Cluster({}, ['shop/a/0']);
  cluster.wanted = 'stable';
  const targets = (revision: string) =>
    pendingPods(cluster.index.groups(), cluster.rules, new Map([['stable', revision]])).map(({ to }) => to);
  assert.deepEqual([targets(older), targets(newer)], [[], [newer]]);
});

for (const [what, namespace, mover, changes, expected] of [
  ['a hold', 'held', {}, {}, true],
  ['a rollback', 'shop', {}, {}, true],
  ['a hold on its own revision', 'held', {}, { wanted: newer }, false],
  ['a higher version', 'shop', {}, { wanted: '1-27-0' }, false],
  ['a lower version at a slow pace', 'shop', { pace: dayMs }, {}, false],
  ['a hold in a pause', 'held', {}, { isPaused: true }, false],
  ['a hold with the pace off', 'held', { pace: 'off' }, {}, false],
] as const)
  test(`a running move ${expected ? 'stops' : 'goes on'} after ${what}`, () => {
    const { wanted = older, isPaused = false }: { wanted?: string; isPaused?: boolean } = changes;
    const uid = `${namespace}/web/0`;
    const cluster = new Cluster({}, [uid]);
    assert.deepEqual(cluster.pass(), [uid]);
    cluster.put(uid, older, { [moverKey]: 'moving', [movedProxyKey]: JSON.stringify({ revision: newer }) });
    const { fleet } = cluster.rules;
    cluster.wanted = wanted;
    cluster.rules = { ...cluster.rules, isPaused, fleet: { ...fleet, mover: { ...fleet.mover, ...mover } } };
    assert.deepEqual(recalledMoves(cluster.schedule, cluster.pending), expected ? cluster.schedule.running : []);
    cluster.end({ kind: 'later', because: 'it has stopped' });
    if (expected) assert.deepEqual(cluster.pass(), [uid]);
    assert.deepEqual(recalledMoves(cluster.schedule, cluster.pending), [], 'the way back does not stop');
  });

test('a running replacement stops for a hold, although its old pod has the revision of the hold', () => {
  const cluster = new Cluster({}, ['held/web/0']);
  cluster.pass();
  cluster.put('held/web/0', older, { [replacedKey]: JSON.stringify({ to: newer }) });
  assert.deepEqual(recalledMoves(cluster.schedule, cluster.pending), []);
  cluster.wanted = older;
  assert.deepEqual(recalledMoves(cluster.schedule, cluster.pending), cluster.schedule.running);
});

test('a pod whose move has stopped for a hold does not wait for the other pods of its workload', () => {
  const cluster = new Cluster({}, ['held/web/0']);
  cluster.pass();
  cluster.drain();
  cluster.put('held/web/0', older, { [moverKey]: 'moving', [movedProxyKey]: JSON.stringify({ revision: newer }) });
  cluster.put('held/web/1', newer);
  cluster.wanted = older;
  assert.deepEqual(cluster.pass(), ['held/web/1']);
  cluster.end({ kind: 'later', because: 'it has stopped' }, recalledMoves(cluster.schedule, cluster.pending));
  assert.deepEqual(cluster.pass(), ['held/web/0']);
});

test('the Mesh gets the first problem of 100 groups of machines, with a limited length', () => {
  const problem = (stuckGroup: string, message: string) =>
    ({ code: 'machine-stuck', severity: 'warning', stuckGroup, message }) as const;
  const others = Array.from({ length: 200 }, (_, i) => problem(`shop/${i}`, ''));
  const groups = stuckGroups([problem('shop/a', 'x'.repeat(999)), problem('shop/a', 'y'), ...others]);
  assert.deepEqual([groups.length, groups[0]?.message], [100, 'x'.repeat(400)]);
});

test('a stuck group names the object that blocks it', () => {
  const problem = { code: 'c', severity: 'warning', stuckGroup: 'shop/web', message: 'its label limits it' } as const;
  const messageWith = (path: string) => stuckGroups([{ ...problem, path }])[0]?.message;
  assert.equal(messageWith('shop/AuthorizationPolicy/deny'), 'shop/AuthorizationPolicy/deny: its label limits it');
  assert.equal(messageWith('shop/web'), 'its label limits it');
});

test('a hold or a rollback takes a pod that `fairway move` has only labelled with their revision', () => {
  const cluster = new Cluster({}, []);
  const begun = (from: string) => ({
    'fairway.dev/moved-proxy': JSON.stringify({ revision: newer, from: { revision: from }, call: 'killed' }),
    'fairway.dev/bridge-may-start': '}',
  });
  cluster.put('held/a/0', older, begun(older));
  cluster.put('held/image/0', newer, begun(newer));
  cluster.put('shop/back/0', '1-27-0', begun('1-27-0'));
  cluster.put('shop/forward/0', older, begun(older));
  assert.deepEqual(
    cluster.pending.map(({ name, reason }) => `${name} ${reason}`),
    ['a held', 'back rollback'],
  );
});

test('pods whose workload is not known yet do not move, and the stops of their namespace stay', () => {
  const cluster = new Cluster({}, ['shop/web/0']);
  cluster.pass();
  cluster.end(failed);
  const unread = cluster.pending.map((each) => ({ ...each, name: 'web-1', isOwnerUnread: true as const }));
  const [{ stops }, moves] = nextMoves(cluster.rules, cluster.schedule, unread, cluster.nowMs + dayMs);
  assert.deepEqual([stops.map(({ name }) => name), moves], [['web'], []]);
});

test('production gets a turn after ten minutes, although another namespace keeps creating pods', () => {
  const cluster = new Cluster({ proxiesPerMinute: 60 }, ['shop/web/0']);
  const passes = Array.from({ length: 320 }, (_, pass) => {
    for (const name of ['a', 'b', 'c', 'd']) cluster.put(`staging/${name}/${pass}`, older);
    const begun = cluster.pass();
    cluster.end({ kind: 'later', because: 'it is starting' });
    return begun;
  });
  const first = passes.findIndex((begun) => begun.includes('shop/web/0'));
  assert.ok(first >= 300, `pass ${first}`);
});
