import assert from 'node:assert/strict';
import { test } from 'node:test';
import { slots } from '../../rollout/spec/index.ts';
import { shards } from './shards.ts';
import type { PolicyTable } from './table.ts';
import { missingWrites, type StoredTable, type Write } from './writes.ts';

const table = (revisions: Readonly<Record<string, string>>): PolicyTable => ({
  revisions,
  unlabelled: {},
  held: {},
  tags: { stable: '' },
  selecting: {},
  services: {},
  kinds: {},
});
const many = (count: number, revision = 'b-2'): PolicyTable =>
  table(Object.fromEntries(Array.from({ length: count }, (_, i) => [`namespace-${i}`, revision])));

/** Applies writes to the stored tables. */
function apply(stored: readonly StoredTable[], writes: readonly Write[]): readonly StoredTable[] {
  const byName = new Map(stored.map((each) => [each.name, each]));
  for (const write of writes) {
    if (write.kind === 'delete') byName.delete(write.name);
    else byName.set(write.name, { name: write.name, resourceVersion: '2', spec: write.spec });
  }
  return [...byName.values()];
}

const entries = (stored: readonly StoredTable[]): Map<string, string> =>
  new Map(stored.flatMap(({ spec }) => Object.entries((spec as PolicyTable).revisions)));

test('a table above the limit is split, and each namespace is in one part', () => {
  const large = many(60_000);
  assert.ok(JSON.stringify(large).length > 2 ** 20);
  const parts = shards(large);
  assert.ok(parts.length > 1 && parts.every((part) => JSON.stringify(part).length < 2 ** 20));
  assert.equal(parts.flatMap(({ revisions }) => Object.keys(revisions)).length, 60_000);
  assert.ok(parts.every(({ tags }) => tags['stable'] === ''));
});

test('large namespaces with the same slot do not multiply the tables', () => {
  const slotOf = slots('');
  const names: string[] = [];
  for (let i = 0; names.length < 16; i++) if (slotOf(`preview-${i}`) === 0) names.push(`preview-${i}`);
  const services = Object.fromEntries(names.map((name) => [`${name}/a-1`, 'a=b,'.repeat(15_000)]));
  assert.equal(shards({ ...table({}), services }).length, 2);
});

test('all entries of a namespace are in the same part', () => {
  const all = { ...many(200), unlabelled: { 'namespace-7': '' }, selecting: { 'namespace-7/ReplicaSet/web': '' } };
  const part = shards(all, 2000).find(({ revisions }) => revisions['namespace-7'] !== undefined);
  assert.deepEqual([part?.unlabelled, part?.selecting], [{ 'namespace-7': '' }, { 'namespace-7/ReplicaSet/web': '' }]);
});

const owners = Array.from({ length: 300 }, (_, i) => [`a/Deployment/${String(i).padEnd(253, 'a')}`, ''] as const);
const escaped = owners.slice(0, 100).map(([key]) => [key.replaceAll('aa', '<&'), ''] as const);
for (const [what, selectors] of [
  ['owners', { selecting: Object.fromEntries(owners) }],
  ['owners whose names Go escapes', { selecting: Object.fromEntries(escaped) }],
  ['Services', { services: { 'a/a-1': 'app=web;'.repeat(9000) } }],
] as const)
  test(`a namespace with too many selecting ${what} is left out`, () => {
    const all = { ...table({ a: 'b-2', b: 'b-2' }), held: { a: '' }, unlabelled: { a: '' }, ...selectors };
    assert.deepEqual(shards(all), [table({ b: 'b-2' })]);
  });

test('an empty table has one part', () => assert.equal(shards(table({})).length, 1));

test('missing tables are created, changed ones replaced, equal ones not written', () => {
  const first = missingWrites(shards(table({ a: 'b-2' })), []);
  assert.deepEqual(first, [{ kind: 'create', name: 'krispr-1-0', spec: table({ a: 'b-2' }) }]);
  const stored = apply([], first);
  assert.deepEqual(missingWrites(shards(table({ a: 'b-2' })), stored), []);
  for (const changed of [table({ a: 'c-3' }), table({ a: 'b-2', b: 'b-2' }), table({ b: 'b-2' }), table({})])
    assert.deepEqual(
      missingWrites([changed], stored).map(({ kind }) => kind),
      ['replace'],
    );
  assert.deepEqual(
    missingWrites([table({ a: 'b-2' })], [{ name: 'krispr-1-0', resourceVersion: '7', spec: undefined }]),
    [{ kind: 'replace', name: 'krispr-1-0', spec: table({ a: 'b-2' }), resourceVersion: '7' }],
  );
});

test('a change of one namespace writes one table', () => {
  const before = many(500);
  const stored = apply([], missingWrites(shards(before, 4000), []));
  const after = table({ ...before.revisions, 'namespace-3': 'c-3' });
  assert.equal(missingWrites(shards(after, 4000), stored).length, 1);
});

test('no namespace loses its entry while the number of tables changes', () => {
  let stored = apply([], missingWrites(shards(many(500), 8000), []));
  for (const limit of [2000, 16_000]) {
    const desired = shards(many(500), limit);
    for (let round = 0; ; round++) {
      const writes = missingWrites(desired, stored);
      if (writes.length === 0) break;
      assert.ok(round < 3, 'it does not end');
      for (const write of writes) {
        stored = apply(stored, [write]);
        assert.equal(entries(stored).size, 500);
      }
    }
    assert.equal(stored.length, desired.length);
  }
});

test('old tables are deleted also while others keep changing', () => {
  const stored = ['krispr-2-0', 'krispr-1-0'].map((name) => ({
    name,
    resourceVersion: '1',
    spec: table({ a: 'a-1' }),
  }));
  const writes = missingWrites([table({ a: 'b-2' })], stored).map(({ kind, name }) => `${kind} ${name}`);
  assert.deepEqual(writes, ['replace krispr-1-0', 'delete krispr-2-0']);
});

test('a table that has lost its label is written again, because the policy cannot find it', () => {
  const desired = [table({ shop: 'b-2' })];
  const stored = apply([], missingWrites(desired, [])).map((each) => ({ ...each, lacksLabel: true }));
  assert.deepEqual(
    missingWrites(desired, stored).map(({ kind }) => kind),
    ['replace'],
  );
});
