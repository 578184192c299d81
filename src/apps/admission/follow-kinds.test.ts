import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { FleetKind } from '../../core/rollout/fleet/index.ts';
import { followKinds } from './follow-kinds.ts';

test('a kind that the cluster serves only later is found', { timeout: 20_000 }, async (t) => {
  const resources: object[] = [];
  const { promise, resolve } = Promise.withResolvers<{ readonly plural: string }>();
  const log = { debug: () => {}, info: () => {}, warn: () => {}, error: () => {} };
  const kinds = followKinds({
    cluster: { send: async () => ({ status: 200, body: { resources } }) },
    log,
    onServed: resolve,
  });
  t.after(kinds.stop);
  await kinds.set([{ apiVersion: 'apps.kruise.io/v1alpha1', kind: 'CloneSet' } as FleetKind]);
  resources.push({ kind: 'CloneSet', name: 'clonesets' });
  kinds.trigger();
  assert.equal((await promise).plural, 'clonesets');
});
