import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inTurns } from './in-turns.ts';

test('groups take turns in the order of their first items', () =>
  assert.equal(inTurns(['b1', 'b2', 'b3', 'a1', 'c1', 'a2'], (each) => each[0]).join(' '), 'b1 a1 c1 b2 a2 b3'));
