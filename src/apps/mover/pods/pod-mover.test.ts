import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Move } from '../../../core/progress/moves/index.ts';
import type { Way } from '../../../core/rollout/fleet/index.ts';
import { type Pod, recordOf } from '../../../core/sidecar/handover/index.ts';
import { injectedPod } from '../../../core/sidecar/handover/testing/pod.ts';
import { TransientError } from '../../../core/std/errors.ts';
import { moverKey, revisionKey } from '../../../core/workload/index.ts';
import type { ClusterRequest } from '../../../ports/cluster.ts';
import type { UpgradeListener } from '../move-warnings.ts';
import type { Faults } from '../testing/faults.ts';
import { SimulatedPod } from '../testing/simulated-pod.ts';
import { PodMover } from './pod-mover.ts';

function moverOfPod(faults: Faults, listener: UpgradeListener = {}) {
  const pod = new SimulatedPod(faults);
  const context = pod.context();
  const rights = {
    mayPatch: true,
    hasInjector: true,
    hasQuota: true,
    oldImage: 'proxyv2:old',
    onRestart: () => {},
    error: undefined as Error | undefined,
  };
  const send = async (request: ClusterRequest) => {
    if (request.method === 'PATCH' && !rights.mayPatch) return { status: 403, body: { message: 'denied' } };
    if (JSON.stringify(request.body ?? '').includes('restartedMs')) rights.onRestart();
    if (!request.path.endsWith('dryRun=All')) return await context.cluster.send(request);
    if (request.method === 'PATCH') return { status: 200, body: {} };
    if (!rights.hasQuota) return { status: 403, body: { message: 'exceeded quota' } };
    if (!rights.hasInjector) return { status: 500, body: { message: 'failed calling webhook' } };
    const revision = (request.body as Partial<Pod>).metadata?.labels?.[revisionKey] ?? 'old';
    const injected = JSON.stringify(injectedPod(revision === 'missing' ? 'old' : revision));
    return { status: 200, body: JSON.parse(injected.replaceAll('proxyv2:old', rights.oldImage)) };
  };
  const mover = new PodMover({
    ...context,
    ...listener,
    cluster: { ...context.cluster, send },
    isServed: () => true,
    readMeshes: async () => [],
    readSelecting: () => (rights.error ? Promise.reject(rights.error) : Promise.resolve([])),
    readMetrics: async () => new Map(),
  });
  const { name, uid } = pod.metadata as Move['pod'];
  const workload = { namespace: 'shop', kind: 'Pod', name, bucket: '', pods: new Map(), pod: { name, uid } };
  const ways: Way[] = ['in-place'];
  const move = (
    changes: Pick<Move, 'to' | 'reason'> & Partial<Move>,
    onDraining: (isDraining: boolean) => void = () => {},
    signal = never,
  ) =>
    mover.move(
      { ...workload, from: 'old', beganMs: 0, ...changes },
      { ways, connectionsMs: 600_000, onDraining, signal },
    );
  return { pod, move, rights, ways };
}

/** Stops an upgrade from `old` to `new` while it waits for a connection of the closed old proxy. */
async function stoppedUpgrade(reason: Move['reason'] = 'upgrade', faults: Faults = {}) {
  const { pod, move, rights } = moverOfPod({ active: 1, ...faults });
  const stop = new AbortController();
  const upgrade = move({ to: 'new', reason }, () => stop.abort(new Error('stopped')), stop.signal);
  await assert.rejects(upgrade, /stopped/);
  assert.ok(pod.context().nowMs() < 60_000);
  return { pod, move, rights };
}

const never = new AbortController().signal;

for (const [what, changes, expected] of [
  ['returns to its first revision', { to: 'old', isRecalled: true }, undefined],
  ['goes to a third revision for a hold', { to: 'third', isRecalled: true }, 'third'],
  ['does not go to a third revision for an upgrade', { to: 'third' }, 'new'],
  ['finishes its upgrade if it cannot go to the revision of a hold', { to: 'missing', isRecalled: true }, 'new'],
] as const)
  test(`a pod whose upgrade was stopped ${what}`, async () => {
    const { pod, move } = await stoppedUpgrade();
    const { kind } = await move({ reason: 'interrupted', ...changes });
    assert.deepEqual([kind, recordOf(pod)?.revision, pod.open], ['moved', expected, [15000]]);
  });

for (const [reason, expected] of [
  ['upgrade', ['move-undone', 'requests-uncounted']],
  ['held', []],
] as const)
  test(`a move with the reason ${reason} reports the warnings [${expected}]`, async () => {
    const codes: string[] = [];
    const { move } = moverOfPod(
      {},
      { onUpgrade: async ({ warnings }) => void codes.push(...warnings.map(({ code }) => code)) },
    );
    assert.equal((await move({ to: 'new', reason })).kind, 'moved');
    assert.deepEqual(codes, expected);
  });

