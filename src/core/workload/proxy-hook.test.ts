import assert from 'node:assert/strict';
import { test } from 'node:test';
import { endingRequest, longestHookSeconds } from './proxy-hook.ts';

const rows: readonly (readonly [command: string[], seconds: number, ending?: string])[] = [
  [['sleep', '1m'], 60],
  [['sh', '-c', '# sleep 60\necho "sleep 5 (or more); bye"; sleep 5'], 5],
  [['sh', '-c', 'echo "step #1"; /wait-for-app'], Infinity],
  [['sh', '-ec', 'sleep 5'], 5],
  [['/usr/bin/env', 'bash', '-eo', 'pipefail', '-c', 'set -x\n# wait\nsleep "2.5" >/dev/null 2>&1 || true'], 2.5],
  [['sh', '-c', 'curl -X POST \\\n localhost:15000/healthcheck/fail; echo $POD > /proc/1/fd/1; sleep 5'], 5],
  [['sh', '-c', 'sleep 5; curl -X POST localhost:15020/quitquitquit'], 5, 'quitquitquit'],
  [['pilot-agent', 'request', 'POST', 'drain'], 0, 'drain'],
  [['pilot-agent', 'request', 'POST', 'drain_listeners'], 0],
  [['sh', '-c', 'while curl localhost:15000/stats; do sleep 1; done'], Infinity],
  [['sh', '-c', 'echo $(/wait-for-app)'], Infinity],
  [['sh', '-c', 'sleep $SECONDS'], Infinity],
  [['sh', '-e', '/wait-for-app'], Infinity],
];

for (const [command, seconds, ending] of rows)
  test(`a proxy's hook: ${JSON.stringify(command)}`, () => {
    const hook = { exec: { command } };
    assert.deepEqual([longestHookSeconds(hook), endingRequest(hook)], [seconds, ending]);
  });

test('an HTTP hook may wait only if it calls the application', () => {
  assert.equal(longestHookSeconds({ httpGet: { port: 15_000 } }), 0);
  assert.equal(longestHookSeconds({ httpGet: { port: 8080 } }), Infinity);
});
