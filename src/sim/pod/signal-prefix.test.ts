import assert from 'node:assert/strict';
import { test } from 'node:test';
import { signalPrefixFindings } from './signal-prefix.ts';

for (const [image, shell, trap, count] of [
  ['app', '/bin/sh', 'trap "exit 0" SIGTERM', 1],
  ['app', 'sh', 'trap "echo got SIGTERM" TERM', 0],
  ['app', 'bash', 'trap "exit 0" SIGTERM', 0],
  ['nginx:alpine', 'sh', 'trap "exit 0" SIGTERM', 0],
] as const)
  test(`${trap} with ${shell} in ${image}: ${count} warnings`, () => {
    const containers = [{ name: 'a', image, command: [shell, '-c'], args: [`${trap}; server & wait`] }];
    assert.equal(signalPrefixFindings({ containers }).length, count);
  });
