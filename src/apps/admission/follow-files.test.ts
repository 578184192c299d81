import assert from 'node:assert/strict';
import { test } from 'node:test';
import { followFiles } from './follow-files.ts';

/** Delivers these results one after another, then always the last one. */
async function follow(...results: readonly (string | Error)[]) {
  const changes: string[] = [];
  const errors: string[] = [];
  const done = Promise.withResolvers<void>();
  let reads = 0;
  const files = followFiles({
    read: () => {
      const result = results[reads++];
      if (result === undefined) done.resolve();
      return result instanceof Error ? Promise.reject(result) : Promise.resolve(result ?? String(results.at(-1)));
    },
    current: 'a',
    intervalMs: 0,
    onChange: (content) => {
      changes.push(content);
      if (content === 'invalid') throw new Error('invalid content');
    },
    onError: (error) => void errors.push((error as Error).message),
  });
  await done.promise;
  files.stop();
  return { changes, errors };
}

test('only changes are reported', async () => {
  assert.deepEqual(await follow('a', 'b', 'b', 'a'), { changes: ['b', 'a'], errors: [] });
});

test('content that was rejected is not reported again', async () => {
  assert.deepEqual(await follow('invalid', 'invalid', 'a'), {
    changes: ['invalid', 'a'],
    errors: ['invalid content'],
  });
});

test('after a failed read the content is reported again, even if it has not changed', async () => {
  assert.deepEqual(await follow('a', new Error('EIO'), 'a', 'a'), { changes: ['a'], errors: ['EIO'] });
});

test('an error is reported again only after another result', async () => {
  const [io, denied] = [new Error('EIO'), new Error('EACCES')];
  assert.deepEqual((await follow(io, io, denied, denied, 'a', denied, 'a')).errors, ['EIO', 'EACCES', 'EACCES']);
});
