import assert from 'node:assert/strict';
import { test } from 'node:test';
import { shortDrain } from './short-drain.ts';

test('a drain duration in a comment does not count', () => {
  assert.equal(shortDrain(20, { image: '', proxyConfig: 'terminationDrainDuration: 30s # for uploads' }).length, 0);
  assert.equal(shortDrain(20, { image: '', proxyConfig: 'concurrency: 2\n# terminationDrainDuration: 30s' }).length, 1);
});

test('the hint leaves the application time after its hook', () => {
  assert.match(
    shortDrain(10, { image: '', proxyConfig: '' })[0]?.hint ?? '',
    /to 10s plus the time that the application needs/,
  );
});

test('a hook that the image cannot run does not delay the proxy', () => {
  const preStop = { exec: { command: ['/bin/sh', '-c', 'sleep 20'] } };
  const count = (image: string): number => shortDrain(15, { image, preStop, proxyConfig: '' }).length;
  assert.deepEqual([count('proxyv2:1.25.2'), count('proxyv2:1.25.2-distroless')], [0, 1]);
});
