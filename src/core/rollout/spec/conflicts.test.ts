import assert from 'node:assert/strict';
import { test } from 'node:test';
import { compilePattern } from '../../formats/pattern/index.ts';
import { findConflicts } from './conflicts.ts';
import { parseRollouts } from './rollouts.ts';

const excluded = compilePattern('tmp-1');
assert.ok(excluded.kind === 'pattern');

/** Patterns, each on its own line from line 2 on; the namespaces, if known; and each conflict as `line code: part of the message`. */
const rows: readonly (readonly [
  patterns: string,
  names: string | undefined,
  ...expected: [at: string, holds: string][],
])[] = [
  ['team-.*-x team-b.*x', undefined, ['3 pattern-tie', '"team-b-x"']],
  ['team-.*-x team-b.*x', 'team-c-x team-bx'],
  ['team-.*-x team-b.*x', 'team-b-x team-b-2-x', ['3 pattern-tie', '"team-b-x" and 1 more']],
  ['Production', undefined, ['2 pattern-matches-nothing', '"Production"']],
  ['QA-.* team_a', undefined, ['2 pattern-matches-nothing', 'QA'], ['3 pattern-matches-nothing', 'team_a']],
  ['-.* a{64} a{63}', undefined, ['2 pattern-matches-nothing', '-.*'], ['3 pattern-matches-nothing', 'a{64}']],
  ['istio-e2e istio-e2e.*', undefined, ['2 pin-beaten', '"istio-e2e.*" (line 3)']],
  [
    'a.* .*[a-z0-9-]+',
    undefined,
    ['1 default-unused', '".*[a-z0-9-]+" (line 3) matches every name'],
    ['2 pattern-never-wins', '".*[a-z0-9-]+" (line 3)'],
  ],
  ['.*', 'shop', ['1 default-unused', '"production" has no effect: ".*" (line 2) matches every name']],
  ['[a-m].* [^a-m].*', undefined, ['1 default-unused', '(line 2) and "[^a-m].*" (line 3) match every name']],
  ['[ab] a{1,1} (?:b){1}', undefined, ['2 pattern-never-wins', '(line 3) and "(?:b){1}" (line 4)']],
  ['pay pay-.* .*-eu api|web', undefined],
  ['kube-system', undefined, ['2 pin-outside', 'a namespace of Kubernetes']],
  ['istio-system', undefined],
  ['tmp-1 tmp-.*', undefined, ['2 pin-outside', 'excludes "tmp-1"'], ['2 pin-beaten', 'tmp']],
];
for (const [patterns, names, ...expected] of rows) {
  test(`conflicts of ${patterns} among ${names ?? 'all names'}: ${expected.map(([at]) => at).join(', ')}`, () => {
    const text = [
      'production: {1-2: 100}',
      ...patterns.split(' ').map((key) => `${JSON.stringify(key)}: {1-2: 100}`),
    ].join('\n');
    const rollouts = parseRollouts(text);
    assert.ok(rollouts.kind === 'valid', JSON.stringify(rollouts.problems));
    const found = findConflicts(rollouts.value, names?.split(' '), [excluded.pattern]);
    assert.deepEqual(
      found.map(({ line, code }) => `${line} ${code}`),
      expected.map(([at]) => at),
    );
    for (const [index, [, holds]] of expected.entries())
      assert.ok(found[index]?.message.includes(holds), found[index]?.message);
  });
}

test('conflicts: a longer pattern that matches the shared names resolves the tie', () => {
  const rollouts = parseRollouts(
    'production: {1-2: 100}\n"a.*b": {1-2: 100}\n"a.b*": {1-2: 100}\n"a[a-z0-9-]*": {1-2: 100}\n',
  );
  assert.ok(rollouts.kind === 'valid');
  assert.deepEqual(
    findConflicts(rollouts.value).map(({ code }) => code),
    ['pattern-never-wins', 'pattern-never-wins'],
  );
});

/** 400 patterns and their problems. The search is limited by counted steps, not by time, so the result is the same on every machine. */
const many: readonly (readonly [title: string, key: (index: string) => string, codes: readonly string[]])[] = [
  ['plain names', (index) => `n${index}`, []],
  ['expressions that begin differently', (index) => `team-${index}-.*`, []],
  ['expressions that end differently', (index) => `.*-${index}`, []],
  ['expressions that all tie', (index) => `.*x${index}.*`, ['pattern-tie', 'patterns-unchecked']],
  ['large expressions', (index) => `[a-z]{0,30}[ab]{0,30}${index}[a-z]{0,300}[ab]{0,30}`, ['patterns-unchecked']],
];
for (const [title, key, codes] of many) {
  test(`conflicts of 400 patterns: ${title}: ${codes.join(', ')}`, () => {
    const keys = Array.from({ length: 400 }, (_, index) => key(String(index).padStart(4, '0')));
    const rollouts = parseRollouts(`production: {1-2: 100}\n${keys.map((one) => `"${one}": {1-2: 100}\n`).join('')}`);
    assert.ok(rollouts.kind === 'valid', JSON.stringify(rollouts.problems));
    const found = findConflicts(rollouts.value);
    assert.deepEqual([...new Set(found.map(({ code }) => code))], codes);
    assert.ok(found.length <= 101, String(found.length));
  });
}

for (const [exclude, codes] of [
  ['.*', ['all-excluded']],
  ['[a-z0-9-]+', ['all-excluded']],
  ['[a-z].*', []],
] as const)
  test(`conflicts with the excluded pattern ${exclude}: ${codes.join()}`, () => {
    const [rollouts, compiled] = [parseRollouts('production: {1-2: 100}'), compilePattern(exclude)];
    assert.ok(rollouts.kind === 'valid' && compiled.kind === 'pattern');
    assert.deepEqual(
      findConflicts(rollouts.value, undefined, [compiled.pattern]).map(({ code }) => code),
      codes,
    );
  });
