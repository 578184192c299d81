import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Pod } from './pod.ts';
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
const own = podOf('own', 'True');
const services = [{ metadata: { name: 'web' }, spec: { selector: { app: 'web' } } }];

for (const [what, others, minutes, stays] of [
  ['a pod that is stuck', [podOf('new', 'False')], 6, true],
  ['a deleted pod of a lost node', [deleted(podOf('lost', 'False'))], 60, true],
  ['a pod that ends', [deleted(podOf('old', 'False'))], 1, false],
  ['a pod that starts', [podOf('new', 'False')], 1, false],
  ['a stuck pod and a ready one', [podOf('new', 'False'), podOf('other', 'True')], 6, false],
  ['a stuck pod of another Service', [podOf('new', 'False', 'db')], 6, false],
] as const)
  test(`beside ${what}, the bridge ${stays ? 'stays' : 'ends'}`, () => {
    const pods = readyOrStuck([own, ...others], minutes * 60_000);
    assert.equal((pods && stuckObstacle(own, { pods, services })) !== undefined, stays);
  });
