import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { nextStep } from './next-step.ts';
import { usualPolicy } from './policy.ts';
import { stepKey } from './step.ts';
import { type Pod, podWithOldProxy, simulateHandover, startMs } from './testing/simulate-handover.ts';
import { trialMarks } from './trial.ts';

const complete = [
  'start-bridge',
  'close istio-proxy',
  'drain istio-proxy',
  'restart',
  'close fairway-proxy-1',
  'drain fairway-proxy-1',
  'end fairway-proxy-1',
  'done',
];

test('a handover replaces the old proxy by the bridge, and the bridge by the new proxy', () => {
  const { steps, endMs } = simulateHandover(podWithOldProxy(), usualPolicy);
  assert.deepEqual(steps, complete);
  assert.ok(endMs <= 22_000);
});

test('a bridge that was slow stays open until it can have accepted its waiting connections', () => {
  const slow = (pod: Pod): void => {
    pod.bridges = pod.bridges.map((each) => ({ ...each, wasSlow: true }));
    if (pod.bridges.some(({ isOpen }) => !isOpen)) assert.ok(pod.own.readyMs >= 15_000);
  };
  assert.deepEqual(simulateHandover(podWithOldProxy(), usualPolicy, {}, slow).steps, complete);
});

test('a bridge with a defect ends, also if the old proxy is not ready', () => {
  const own = { ...podWithOldProxy().own, isReady: false };
  const bridge = {
    ...own,
    name: 'fairway-proxy-1',
    isNew: true,
    isServing: true,
    hasRejected: true,
    defect: 'no HBONE',
  };
  const stepAfter = (...steps: readonly string[]) => {
    const began = new Map(['call', 'start-bridge', ...steps].map((step) => [step, 0]));
    return stepKey(nextStep({ own, bridges: [bridge] }, { policy: usualPolicy, began, nowMs: 0 }));
  };
  assert.equal(stepAfter(), 'close fairway-proxy-1');
  assert.equal(stepAfter('end fairway-proxy-1'), 'recover');
});

test('a pod that already has the new proxy needs no step', () => {
  const pod = podWithOldProxy();
  pod.own = { ...pod.own, isNew: true };
  assert.deepEqual(simulateHandover(pod, usualPolicy).steps, ['done']);
});

test('a new proxy that does not get ready, or that ends, leaves the old one in service', () => {
  for (const faults of [{ neverReady: true }, { bridgeDiesAtMs: startMs + 9000 }]) {
    const pod = podWithOldProxy();
    const { last, steps } = simulateHandover(pod, usualPolicy, faults);
    assert.equal(last.kind, 'failed');
    assert.deepEqual(steps, ['start-bridge', 'failed']);
    assert.deepEqual([pod.own.isOpen, pod.own.isNew], [true, false]);
  }
});

test('if the bridge ends after the old proxy has closed, the old proxy restarts at once', () => {
  const pod = podWithOldProxy();
  const { steps, last } = simulateHandover(pod, usualPolicy, { active: 1, bridgeDiesAtMs: 100_000 });
  assert.deepEqual(steps.slice(-2), ['recover', 'failed']);
  assert.deepEqual([last.kind, pod.own.isOpen, pod.own.isReady, pod.own.isNew], ['failed', true, true, false]);
});

test('if the pod’s own proxy does not start with the new image, it gets the old one again, and then the bridge ends', () => {
  const pod = podWithOldProxy();
  const { steps, last } = simulateHandover(pod, usualPolicy, { ownNeverReady: true });
  const end = ['restart', 'recover', 'close fairway-proxy-1', 'drain fairway-proxy-1', 'end fairway-proxy-1', 'failed'];
  assert.deepEqual(steps.slice(-end.length), end);
  assert.match('because' in last ? last.because : '', /with the new image/);
  assert.deepEqual([pod.own.isOpen, pod.own.isReady, pod.own.isNew, pod.bridges], [true, true, false, []]);
});

test('a bridge whose image is pulled only at the second attempt serves the pod', () => {
  const { steps } = simulateHandover(podWithOldProxy(), usualPolicy, { problemUntilMs: 20_000 });
  assert.deepEqual(steps, complete);
});

test('a proxy that would use its whole grace period to stop is ended after some seconds', () => {
  const { steps, endMs } = simulateHandover(podWithOldProxy(), usualPolicy, { stopMs: 120_000 });
  assert.deepEqual(steps, complete.toSpliced(4, 0, 'end istio-proxy'));
  assert.ok(endMs <= 34_000);
});

