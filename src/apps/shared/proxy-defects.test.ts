import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findDefect, type ReadAdmin } from './proxy-defects.ts';

const working: ReadAdmin = () => Promise.resolve('');
const rejecting: ReadAdmin = () => Promise.resolve('cluster_manager.cds.update_rejected: 1\n');
const silent: ReadAdmin = () => Promise.reject(new Error('no answer'));

for (const [what, old, fresh, expected] of [
  ['only the new proxy has rejected a cluster', working, rejecting, /rejected its configuration/],
  ['both have rejected one', rejecting, rejecting, /^none$/],
  ['the old proxy does not answer', silent, working, /^none$/],
  ['the new proxy does not answer', working, silent, /no answer/],
] as const)
  test(`findDefect if ${what}: ${expected.source}`, async () =>
    assert.match((await findDefect({ old, fresh }).catch(String)) ?? 'none', expected));
