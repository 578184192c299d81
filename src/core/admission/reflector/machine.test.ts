import assert from 'node:assert/strict';
import { test } from 'node:test';
import { prng } from '../../std/prng.ts';
import {
  defaultPolicy,
  type Effect,
  type Input,
  initialState,
  isBehind,
  type Policy,
  type State,
  transition,
} from './machine.ts';

/** Feeds inputs at their times. Returns the effects as short texts, without timers. */
function run(
  inputs: readonly (readonly [atMs: number, input: Input])[],
  changes: Partial<Policy> = {},
): { state: State; effects: string[] } {
  const policy = { ...defaultPolicy, watchSpreadSeconds: 0, ...changes };
  const random = prng(1);
  let state = initialState(0);
  const texts: string[] = [];
  for (const [nowMs, input] of inputs) {
    const [next, effects] = transition(state, input, { policy, prng: random, nowMs });
    state = next;
    texts.push(...effects.map(textOf));
  }
  return { state, effects: texts.filter((each) => each !== 'timer') };
}

function textOf(effect: Effect): string {
  switch (effect.kind) {
    case 'list':
      if (effect.at !== undefined) return `list ${effect.limit} at ${effect.at}`;
      return effect.continue === undefined ? `list ${effect.limit}` : `list ${effect.limit} from ${effect.continue}`;
    case 'missed':
      return `missed ${effect.count}`;
    case 'watch':
      return `watch ${effect.version}`;
    case 'put':
    case 'remove':
      return `${effect.kind} ${effect.key}`;
    default:
      return effect.kind;
  }
}

const start: Input = { kind: 'start' };
const due: Input = { kind: 'due' };
const page = (version: string, items: readonly string[], more?: string): Input => ({
  kind: 'page',
  version,
  items: items.map((each) => ({ key: each.split('@')[0] ?? '', version: each.split('@')[1] ?? '' })),
  ...(more === undefined ? {} : { continue: more }),
});
const item = (kind: 'changed' | 'deleted', key: string, version: string): Input => ({ kind, item: { key, version } });
const expired: Input = { kind: 'failed', status: 410 };

test('after a normal end, the next watch starts from the newest version', () => {
  const { effects } = run([
    [0, start],
    [10, page('100', ['a@1'], 'token')],
    [20, page('100', ['b@2'])],
    [30, item('changed', 'c', '110')],
    [40, item('deleted', 'a', '120')],
    [50, { kind: 'bookmark', version: '180' }],
    [60_000, { kind: 'closed' }],
  ]);
  assert.deepEqual(effects, [
    'list 500',
    'put a',
    'list 500 from token',
    'put b',
    'synced',
    'watch 100',
    'put c',
    'remove a',
    'watch 180',
  ]);
});

test('after an expired version there is a new list, and only differences are effects', () => {
  const { effects } = run([
    [0, start],
    [10, page('100', ['p1@90', 'p2@95'])],
    [20, item('changed', 'p3', '110')],
    [30, { kind: 'bookmark', version: '180' }],
    [60_000, { kind: 'closed' }],
    [60_010, expired],
    [61_100, due],
    [61_200, page('300', ['p1@90', 'p3@250'])],
  ]);
  assert.deepEqual(effects.slice(6), ['watch 180', 'list 500', 'put p3', 'remove p2', 'watch 300']);
});

const watched: readonly (readonly [number, Input])[] = [
  [0, start],
  [10, page('100', ['a@1', 'b@2', 'c@3'])],
  [20, item('changed', 'a', '110')],
  [60_000, { kind: 'closed' }],
  [120_000, { kind: 'closed' }],
];
/** The second end of a watch comes after the time of a check, whatever the random part is. */
const early: Partial<Policy> = { checkMs: 70_000, healthyMs: 0 };

test('a check lists exactly the version of the watch, and reports and corrects missed events', () => {
  const checked: readonly (readonly [number, Input])[] = [
    ...watched,
    [120_010, page('110', ['a@110', 'b@105'], 'token')],
    [120_020, page('110', ['d@107'])],
  ];
  const { effects } = run(checked, early);
  assert.deepEqual(effects.slice(effects.indexOf('list 500 at 110')), [
    'list 500 at 110',
    'put b',
    'missed 1',
    'list 500 from token',
    'put d',
    'missed 1',
    'remove c',
    'missed 1',
    'watch 110',
  ]);
});

