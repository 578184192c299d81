import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { KeptCopies } from './kept-copies.ts';

/** Keeps a new version of the only object of the namespace. */
function keeper() {
  const copies = new KeptCopies();
  let version = 0;
  return (namespace: string, mebibytes: number) =>
    copies.keep({ metadata: { version: version++ } }, { namespace, uid: namespace, bytes: mebibytes * 2 ** 20 });
}

async function collectGarbage(): Promise<void> {
  setFlagsFromString('--expose-gc');
  await sleep(0); // a WeakRef keeps its target until the end of the task
  (runInNewContext('gc') as () => void)();
  for (let task = 0; task < 5; task++) await sleep(0);
}

test('all versions of an object count, until nothing keeps them', async () => {
  const keep = keeper();
  const versions = [30, 30].map((size) => ({ ...keep('shop', size) }));
  await collectGarbage();
  assert.throws(() => keep('shop', 30), /namespace shop need more than 64 MiB/);
  keep('bank', 30);
  versions.length = 1;
  await collectGarbage();
  versions.push(keep('shop', 30));
});

test('large namespaces cannot take the room of a small one', () => {
  const keep = keeper();
  const kept = [keep('a', 64), keep('b', 64), keep('shop', 4)];
  assert.throws(() => kept.push(keep('shop', 1)), /do not fit beside those of other namespaces/);
});
