import assert from 'node:assert/strict';
import { test } from 'node:test';
import { globProblem } from './mistakes.ts';

test('a glob is found among alternatives', () => {
  assert.equal(globProblem('shop|pay-*')?.hint, 'did you mean pay-.*?');
  for (const text of ['shop|pay-.*', 'shop|jobs?', '(a|b)*']) assert.equal(globProblem(text), undefined);
});
