import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Pod } from './pod.ts';
import { restartPermission } from './restart.ts';
import { readyOrStuck, stuckObstacle } from './stuck-pods.ts';

const podOf = (name: string, status: string, app = 'web'): Pod => ({
  metadata: { name, labels: { app } },
  spec: { containers: [] },
  status: { conditions: [{ type: 'Ready', status, lastTransitionTime: '1970-01-01T00:00:00Z' }] },
});
const deleted = (pod: Pod): Pod => ({
  ...pod,
  metadata: { ...pod.metadata, deletionTimestamp: '1970-01-01T00:05:30Z' },
});
const restarted = (restartCount: number, name = 'app'): Pod => {
  const pod = podOf('flapping', 'True');
  const state = { running: { startedAt: '1970-01-01T00:06:00Z' } };
  return { ...pod, status: { ...pod.status, containerStatuses: [{ name, restartCount, state }] } };
};
const own = podOf('own', 'True');
const services = [{ metadata: { name: 'web' }, spec: { selector: { app: 'web' } } }];

for (const [what, others, minutes, stays] of [
  ['a pod that is stuck', [podOf('new', 'False')], 6, true],
  ['a deleted pod of a lost node', [deleted(podOf('lost', 'False'))], 60, true],
  ['a pod that ends', [deleted(podOf('old', 'False'))], 1, false],
  ['a pod in a crash loop that is ready for a moment', [restarted(4)], 6, true],
  ['a pod that has left its crash loop', [restarted(4)], 8, false],
  ['a pod that has crashed once', [restarted(1)], 6, false],
  ['a pod that starts', [podOf('new', 'False')], 1, false],
  ['a stuck pod and a ready one', [podOf('new', 'False'), podOf('other', 'True')], 6, false],
  ['a stuck pod of another Service', [podOf('new', 'False', 'db')], 6, false],
] as const)
  test(`beside ${what}, the bridge ${stays ? 'stays' : 'ends'}`, () => {
    const pods = readyOrStuck([own, ...others], minutes * 60_000);
    assert.equal((pods && stuckObstacle(own, { pods, services })) !== undefined, stays);
  });

for (const [what, other, minutes, kind] of [
  ['application has just restarted', restarted(1), 6, 'alone'],
  ['application has run for a minute since its restart', restarted(1), 7, 'now'],
  ['proxy has just restarted', restarted(1, 'istio-proxy'), 6, 'now'],
] as const)
  test(`a ready replica whose ${what} ${kind === 'now' ? 'takes' : 'does not take'} the requests`, () => {
    const state = { pods: [own, other], services, restarting: new Set<string>(), nowMs: minutes * 60_000 };
    assert.equal(restartPermission(own, state).kind, kind);
  });
