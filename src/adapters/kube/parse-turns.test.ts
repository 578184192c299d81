import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ParseTurns } from './parse-turns.ts';

/** The times at which the answers are parsed, by namespace. */
async function begins(answers: readonly (readonly [namespace: string, takesMs: number])[]): Promise<string[]> {
  let nowMs = 0;
  const after = (ms: number, next: () => void): void =>
    void setImmediate(() => {
      nowMs += ms;
      next();
    });
  const turns = new ParseTurns({ nowMs: () => nowMs, after });
  const begun: string[] = [];
  const parse = async ([namespace, takesMs]: (typeof answers)[number]): Promise<void> => {
    await turns.take(namespace);
    begun.push(`${namespace} ${nowMs}`);
    nowMs += takesMs;
  };
  await Promise.all(answers.map(parse));
  return begun;
}

test('usual answers follow each other without a pause', async () => {
  const usual = ['a', 100] as const;
  assert.deepEqual(await begins([usual, usual, usual]), ['a 0', 'a 100', 'a 200']);
});

test('a pause follows each slow answer, and another namespace does not wait for all of them', async () => {
  const slow = ['tenant', 2000] as const;
  assert.deepEqual(await begins([slow, slow, slow, ['other', 1]]), [
    'tenant 0',
    'tenant 2500',
    'other 5000',
    'tenant 5001',
  ]);
});