test('a silent watch leads to a check, and a version in the future to a new list', () => {
  const { effects } = run([
    [0, start],
    [1, page('9', [])],
    [300_000, { kind: 'closed' }],
    [303_000, { kind: 'failed', status: 504 }],
    [305_000, due],
  ]);
  assert.deepEqual(effects.slice(-3), ['watch 9', 'list 500 at 9', 'list 500']);
});

test('after a failed check the watch continues', () => {
  for (const failed of [expired, { kind: 'failed', status: 500 }] as const) {
    const { effects } = run([...watched, [120_010, failed], [125_000, due]], early);
    assert.deepEqual(effects.slice(effects.indexOf('list 500 at 110')), ['list 500 at 110', 'watch 110']);
  }
});

test('after an expired continue token, the next list starts again with the first page', () => {
  const { effects } = run([
    [0, start],
    [10, page('1', ['a@1'], 'token')],
    [20, expired],
    [5000, due],
    [5010, page('9', ['a@1'])],
  ]);
  assert.deepEqual(effects, ['list 500', 'put a', 'list 500 from token', 'list 500', 'synced', 'watch 9']);
});

test('a silent watch ends after the time-out that the server got', () => {
  const inputs: readonly (readonly [number, Input])[] = [
    [0, start],
    [10, page('10', ['p1@5'])],
    [20, item('changed', 'p1', '11')],
    [244_000, due],
    [245_010, due],
  ];
  const { effects } = run(inputs, { watchSeconds: 240 });
  assert.deepEqual(effects.slice(4), ['put p1', 'abort', 'watch 11']);
});

test('after the first bookmark, silence ends a watch earlier', () => {
  const inputs: readonly (readonly [number, Input])[] = [
    [0, start],
    [10, page('10', [])],
    [60_000, { kind: 'bookmark', version: '20' }],
    [120_000, { kind: 'bookmark', version: '30' }],
    [210_000, due],
    [270_000, due],
  ];
  assert.deepEqual(run(inputs).effects.slice(3), ['abort', 'watch 30']);
});

test('a list without an answer is cancelled and repeated', () => {
  assert.deepEqual(
    run([
      [0, start],
      [35_000, due],
      [36_100, due],
    ]).effects,
    ['list 500', 'abort', 'list 500'],
  );
});

test('a second start and all inputs after stop change nothing', () => {
  const { state, effects } = run([
    [0, start],
    [1, start],
    [2, { kind: 'stop' }],
    [3, page('1', [])],
    [4, due],
    [5, { kind: 'stop' }],
  ]);
  assert.equal(state.at, 'stopped');
  assert.deepEqual(effects, ['list 500', 'abort']);
});

test('during an outage of a minute the delays grow, and the client reconnects within 30 s after it', () => {
  for (let seed = 0; seed < 50; seed++) {
    const random = prng(seed);
    const context = (nowMs: number) => ({ policy: defaultPolicy, prng: random, nowMs });
    let [state, effects] = transition(initialState(0), start, context(0));
    const requests: number[] = [0];
    let nowMs = 0;
    while (nowMs < 60_000) {
      [state, effects] = transition(state, { kind: 'failed' }, context(nowMs));
      const timer = effects.find((effect) => effect.kind === 'timer');
      assert.ok(timer !== undefined);
      nowMs = timer.atMs;
      [state, effects] = transition(state, due, context(nowMs));
      requests.push(nowMs);
    }
    assert.ok(requests.length - 1 <= 12, `seed ${seed}: ${requests.length - 1} requests`);
    assert.ok(nowMs <= 90_000, `seed ${seed}: reconnected after ${nowMs} ms`);
    for (let i = 1; i < requests.length; i++) assert.ok((requests[i] ?? 0) - (requests[i - 1] ?? 0) >= 500);
  }
});

test('Retry-After extends the delay', () => {
  const random = prng(1);
  const [state] = transition(initialState(0), start, { policy: defaultPolicy, prng: random, nowMs: 0 });
  const [, effects] = transition(
    state,
    { kind: 'failed', status: 429, retryAfterMs: 7000 },
    { policy: defaultPolicy, prng: random, nowMs: 5 },
  );
  assert.deepEqual(effects, [{ kind: 'timer', atMs: 7005 }]);
});

