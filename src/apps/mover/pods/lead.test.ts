import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { progressOf } from '../../../core/progress/index.ts';
import { defaultFleet, defaultMover } from '../../../core/rollout/fleet/index.ts';
import type { ClusterRequest } from '../../../ports/cluster.ts';
import { createMoverMetrics } from '../metrics.ts';
import { type LeadContext, leadPods } from './lead.ts';

const workload = { namespace: 'shop', kind: 'Deployment', name: 'web', from: 'old', to: 'new' };
const pending = [{ ...workload, pods: new Map([['u', 'web-1']]), bucket: '', reason: 'upgrade' }];
const stops = [{ ...workload, because: 'move-failed', message: '', remedy: '' }];
const progress = progressOf({ clusters: [], unreachable: [], editedMs: undefined, nowMs: 0 });

interface Server {
  /** The uid of the Mesh in each pass. */
  readonly uids: readonly string[];
  readonly rejectsProgress?: boolean;
  readonly conditions?: readonly object[];
  /** Thrown when a pod is read. */
  readonly bug?: Error;
  readonly readProgress?: LeadContext['readProgress'];
}

/** Leads a cluster whose Mesh has a failed move. Returns the log, and the operations of the patches that were accepted. */
async function lead({ uids, rejectsProgress = false, conditions = [], bug, ...more }: Server) {
  const [lines, written, leadership] = [[] as string[], [] as { path: string }[], new AbortController()];
  let passes = 0;
  const send = async ({ method, path, body }: ClusterRequest) => {
    if (bug !== undefined && path.includes('/pods/')) throw bug;
    if (!path.includes('/meshes')) return { status: 404, body: {} };
    if (method === 'GET') {
      const metadata = { uid: uids[passes++], generation: 7 };
      if (passes === uids.length) leadership.abort();
      return {
        status: 200,
        body: { metadata, status: { observedGeneration: 7, conditions, mover: { waves: [], stops } } },
      };
    }
    const operations = body as { path: string }[];
    if (rejectsProgress && operations.length === 1) return { status: 422, body: { message: 'too large' } };
    written.push(...operations);
    return { status: 200, body: {} };
  };
  await leadPods({ ...contextOf(send, lines, () => passes * 2000), ...more }, leadership.signal);
  return { lines, written };
}

function contextOf(
  send: (request: ClusterRequest) => Promise<unknown>,
  lines: string[],
  nowMs: () => number,
): LeadContext {
  const write = (_: object, line: string) => lines.push(line);
  const context = {
    cluster: { send },
    log: { debug: write, info: write, warn: write, error: write },
    metrics: createMoverMetrics(),
    nowMs,
    sleep: () => nextTurn(),
    readRules: () => ({ fleet: { ...defaultFleet, mover: { ...defaultMover, pace: 0 } } }),
    readPending: async () => pending,
    readProgress: async () => progress,
    cleanUp: async () => {},
  };
  return context as unknown as LeadContext;
}

test('a failed workload is tried again only after the Mesh was deleted', async () => {
  assert.deepEqual((await lead({ uids: ['a', 'a', 'a', 'a'] })).lines, []);
  assert.equal((await lead({ uids: ['a', 'a', 'b', 'b'] })).lines[0], 'move begins');
});

test("if the API server rejects the progress, the mover's state is written with its generation", async () => {
  const { lines, written } = await lead({ uids: ['a', 'a', 'a', 'a'], rejectsProgress: true });
  assert.deepEqual(lines, ['cannot write the status of the Mesh']);
  assert.partialDeepStrictEqual(written, [
    { path: '/status/mover', value: { stops } },
    { path: '/status/observedGeneration', value: 7 },
  ]);
});

test('if the API server rejects the progress, an old Complete is removed', async () => {
  const conditions = [{ type: 'Complete', status: 'True' }];
  const readProgress = async () => ({ ...progress, state: 'late' as const });
  const { written } = await lead({ uids: ['a', 'a', 'a', 'a'], rejectsProgress: true, conditions, readProgress });
  assert.deepEqual(written[0], { op: 'add', path: '/status', value: {} });
  assert.doesNotMatch(JSON.stringify(written.slice(-4)), /Complete/);
});

test('an unexpected error that lasts is written to the status', async () => {
  const { written } = await lead({ uids: ['a', ...Array(300).fill('b')], bug: new RangeError('too deep') });
  assert.match(JSON.stringify(written), /RangeError: too deep/);
});

test("the mover's state is written although the progress cannot be read", async () => {
  const readProgress = () => Promise.reject(new Error('the conversion webhook is down'));
  const { written } = await lead({ uids: ['a', 'a', 'a', 'a'], readProgress });
  assert.partialDeepStrictEqual(written, [
    { path: '/status/mover', value: { stops } },
    { path: '/status/conditions', value: [{ type: 'Paused' }, { type: 'Degraded', status: 'True' }] },
  ]);
});

for (const [passes, isRemoved] of [
  [25, false],
  [60, true],
] as const)
  test(`after readings have failed for ${passes} passes, the progress ${isRemoved ? 'is removed' : 'stays'}`, async () => {
    let reads = 0;
    const readProgress = () => (reads++ === 0 ? Promise.resolve(progress) : Promise.reject(new Error('down')));
    const { written } = await lead({ uids: Array<string>(passes).fill('a'), readProgress });
    const last = written.findLast(({ path }) => path === '/status');
    assert.equal(JSON.stringify(last).includes('Complete'), !isRemoved);
  });
