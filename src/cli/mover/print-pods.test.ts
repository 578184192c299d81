import assert from 'node:assert/strict';
import { test } from 'node:test';
import { injected, replaceable } from '../../apps/mover/testing/replaceable.ts';
import { defaultFleet } from '../../core/rollout/fleet/index.ts';
import { injectedPod } from '../../core/sidecar/handover/testing/pod.ts';
import { TransientError } from '../../core/std/errors.ts';
import type { ClusterRequest } from '../../ports/cluster.ts';
import type { Io } from '../shared/io.ts';
import { describeReplace, printPods } from './print-pods.ts';

test('a failed read affects only the row of its workload', async () => {
  const send = ({ path }: ClusterRequest) =>
    path.includes('/tenant/')
      ? Promise.reject(new TransientError('too large'))
      : Promise.resolve({ status: path.includes('/zoo/') ? 403 : 404, body: { message: 'denied' } });
  const move = { kind: 'Pod', name: 'p', pods: new Map([['u', 'p']]), from: 'a', to: 'b', reason: 'held' };
  const context = {
    cluster: { send },
    readRules: () => ({ fleet: defaultFleet }),
    readPending: () => Promise.resolve(['tenant', 'web', 'zoo'].map((namespace) => ({ namespace, ...move }))),
  };
  let output = '';
  const io = { nowMs: () => 0, stdout: { write: (text: string) => (output += text) } };
  await printPods(context as unknown as Parameters<typeof printPods>[0], io as unknown as Io);
  assert.match(output, /tenant\/Pod\/p .* later: too large\n.*web\/Pod\/p .* none: it has ended\n.*none: .*denied/);
});

test('an unexpected error affects only the row of its workload', async () => {
  const send = ({ path }: ClusterRequest) =>
    path.includes('/tenant/') ? Promise.reject(new TypeError('odd')) : Promise.resolve({ status: 404, body: {} });
  const move = { kind: 'Pod', name: 'p', pods: new Map([['u', 'p']]), from: 'a', to: 'b', reason: 'held' };
  const context = {
    cluster: { send },
    readRules: () => ({ fleet: defaultFleet }),
    readPending: () => Promise.resolve(['tenant', 'web'].map((namespace) => ({ namespace, ...move }))),
  };
  let output = '';
  const io = { nowMs: () => 0, stdout: { write: (text: string) => (output += text) } };
  await printPods(context as unknown as Parameters<typeof printPods>[0], io as unknown as Io);
  assert.match(output, /tenant\/Pod\/p .* none: unexpected error.*odd\n.*web\/Pod\/p .* none: it has ended/);
});

test('a failed workload has its failure instead of a way, and a StatefulSet without a pod has no row', async () => {
  const move = { kind: 'StatefulSet', name: 'db', from: 'a', to: 'b', reason: 'upgrade' };
  const stops = [{ ...move, namespace: 'web', because: 'move-failed', message: 'db-0: no image' }];
  const context = {
    cluster: { send: () => Promise.resolve({ status: 200, body: { metadata: {}, status: { mover: { stops } } } }) },
    readRules: () => ({ fleet: defaultFleet }),
    readPending: () =>
      Promise.resolve([
        { ...move, namespace: 'web', pods: new Map([['u', 'db-0']]) },
        { ...move, namespace: 'empty', pods: new Map() },
      ]),
  };
  let output = '';
  const io = { nowMs: () => 0, stdout: { write: (text: string) => (output += text) } };
  await printPods(context as unknown as Parameters<typeof printPods>[0], io as unknown as Io);
  assert.match(output, /WAY\nstopped +web\/StatefulSet\/db .* failed: db-0: no image\n$/);
});

/** The output for a pod of a Deployment. New pods get `b` only if they skip Krispr. */
async function printOne(reason: string, ways: readonly string[]): Promise<string> {
  return (await printBoth(reason, ways)).output;
}