test('a clock that is set back does not delay the next request', () => {
  const policy = defaultPolicy;
  const [listing] = transition(initialState(0), start, { policy, prng: prng(1), nowMs: 9e7 });
  const [, effects] = transition(listing, { kind: 'failed' }, { policy, prng: prng(1), nowMs: 1000 });
  const [timer] = effects.filter(({ kind }) => kind === 'timer') as readonly { readonly atMs: number }[];
  assert.ok((timer?.atMs ?? 0) <= 1000 + policy.minDelayMs, JSON.stringify(effects));
});

test('after a page that is too long, the next ones have fewer objects', () => {
  const tooLong: Input = { kind: 'failed', isTooLong: true };
  const { effects } = run([
    [0, start],
    [1, tooLong],
    [2, tooLong],
  ]);
  assert.deepEqual(effects, ['list 500', 'list 125', 'list 31']);
});

for (const [what, then, expected] of [
  [
    'grow again',
    ['b', 'c', 'd'].map((more) => page('1', [], more)),
    ['list 2 from b', 'list 4 from c', 'list 4 from d'],
  ],
  ['wait if one object is too long', [{ kind: 'failed', isTooLong: true }], []],
] as const)
  test(`a list repeats only the page that was too long, and the next ones ${what}`, () => {
    const inputs: readonly Input[] = [start, page('1', [], 'a'), { kind: 'failed', isTooLong: true }, ...then];
    const { effects } = run(
      inputs.map((input, atMs) => [atMs, input]),
      { pageSize: 4 },
    );
    assert.deepEqual(effects, ['list 4', 'list 4 from a', 'list 1 from a', ...expected]);
  });

test('a page that times out is requested with fewer objects, and only quick pages grow again', () => {
  const { effects } = run([
    [0, start],
    [30_000, { kind: 'failed' }],
    [50_000, page('1', [], 'a')],
    [51_000, page('1', [], 'b')],
  ]);
  assert.deepEqual(effects, ['list 500', 'list 125', 'list 125 from a', 'list 250 from b']);
});

const pauses = (count: number, ms: number, everyMs: number) =>
  Array.from({ length: count }, (_, index): [number, Input] => [1000 + index * everyMs, { kind: 'paused', ms }]);

for (const [what, inputs, nowMs, expected] of [
  ['a watch without pauses', [], 1000, false],
  ['a short pause in each second', pauses(100, 40, 1000), 100_000, false],
  ['bursts that pause for a fifth of the time', pauses(100, 200, 1000), 100_000, false],
  ['a flood of large events', pauses(7, 400, 600), 5000, true],
  ['a flood that has ended 15 seconds ago', pauses(7, 400, 600), 20_000, false],
  ['a failed watch', [[1000, { kind: 'failed' }]], 1100, true],
] as const)
  test(`after ${what}, the copy is ${expected ? 'behind' : 'current'}`, () => {
    const { state } = run([[0, start], [10, page('1', [])], ...inputs]);
    assert.equal(isBehind(state, nowMs), expected);
  });

test('the delay does not grow after watches that have delivered events', () => {
  const cutWatches = [1, 2, 3].flatMap((n): [number, Input][] => [
    [2000 * n, item('changed', 'a', String(n))],
    [2000 * n + 10, { kind: 'failed' }],
    [2000 * n + 1500, due],
  ]);
  assert.equal(run([[0, start], [10, page('0', [])], ...cutWatches]).state.failures, 1);
});

for (const [what, listMs, inputs, expected] of [
  ['a flood of seven seconds', 10, pauses(12, 400, 600), ['abort', 'list 500']],
  ['a flood of four seconds', 10, pauses(7, 400, 600), []],
  ['a flood of seven seconds, if a list takes two', 2000, pauses(12, 400, 600), []],
  ['a short pause in each second', 10, pauses(100, 40, 1000), []],
] as const)
  test(`${what} leads to ${expected.length === 0 ? 'no' : 'a'} new list`, () => {
    const later = inputs.map(([atMs, input]) => [listMs + atMs, input] as const);
    const { effects } = run([[0, start], [listMs, page('1', [])], ...later]);
    assert.deepEqual(effects.slice(3), expected);
  });
