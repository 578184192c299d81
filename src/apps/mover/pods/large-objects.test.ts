import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Cluster, ClusterRequest } from '../../../ports/cluster.ts';
import { LargeObjects, NoRoomError } from './large-objects.ts';

/** The path has the size of the object in KiB. */
const cluster = {
  send: ({ path }: ClusterRequest) =>
    Promise.resolve({ status: 200, body: { spec: 'x'.repeat(Number.parseInt(path, 10) * 2 ** 10) } }),
} as Cluster;

type Reader = readonly [namespace: string, ...sizes: number[]];

/** Runs the moves at the same time, and returns how many of each namespace have finished. */
async function finished(readers: readonly Reader[], large = new LargeObjects(), request = {}): Promise<object> {
  const counts: Record<string, number> = {};
  const moves = readers.map(([namespace, ...sizes]) =>
    large.use(cluster, { namespace, isUrgent: !namespace.startsWith('upgrade') }, async ({ send }) => {
      for (const size of sizes) await send({ method: 'GET', path: String(size), ...request }).then(() => nextTurn());
      counts[namespace] = (counts[namespace] ?? 0) + 1;
    }),
  );
  for (const each of await Promise.allSettled(moves))
    assert.ok(each.status === 'fulfilled' || each.reason instanceof NoRoomError);
  return counts;
}

const many = (count: number, reader: Reader): readonly Reader[] => Array.from({ length: count }, () => reader);
const tenants = ['a', 'b', 'c', 'd'].flatMap((name) => many(25, [name, 3500]));

const rows: readonly (readonly [string, readonly Reader[], object])[] = [
  ['usual pods never wait', [...tenants, ...many(25, ['shop', 250])], { a: 1, b: 1, c: 1, shop: 25 }],
  ['one namespace leaves room for others', [...many(25, ['a', 3500]), ['shop', 3500]], { a: 1, shop: 1 }],
  ['a small pod with a large owner counts', many(25, ['a', 50, 2000]), { a: 2 }],
  ['a pod may grow by its bridge when the room is used up', many(25, ['a', 500, 600]), { a: 10 }],
  [
    'upgrades leave room for a hold',
    [...['upgrade-a', 'upgrade-b', 'upgrade-c'].map((name): Reader => [name, 4000]), ['held', 4000]],
    { 'upgrade-a': 1, 'upgrade-b': 1, held: 1 },
  ],
  ['a single move has no limit', [['a', 20_000]], { a: 1 }],
];

for (const [name, readers, expected] of rows)
  test(name, async () => assert.deepEqual(await finished(readers), expected));

test('a move that has ended frees its room', async () => {
  const large = new LargeObjects();
  assert.deepEqual([await finished(tenants, large), await finished([['d', 3500]], large)].at(-1), { d: 1 });
});

test('a dry run counts, and a write never fails', async () => {
  const readers = many(3, ['a', 0]);
  const post = (path: string) => finished(readers, undefined, { method: 'POST', path });
  assert.deepEqual([await post('3500?dryRun=All'), await post('3500')], [{ a: 1 }, { a: 3 }]);
});