/** @param pods the name of a pod for each workload. Only `old` exists. */
async function printBoth(reason: string, ways: readonly string[], pods = ['old']) {
  const { pod, context } = replaceable(injected('a', '1.25.2'));
  const send = async (request: ClusterRequest) => {
    if (request.path.endsWith('/pods/old'))
      return { status: 200, body: { ...injectedPod('a'), metadata: pod.metadata } };
    if (/\/meshes|\/pods\/gone$/.test(request.path)) return { status: 404, body: {} };
    if (/\/(?:configmaps|mutatingwebhookconfigurations|envoyfilters)\b/.test(request.path))
      return { status: 200, body: { items: [] } };
    const skipsKrispr = /"istio.io\/rev":"b".*moved-proxy/.test(JSON.stringify(request.body ?? ''));
    const isCreated = skipsKrispr && request.method === 'POST';
    return isCreated ? { status: 200, body: injectedPod('b') } : await context.cluster.send(request);
  };
  const move = { namespace: 'shop', kind: 'Deployment', name: 'web', from: 'a', to: 'b', reason };
  const all = {
    ...context,
    cluster: { send },
    podHttp: () => Promise.resolve({ status: 503, body: '' }),
    readMetrics: () => Promise.resolve(new Map()),
    readRules: () => ({ fleet: { ...defaultFleet, mover: { ...defaultFleet.mover, ways } } }),
    readPending: async () => pods.map((name, i) => ({ ...move, name: `web${100 + i}`, pods: new Map([[name, name]]) })),
  };
  let [output, warnings] = ['', ''];
  const stderr = { write: (text: string) => (warnings += text) };
  const io = { nowMs: () => 0, stdout: { write: (text: string) => (output += text) }, stderr };
  await printPods(all as unknown as Parameters<typeof printPods>[0], io as unknown as Io);
  return { output, warnings };
}

test('the dry run warns of what a move in place can cut, but not of an edit that Krispr has not read', async () => {
  const codesOf = async (...ways: string[]) => (await printBoth('upgrade', ways)).warnings.match(/\[[\w-]+\]$/gm);
  assert.deepEqual(await codesOf('in-place'), ['[requests-uncounted]', '[downloads-cut]']);
  assert.deepEqual(await codesOf('replace', 'in-place'), await codesOf('in-place'));
  assert.equal(await codesOf('replace'), null);
});

test('the dry run checks all workloads, and after 50 rows it groups them by their way', async () => {
  const { output } = await printBoth('upgrade', ['in-place'], [...Array(60).fill('old'), 'gone']);
  assert.match(
    output,
    /web149 +1 .* in-place\n.*web150 and 9 more +10 .* in-place\n.*web160 +1 .* none: it has ended\n$/,
  );
});

for (const [reason, ways, expected] of [
  ['upgrade', ['replace'], /none: new pods get a, not b, .*; once new pods get b: replace: can lose requests/],
  ['held', ['in-place', 'replace'], / in-place; if that fails, replace: can lose requests/],
  ['held', ['in-place'], / in-place\n/],
  ['upgrade', ['in-place', 'replace'], / in-place\n/],
] as const)
  test(`the dry run shows when replace can follow: ${reason} with ${ways.join(', ')}`, async () => {
    assert.match(await printOne(reason, ways), expected);
  });

const lifecycle = { preStop: { sleep: { seconds: 5 } } };
for (const [container, expected] of [
  [{}, 'replace: can lose requests without a readiness probe and a preStop hook'],
  [{ lifecycle }, 'replace: can lose requests without a readiness probe'],
  [{ startupProbe: {} }, 'replace: can lose requests without a preStop hook'],
  [{ lifecycle, readinessProbe: {} }, 'replace'],
] as const)
  test(`the dry run prints "${expected}"`, () => {
    assert.equal(
      describeReplace(injectedPod('a', { spec: { containers: [{ name: 'app', ...container }] } })),
      expected,
    );
  });