test('an upgrade waits for the reads of its warnings', async () => {
  const { pod, move } = moverOfPod({}, { onUpgrade: () => Promise.reject(new Error('stopped')) });
  await assert.rejects(move({ to: 'new', reason: 'upgrade' }), /stopped/);
  assert.equal(recordOf(pod), undefined);
});

test('the result names the revision of an earlier move that was finished first', async () => {
  const { move } = await stoppedUpgrade();
  assert.deepEqual(await move({ reason: 'interrupted', to: 'third' }), { kind: 'moved', way: 'in-place', to: 'new' });
});

test('a move that cannot continue because the mover has lost its rights is reported as failed', async () => {
  const { move, rights } = await stoppedUpgrade();
  rights.mayPatch = false;
  assert.match(JSON.stringify(await move({ reason: 'interrupted', to: 'new' })), /"failed".*denied/);
});

for (const [reason, expected] of [
  ['upgrade', 'failed'],
  ['rollback', 'moved'],
] as const)
  test(`a new leader continues the ${reason} of a pod that gets unready: ${expected}`, async () => {
    const { move } = await stoppedUpgrade(reason, { isUnready: (nowMs) => nowMs > 60_000 });
    assert.equal((await move({ reason: 'interrupted', to: 'new' })).kind, expected);
  });

for (const [reason, phase, expected] of [
  ['upgrade', 'Failed', 'failed'],
  ['upgrade', 'Succeeded', 'later'],
  ['rollback', 'Failed', 'later'],
] as const)
  test(`a pod that gets the phase ${phase} during its ${reason}: ${expected}`, async () => {
    const { move } = await stoppedUpgrade(reason, { end: { atMs: 60_000, phase } });
    const result = await move({ reason: 'interrupted', to: 'new' });
    assert.deepEqual([result.kind, 'hasEnded' in result], [expected, expected === 'failed']);
  });

test('a pod whose hold ends during its move returns like an upgrade', async () => {
  const { move } = await stoppedUpgrade('held', { isUnready: (nowMs) => nowMs > 20_000 });
  assert.equal((await move({ reason: 'interrupted', to: 'old' })).kind, 'failed');
});

for (const right of ['hasQuota', 'hasInjector'] as const)
  for (const [unreadyMs, expected, revision] of [
    [60_000, 'failed', undefined],
    [Number.POSITIVE_INFINITY, 'moved', 'new'],
  ] as const)
    test(`a new leader continues a move whose bridge runs, although ${right} is false: ${expected}`, async () => {
      const { pod, move, rights } = await stoppedUpgrade('upgrade', { isUnready: (nowMs) => nowMs > unreadyMs });
      rights[right] = false;
      const { kind } = await move({ reason: 'interrupted', to: 'new' });
      assert.deepEqual([kind, recordOf(pod)?.revision], [expected, revision]);
    });

test('a failed check of the way back does not continue the upgrade', async () => {
  const { move, rights } = await stoppedUpgrade();
  rights.error = new TransientError('timeout');
  await assert.rejects(move({ reason: 'interrupted', to: 'old', isRecalled: true }), /timeout/);
});

test('a pod whose bridge ends while the new injector is down gets its first proxy', async () => {
  const { pod, move, rights } = await stoppedUpgrade();
  rights.hasInjector = false;
  pod.crashBridge();
  await assert.rejects(move({ reason: 'interrupted', to: 'new' }), /failed calling webhook/);
  assert.deepEqual([recordOf(pod), pod.open], [undefined, [15000]]);
});

test('if a pod whose bridge has crashed cannot get another one, its own proxy restarts as it was', async () => {
  const { pod, move, rights } = await stoppedUpgrade();
  rights.hasQuota = false;
  pod.crashBridge();
  assert.match(JSON.stringify(await move({ reason: 'crashed', to: 'new' })), /"refused".*exceeded quota/);
  const { labels = {}, annotations = {} } = pod.metadata;
  assert.deepEqual([recordOf(pod), labels[revisionKey], annotations[moverKey]], [undefined, 'old', undefined]);
  assert.deepEqual(pod.open, [15000]);
});

test('a pod whose bridge crashes after it has got the new image returns to its first proxy if the injector is down', async () => {
  const { pod, move, rights } = moverOfPod({ kubeletLag: { ms: 20_000, isReported: true } });
  const stop = new AbortController();
  rights.onRestart = () => stop.abort(new Error('stopped'));
  await assert.rejects(move({ to: 'new', reason: 'upgrade' }, undefined, stop.signal), /stopped/);
  pod.crashBridge();
  rights.hasInjector = false;
  await assert.rejects(move({ reason: 'interrupted', to: 'new' }), /failed calling webhook/);
  assert.deepEqual([recordOf(pod), pod.open], [undefined, [15000]]);
});

