import assert from 'node:assert/strict';
import { test } from 'node:test';
import { dashFindings } from './dash-syntax.ts';

for (const [image, shell, script, count] of [
  ['app', '/bin/sh', 'trap "exit 0" SIGTERM', 1],
  ['app', 'sh', 'trap "echo got SIGTERM" TERM', 0],
  ['app', 'sh', 'if [ "$a" == b ]; then exit; fi', 1],
  ['app', 'sh', 'set -o pipefail', 0],
  ['app', 'bash', 'trap "exit 0" SIGTERM', 0],
  ['nginx:alpine', 'sh', 'trap "exit 0" SIGTERM', 0],
] as const)
  test(`${script} with ${shell} in ${image}: ${count} warnings`, () => {
    const containers = [{ name: 'a', image, command: [shell, '-c'], args: [`${script}; server & wait`] }];
    assert.equal(dashFindings({ containers }).length, count);
  });

test('a preStop hook must not use pipefail or double brackets', () => {
  const command = ['sh', '-c', 'set -euo pipefail; while [[ -e /busy ]]; do sleep 1; done'];
  assert.equal(dashFindings({ containers: [{ name: 'a', lifecycle: { preStop: { exec: { command } } } }] }).length, 2);
});
