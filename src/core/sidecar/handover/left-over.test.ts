import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isProxyLeftOver } from './left-over.ts';

const [running, ended] = [{ running: {} }, { terminated: { exitCode: 0 } }];

for (const [what, restartPolicy, application, expected] of [
  ['has ended for good', 'Never', ended, true],
  ['runs', 'Never', running, false],
  ['will start again', 'Always', ended, false],
] as const)
  test(`a classic proxy whose application ${what} is left over: ${expected}`, () => {
    const containerStatuses = [
      { name: 'app', state: application },
      { name: 'istio-proxy', state: running },
    ];
    const pod = { metadata: { name: 'job' }, spec: { containers: [], restartPolicy }, status: { containerStatuses } };
    assert.equal(isProxyLeftOver(pod), expected);
  });
