import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Pod } from '../../../core/sidecar/handover/index.ts';
import { resultOf } from './result.ts';

const exited = (name: string, exitCode: number) => ({
  containerStatuses: [{ name, state: { terminated: { exitCode } } }],
});
const disrupted = { phase: 'Failed', conditions: [{ type: 'DisruptionTarget', status: 'True' }] };

for (const [what, status, restartPolicy, expected] of [
  ['has failed', { phase: 'Failed' }, 'Never', 'ended'],
  ['has lost its node', disrupted, 'Always', 'later'],
  ['was evicted', { phase: 'Failed', reason: 'Evicted' }, 'Always', 'later'],
  ['still drains after its application has failed', exited('app', 1), 'Never', 'ended'],
  ['restarts its failed application', exited('app', 1), 'Always', 'failed'],
  ['has a classic proxy that has failed', exited('istio-proxy', 1), 'Never', 'failed'],
  ['has a container that has succeeded', exited('app', 0), 'Never', 'failed'],
] as const)
  test(`a move has stopped, and its pod ${what}: ${expected}`, () => {
    const pod: Pod = { metadata: { name: 'job' }, spec: { containers: [], restartPolicy }, status };
    const result = resultOf({ kind: 'stopped', because: 'no proxy is ready' }, pod, {});
    assert.equal('hasEnded' in result ? 'ended' : result.kind, expected);
  });

test('a rescue goes on if the application has failed, but reports its own failure while a container runs', () => {
  const { containerStatuses: ended } = exited('app', 1);
  const kinds = [ended, [...ended, { name: 'main', state: { running: {} } }]].map((containerStatuses) => {
    const pod = {
      metadata: { name: 'job' },
      spec: { containers: [], restartPolicy: 'Never' },
      status: { containerStatuses },
    };
    return resultOf({ kind: 'failed', because: 'no image' }, pod, { isRescue: true }).kind;
  });
  assert.deepEqual(kinds, ['later', 'failed']);
});