test('the bridge stays open until the restarted proxy has run for some seconds', () => {
  const pod = podWithOldProxy();
  const openMs: number[] = [];
  simulateHandover(pod, usualPolicy, {}, ({ own, bridges, nowMs }) => {
    if (own.isNew && own.isReady && bridges.some(({ isOpen }) => isOpen)) openMs.push(nowMs);
  });
  assert.ok((openMs.at(-1) ?? 0) - (openMs[0] ?? 0) >= usualPolicy.settleMs - 500);
});

test('a bridge that never uses the new control plane is not started again', () => {
  const pod = podWithOldProxy();
  const { steps } = simulateHandover(pod, usualPolicy, {}, ({ bridges }) => {
    pod.bridges = bridges.map((each) => ({ ...each, isNew: false }));
  });
  assert.deepEqual(
    steps.filter((step) => step === 'start-bridge'),
    ['start-bridge'],
  );
  assert.equal(steps.at(-1), 'failed');
});

test('connections that do not end keep the old proxy until the limit', () => {
  const { endMs, last } = simulateHandover(podWithOldProxy(), usualPolicy, { active: 3 });
  assert.equal(last.kind, 'done');
  assert.ok(endMs > usualPolicy.connectionsMs);
});

const serves = (pod: Pod): boolean => [pod.own, ...pod.bridges].some(({ isReady, isOpen }) => isReady && isOpen);

test('whenever the bridge ends, the pod has a proxy that accepts connections at the end', async () => {
  await fc.assert(
    fc.property(fc.integer({ min: 0, max: 60_000 }), fc.integer({ min: 0, max: 1 }), (bridgeDiesAtMs, active) => {
      const pod = podWithOldProxy();
      const { steps } = simulateHandover(pod, usualPolicy, { bridgeDiesAtMs, active });
      assert.ok(serves(pod));
      assert.ok(!steps.includes('drain istio-proxy') || steps.includes('restart') || steps.includes('recover'));
    }),
  );
});

test('a proxy accepts connections at every moment, and a later call finishes what a killed one has begun', async () => {
  await fc.assert(
    fc.property(fc.array(fc.integer({ min: 0, max: 40_000 }), { maxLength: 4 }), (ends) => {
      const pod = podWithOldProxy();
      const check = (now: Pod): void => assert.ok(serves(now), JSON.stringify(now));
      for (const callEndsAtMs of ends) simulateHandover(pod, usualPolicy, { callEndsAtMs }, check);
      const { last } = simulateHandover(pod, usualPolicy, {}, check);
      assert.equal(last.kind, 'done');
      assert.deepEqual([pod.own.isNew, pod.bridges], [true, []]);
    }),
  );
});

test('a proxy that serves before the kubelet reports it as ready is closed before it restarts', () => {
  const serving = { name: 'bridge', isNew: true, isReady: true, readyMs: 60_000, isOpen: true, active: 0, quietMs: 0 };
  const facts = { own: { ...serving, name: 'own', isNew: false, isReady: false, isServing: true }, bridges: [serving] };
  assert.deepEqual(nextStep(facts, { began: new Map(), policy: usualPolicy, nowMs: 0 }), {
    kind: 'close',
    proxy: 'own',
  });
});

for (const step of ['restart', 'recover'])
  test(`the closed proxy is asked again to end if it still runs long after the step ${step}`, () => {
    const facts = { isNew: false, isReady: true, readyMs: 0, isOpen: false, active: 0, quietMs: 0 };
    const pod = { own: { ...facts, name: 'istio-proxy' }, bridges: [] };
    const began = new Map(['start-bridge', step].map((each) => [each, 0]));
    const kindAt = (nowMs: number) => nextStep(pod, { began, policy: usualPolicy, nowMs }).kind;
    assert.deepEqual([kindAt(usualPolicy.endMs - 1), kindAt(usualPolicy.endMs)], ['wait', 'end']);
  });

for (const [active, nowMs, expected] of [
  [0, 10_000, 'end'],
  [1, 10_000, 'wait'],
  [1, 30_000, 'end'],
] as const)
  test(`${nowMs} ms after its restart began, an old proxy in a hook with ${active} requests: ${expected}`, () => {
    const own = { ...podWithOldProxy().own, isOpen: false, active };
    const bridges = [{ ...own, name: 'fairway-proxy-1', isNew: true, isOpen: true }];
    const began = new Map([['restart', 0]]);
    assert.equal(nextStep({ own, bridges }, { began, policy: usualPolicy, nowMs }).kind, expected);
  });

