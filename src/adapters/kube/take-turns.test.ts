import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { takeTurns } from './take-turns.ts';

test('a namespace with many connections does not delay another one, or other work', async () => {
  const [wait, calls] = [takeTurns(), [] as string[]];
  for (const namespace of ['evil', 'evil', 'evil', 'shop']) wait(namespace, () => calls.push(namespace));
  while (calls.length < 8) calls.push(await setImmediate('other'));
  assert.equal(calls.join(' '), 'evil other shop other evil other evil other');
});
