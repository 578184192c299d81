import assert from 'node:assert/strict';
import { test } from 'node:test';
import { shortDrain } from './short-drain.ts';

test('a drain duration in a comment does not count', () => {
  assert.equal(shortDrain(20, { image: '', proxyConfig: 'terminationDrainDuration: 30s # for uploads' }).length, 0);
  assert.equal(shortDrain(20, { image: '', proxyConfig: 'concurrency: 2\n# terminationDrainDuration: 30s' }).length, 1);
});

test('the hint leaves the application as much time after its hook as it has without one', () => {
  assert.match(shortDrain(10, { image: '', proxyConfig: '' })[0]?.hint ?? '', /to at least 15s/);
});
