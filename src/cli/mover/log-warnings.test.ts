import assert from 'node:assert/strict';
import { test } from 'node:test';
import { injectedPod } from '../../core/sidecar/handover/testing/pod.ts';
import { warningLogger } from './log-warnings.ts';

const warnings = [{ code: 'move-undone', severity: 'warning', message: 'it is undone' }] as const;
const move = {
  namespace: 'shop',
  kind: 'Deployment',
  name: 'web',
  from: 'a',
  to: 'b',
  pod: injectedPod('a'),
  way: 'in-place',
  warnings,
} as const;

function logger(send: () => Promise<object>, nowMs = () => 0) {
  const lines: string[] = [];
  const warn = ({ workload }: { readonly workload: string }, message: string) => lines.push(`${workload}: ${message}`);
  const context = { cluster: { send }, log: { warn }, nowMs };
  return { lines, logWarnings: warningLogger(context as unknown as Parameters<typeof warningLogger>[0]) };
}

test('the warnings of a workload are logged once in an hour', async () => {
  let nowMs = 0;
  const { lines, logWarnings } = logger(
    () => Promise.resolve({ status: 403, body: {} }),
    () => nowMs,
  );
  for (const name of ['web', 'web', 'cart']) await logWarnings({ ...move, name });
  assert.deepEqual(lines, ['shop/Deployment/web: it is undone', 'shop/Deployment/cart: it is undone']);
  nowMs = 3_600_000;
  await logWarnings(move);
  assert.equal(lines.length, 3);
});

test('after a failed read, the known warnings are still logged', async () => {
  const { lines, logWarnings } = logger(() => Promise.reject(new Error('this replica is no longer the leader')));
  await logWarnings(move);
  assert.deepEqual(lines, [
    'shop/Deployment/web: cannot read all warnings of a move',
    'shop/Deployment/web: it is undone',
  ]);
});

test('the warnings of a replacement need no reads', async () => {
  const { lines, logWarnings } = logger(() => Promise.reject(new Error('down')));
  await logWarnings({ ...move, way: 'replace' });
  assert.deepEqual(lines, ['shop/Deployment/web: it is undone']);
});
