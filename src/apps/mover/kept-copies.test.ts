import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { KeptCopies } from './kept-copies.ts';

setFlagsFromString('--expose-gc');
const collectGarbage = runInNewContext('gc') as () => void;

/** Returns a function that keeps a new version of the only object of a namespace. */
function keeper(isLimited = true) {
  const copies = new KeptCopies();
  if (isLimited) copies.limit({ collectGarbage, nowMs: () => 0 });
  let version = 0;
  return (namespace: string, mebibytes: number) =>
    copies.keep({ metadata: { version: version++ } }, { namespace, uid: namespace, bytes: mebibytes * 2 ** 20 });
}

/** A WeakRef keeps its target until the end of the task, and finalizers run in later tasks. */
async function laterTasks(): Promise<void> {
  for (let task = 0; task < 20; task++) await sleep(0);
}

test('all versions of an object count, and a failure makes room by collecting garbage', async () => {
  const keep = keeper();
  const versions = new Map(['old', 'new'].map((key) => [key, { ...keep('shop', 30) }]));
  await laterTasks();
  versions.delete('old');
  assert.throws(() => keep('shop', 30), /namespace shop need more than 64 MiB/);
  await laterTasks();
  versions.set('next', keep('shop', 30));
  assert.throws(() => keep('shop', 30), /64 MiB/);
});

test('large namespaces cannot take the room of a small one', () => {
  const keep = keeper();
  const kept = [keep('a', 64), keep('b', 64), keep('shop', 8)];
  assert.throws(() => kept.push(keep('shop', 1)), /more than 8 MiB, and all namespaces together 128 MiB/);
});

test('a command has no limits', () => assert.doesNotThrow(() => keeper(false)('shop', 200)));
