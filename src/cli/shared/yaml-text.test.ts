import assert from 'node:assert/strict';
import { test } from 'node:test';
import { yamlText } from './yaml-text.ts';

test('texts that YAML 1.1 reads as booleans or numbers are quoted', () => {
  assert.equal(yamlText(['no', 'y', '1_000', '1-25-2', true]), '- "no"\n- "y"\n- "1_000"\n- 1-25-2\n- true\n');
});