for (const [problem, hasServed, expected] of [
  ['ErrImagePull: too many requests', true, 'recover'],
  ['ErrImagePull: an earlier image', false, 'wait'],
  ['CrashLoopBackOff', true, 'wait'],
] as const)
  test(`a second after its restart began, a proxy with ${problem}: ${expected}`, () => {
    const old = podWithOldProxy().own;
    const facts = {
      own: { ...old, isNew: true, isReady: false, problem },
      bridges: [{ ...old, name: 'b', isNew: true }],
    };
    const began = new Map(['restart', ...(hasServed ? ['close istio-proxy'] : [])].map((step) => [step, 0]));
    assert.equal(nextStep(facts, { began, policy: usualPolicy, nowMs: 1000 }).kind, expected);
  });

test('a proxy that does not list its connections is waited for, and no number is made up', () => {
  const pod = podWithOldProxy();
  const bridge = { ...pod.own, name: 'fairway-proxy-1', isNew: true };
  const own = { ...pod.own, isOpen: false, active: 1, isUnread: true };
  const began = new Map(['close istio-proxy', 'drain istio-proxy'].map((key) => [key, 0]));
  const step = nextStep({ own, bridges: [bridge] }, { began, policy: usualPolicy, nowMs: 20_000 });
  assert.deepEqual(step, { kind: 'wait', until: 'the closed proxy has reported its connections', isLong: true });
});

test('the bridge stays open if the new image gets ready just after the move has given it up', () => {
  const old = podWithOldProxy().own;
  const bridges = [{ ...old, name: 'b', isNew: true }];
  const clock = { began: new Map(['restart', 'recover'].map((step) => [step, 0])), policy: usualPolicy, nowMs: 1000 };
  const stepWith = (mayBeOutdated: boolean) => nextStep({ own: { ...old, mayBeOutdated }, bridges }, clock).kind;
  assert.deepEqual([stepWith(true), stepWith(false)], ['wait', 'close']);
});

test('a move back closes the bad bridge at once, although the old proxy still has a connection', () => {
  const pod = podWithOldProxy();
  simulateHandover(pod, usualPolicy, { active: 1, callEndsAtMs: 60_000 });
  pod.bridges = pod.bridges.map((each) => ({ ...each, isNew: false }));
  const { last } = simulateHandover(pod, usualPolicy, { active: 1, callEndsAtMs: 20_000 });
  assert.deepEqual(last, { kind: 'wait', until: 'the last connections have ended (1)', isLong: true });
  assert.deepEqual(
    pod.bridges.map(({ name }) => name),
    ['fairway-proxy-2'],
  );
});

test('the new bridge stays open while the own proxy starts, also if an earlier bridge is closing', () => {
  const old = podWithOldProxy().own;
  const bridges = [
    { ...old, name: 'a', isOpen: false, active: 1 },
    { ...old, name: 'b', isNew: true },
  ];
  const clock = { began: new Map(['close a', 'drain a'].map((step) => [step, 0])), policy: usualPolicy, nowMs: 1000 };
  assert.equal(nextStep({ own: { ...old, isNew: true, isReady: false }, bridges }, clock).kind, 'wait');
});

for (const [began, readyMs, expected] of [
  [[], 9000, 'recover'],
  [['recover'], 9000, 'wait'],
  [['recover'], 1000, 'recover-again'],
  [['recover', 'recover-again'], 1000, 'wait'],
] as const)
  test(`after a failure and [${began}], an old proxy with the new control plane since ${readyMs} ms: ${expected}`, () => {
    const facts = { own: { ...podWithOldProxy().own, isMixed: true, readyMs }, bridges: [], failure: 'it ended' };
    const clock = { began: new Map(began.map((step) => [step, 0])), policy: usualPolicy, nowMs: 5000 };
    assert.equal(stepKey(nextStep(facts, clock)), expected);
  });

test('a second recovery has its own time, and the move stops if the proxy keeps the new control plane', () => {
  const facts = { own: { ...podWithOldProxy().own, isMixed: true }, bridges: [], failure: 'it ended' };
  const began = new Map(Object.entries({ recover: 0, 'recover-again': 58_000 }));
  const kindAt = (nowMs: number) => nextStep(facts, { began, policy: usualPolicy, nowMs }).kind;
  assert.deepEqual([kindAt(61_000), kindAt(120_000)], ['wait', 'stopped']);
});

