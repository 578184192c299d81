import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ownerIndex } from '../../core/admission/review/index.ts';
import { ownerSink } from './owner-sink.ts';

const type = { group: 'apps', version: 'v1', plural: 'replicasets', kind: 'ReplicaSet', what: 'metadata' } as const;

const rows = [
  ['without an owner', undefined, true],
  ['of a Deployment', { apiVersion: 'apps/v1', kind: 'Deployment' }, false],
  ['of a Rollout', { apiVersion: 'argoproj.io/v1alpha1', kind: 'Rollout' }, true],
] as const;
for (const [name, owner, isRead] of rows)
  test(`the selector of a ReplicaSet ${name} is ${isRead ? 'read' : 'not read'}`, () => {
    const index = ownerIndex([]);
    const read: unknown[] = [];
    const standalone = { add: (listed: unknown) => void read.push(listed), remove: () => {}, stop: async () => {} };
    const ownerReferences = owner === undefined ? [] : [{ ...owner, name: 'web', uid: 'o', controller: true }];
    const metadata = { name: 'web-1', uid: 'u', creationTimestamp: '2026-01-01T00:00:00Z', ownerReferences };
    ownerSink(type, { index, standalone, changed: () => {} }).put({ metadata });
    assert.deepEqual([read.length, index.size], isRead ? [1, 0] : [0, 1]);
  });
