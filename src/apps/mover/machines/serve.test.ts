import assert from 'node:assert/strict';
import { test } from 'node:test';
import { defaultMover } from '../../../core/rollout/fleet/index.ts';
import { slots } from '../../../core/rollout/spec/index.ts';
import type { Cloud } from '../../../ports/cloud.ts';
import { createMoverMetrics } from '../metrics.ts';
import { leadMachines } from './serve.ts';

/** The samples of the mover's own metrics after one pass. */
async function metricsAfter(list: Cloud['list']): Promise<string> {
  const [metrics, leadership] = [createMoverMetrics(), new AbortController()];
  metrics.setLeader(true);
  const readRules = () => {
    leadership.abort();
    return Promise.resolve({ targetOf: () => '1-2', slotOf: slots(''), mover: defaultMover });
  };
  const [nothing, none] = [() => Promise.resolve(undefined), () => Promise.resolve([])];
  const log = { debug: () => {}, info: () => {}, warn: () => {}, error: () => {} };
  const sources = {
    cloud: { list, setTags: nothing },
    readEntries: none,
    readMeshes: async () => [],
    readConfiguration: none,
    readGroups: async () => new Map(),
    readReport: nothing,
  };
  await leadMachines(
    { ...sources, readRules, metrics, log, nowMs: () => 0, sleep: nothing, intervalMs: 0 },
    leadership.signal,
  );
  return (await metrics.scrape()).text;
}

test('a cloud that does not answer counts as a failed pass', async () => {
  assert.match(await metricsAfter(() => Promise.reject(new Error('denied'))), /^fairway_mover_failed_passes_total 1$/m);
});

test('a machine that cannot be updated counts as a problem', async () => {
  const machine = { id: 'i-1', address: '10.0.0.1', zone: 'a', tags: { 'mesh-group': 'web', 'mesh-cluster': 'eu' } };
  const text = await metricsAfter(() => Promise.resolve([machine]));
  assert.match(text, /^fairway_mover_machine_problems\{code="machine-group"\} 1$/m);
});
