import assert from 'node:assert/strict';
import { test } from 'node:test';
import { hasApplicationSucceeded, isProxyLeftOver } from './left-over.ts';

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

for (const [what, restartPolicy, states, expected] of [
  ['have all ended with 0', 'Never', [ended, ended], true],
  ['would restart only after a failure', 'OnFailure', [ended], true],
  ['include one that runs', 'Never', [ended, running], false],
  ['include one that has failed', 'Never', [ended, { terminated: { exitCode: 1 } }], false],
  ['will start again', 'Always', [ended], false],
  ['have no status yet', 'Never', [], false],
] as const)
  test(`an application whose containers ${what} has succeeded: ${expected}`, () => {
    const containerStatuses = states.map((state) => ({ name: 'app', state }));
    const pod = { metadata: { name: 'job' }, spec: { containers: [], restartPolicy }, status: { containerStatuses } };
    assert.equal(hasApplicationSucceeded(pod), expected);
  });

for (const [restartPolicy, exitCode, expected] of [
  ['Always', 0, false],
  ['Never', 0, true],
  ['Never', 42, false],
] as const)
  test(`a classic proxy is left over if a container with restartPolicy ${restartPolicy} exits with ${exitCode}: ${expected}`, () => {
    const containerStatuses = [
      { name: 'app', state: { terminated: { exitCode } } },
      { name: 'istio-proxy', state: running },
    ];
    const spec = { containers: [{ name: 'app', restartPolicy }], restartPolicy: 'Never' };
    assert.equal(isProxyLeftOver({ metadata: { name: 'job' }, spec, status: { containerStatuses } }), expected);
  });