test('a pod whose bridge has crashed is repaired although a read keeps failing', async () => {
  const { pod, move, rights } = await stoppedUpgrade();
  pod.crashBridge();
  rights.error = new TransientError('too large');
  await assert.rejects(move({ reason: 'crashed', to: 'new' }), /too large/);
  assert.deepEqual(pod.open, [15000]);
});

test('a repair whose proxy does not get ready is a failure', async () => {
  const { pod, move, rights } = await stoppedUpgrade('upgrade', { isOwnBroken: true });
  pod.crashBridge();
  rights.hasQuota = false;
  assert.match(JSON.stringify(await move({ reason: 'crashed', to: 'new' })), /"failed".*quota.*not get ready either/);
});

test('a pod whose bridge has crashed is repaired, even if the first requests to its proxy fail', async () => {
  let cuts = 0;
  const { pod, move } = await stoppedUpgrade('upgrade', { isCut: () => cuts-- > 0 });
  pod.crashBridge();
  cuts = 3;
  const { kind } = await move({ reason: 'crashed', to: 'new' });
  assert.deepEqual([kind, pod.open], ['moved', [15000]]);
});

for (const [image, expected] of [
  ['proxyv2:fixed', 'proxyv2:fixed'],
  ['proxyv2:missing', 'proxyv2:old'],
] as const)
  test(`a hold on the first revision, whose image is now ${image}, gives a pod ${expected}`, async () => {
    const { pod, move, rights } = await stoppedUpgrade('upgrade', { missingImage: 'proxyv2:missing' });
    await move({ reason: 'interrupted', to: 'new' });
    rights.oldImage = image;
    const { kind } = await move({ reason: 'held', from: 'new', to: 'old' });
    assert.deepEqual([kind, recordOf(pod)?.image ?? 'proxyv2:old', pod.open], ['moved', expected, [15000]]);
  });

test('a move whose image is still being pulled counts as failed, so that few pods get such a bridge', async () => {
  const { move } = await stoppedUpgrade('upgrade', { missingImage: 'proxyv2:third', pullReason: 'ContainerCreating' });
  await move({ reason: 'interrupted', to: 'old', isRecalled: true });
  assert.match(JSON.stringify(await move({ reason: 'upgrade', to: 'third' })), /"failed".*pulling images/);
});

test('a rollback that only waits for a pull has not failed, so that the other pods go back', async () => {
  const { move } = await stoppedUpgrade('upgrade', { missingImage: 'proxyv2:third', pullReason: 'ImagePullBackOff' });
  await move({ reason: 'interrupted', to: 'old', isRecalled: true });
  assert.match(JSON.stringify(await move({ reason: 'upgrade', to: 'third' })), /"failed".*report: ImagePullBackOff/);
  assert.partialDeepStrictEqual(await move({ reason: 'held', from: 'third', to: 'old' }), {
    kind: 'later',
    isSoon: true,
  });
});

test('a hold leaves a pod that `fairway move` has finished meanwhile', async () => {
  const { move } = await stoppedUpgrade();
  await move({ reason: 'interrupted', to: 'old', isRecalled: true });
  assert.deepEqual(await move({ reason: 'held', to: 'old' }), { kind: 'later', because: 'its move has ended' });
});

for (const [reason, way, isTried] of [
  ['held', 'replace', true],
  ['rollback', 'replace', true],
  ['upgrade', 'replace', false],
  ['held', 'in-place', false],
] as const)
  test(`with the second way ${way}, a failure in place ${isTried ? 'leads' : 'does not lead'} to replace: ${reason}`, async () => {
    const { move, ways } = moverOfPod({ isRejected: true });
    ways.push(way);
    const marks: boolean[] = [];
    const result = await move(
      { reason, to: 'new', kind: 'Deployment', isBackward: true },
      (each) => void marks.push(each),
    );
    assert.match(JSON.stringify(result), isTried ? /"failed".*; replace: only pods/ : /"failed"(?!.*; replace)/);
    assert.equal(marks.at(-1) === false, isTried);
  });

test('a proxy that lacks configuration does not lead to replace, and no other pod begins while it drains', async () => {
  const { move, ways } = moverOfPod({ lacksListener: true, active: 1 });
  ways.push('replace');
  const marks: boolean[] = [];
  const result = await move({ reason: 'held', to: 'new', kind: 'Deployment' }, (each) => void marks.push(each));
  assert.match(JSON.stringify(result), /"failed".*rejected its configuration(?!.*; replace)/);
  assert.deepEqual([marks.length > 1, marks.includes(true)], [true, false]);
});

test('a move of a huge pod waits while another one runs, and counts as no refusal', async () => {
  const { pod, move } = moverOfPod({});
  Object.assign(pod.metadata, { finalizers: ['x'.repeat(3 * 2 ** 20)] });
  const [first, second] = await Promise.all([1, 2].map(() => move({ to: 'new', reason: 'upgrade' })));
  assert.equal(first?.kind, 'moved');
  assert.match(JSON.stringify(second), /"later".*its objects are large/);
});