for (const [readiness, lateMs, nowMs, expected] of [
  ['lost', undefined, 100_000, 'wait'],
  ['lost', undefined, 122_000, 'recover-late'],
  [undefined, undefined, 122_000, 'stopped'],
  ['lost', 122_000, 150_000, 'wait'],
  ['lost', 122_000, 182_000, 'stopped'],
] as const)
  test(`a proxy that keeps the new control plane, with readiness ${readiness} and a third recovery at ${lateMs}: ${expected} at ${nowMs} ms`, () => {
    const facts = { own: { ...podWithOldProxy().own, isMixed: true }, bridges: [], failure: 'it ended', readiness };
    const began = new Map(
      Object.entries({ recover: 0, 'recover-again': 2000, ...(lateMs && { 'recover-late': lateMs }) }),
    );
    assert.equal(nextStep(facts, { began, policy: usualPolicy, nowMs }).kind, expected);
  });

test('an earlier bridge stays open until the new one has proved that it works', () => {
  const old = podWithOldProxy().own;
  const kindWith = (readyMs: number) => {
    const bridges = [
      { ...old, name: 'a' },
      { ...old, name: 'b', isNew: true, readyMs },
    ];
    const began = new Map([['drain istio-proxy', 0]]);
    return nextStep({ own: { ...old, isOpen: false }, bridges }, { began, policy: usualPolicy, nowMs: 1000 }).kind;
  };
  assert.deepEqual([kindWith(0), kindWith(10_000)], ['wait', 'close']);
});

test('a pod keeps its record if its own proxy has recovered and its bridge can still start', () => {
  const { own } = podWithOldProxy();
  const bridges = [{ ...own, name: 'fairway-proxy-1', isNew: true, isReady: false, isWaiting: true }];
  const step = nextStep({ own, bridges }, { began: new Map([['recover', 0]]), policy: usualPolicy, nowMs: 5000 });
  assert.partialDeepStrictEqual(step, { kind: 'stopped', isWaiting: true });
});

test('after a restart of the old proxy, a move with a failed pull fails at once', () => {
  const { own } = podWithOldProxy();
  const bridge = { ...own, name: 'fairway-proxy-1', isNew: true, isReady: false, isWaiting: true };
  const facts = { own, bridges: [{ ...bridge, problem: 'ErrImagePull' }], failedPullMs: 60_000 };
  const step = nextStep(facts, { began: new Map([['recover', 0]]), policy: usualPolicy, nowMs: 5000 });
  assert.deepEqual(step, { kind: 'failed', because: 'ErrImagePull' });
});

test('a bridge has more time to start if an earlier call has ordered a restart, whose hook blocks the kubelet', () => {
  const { own } = podWithOldProxy();
  const facts = { own, bridges: [{ ...own, name: 'fairway-proxy-2', isNew: true, isReady: false, isWaiting: true }] };
  const kindAfter = (...marks: readonly string[]): string => {
    const began = new Map(['start-bridge', ...marks].map((mark) => [mark, 0]));
    return nextStep(facts, { began, policy: { ...usualPolicy, graceMs: 150_000 }, nowMs: 370_000 }).kind;
  };
  assert.deepEqual([kindAfter(), kindAfter('earlier-restart')], ['forbid-start', 'wait']);
});

for (const [what, changes, nowMs, expected] of [
  ['starts', { isNew: true, isReady: false }, 5000, 'wait'],
  ["runs before the pod's status shows it", { isPending: true }, 5000, 'wait'],
  ['has no image', { isPending: true, isReady: false, problem: 'ErrImagePull' }, 5000, 'restart'],
  ['does not get ready', { isNew: true, isReady: false }, 61_000, 'restart'],
] as const)
  test(`if the proxy that an earlier call has restarted ${what}, the next step is ${expected}`, () => {
    const { own } = podWithOldProxy();
    const bridges = [{ ...own, name: 'fairway-proxy-1', isNew: true, readyMs: 60_000 }];
    const clock = { began: new Map([['call', 0]]), policy: usualPolicy, nowMs };
    assert.equal(nextStep({ own: { ...own, ...changes }, bridges }, clock).kind, expected);
  });

test('the trial begins again when the bridge of an earlier move ends', () => {
  const facts = { own: { ...podWithOldProxy().own, isOpen: false }, bridges: [] };
  const clock = { policy: usualPolicy, began: new Map([['call', 0]]), nowMs: 20_000 };
  assert.deepEqual(trialMarks(facts, { kind: 'end', proxy: 'fairway-proxy-1' }, clock), ['trial']);
});
