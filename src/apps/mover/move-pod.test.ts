import assert from 'node:assert/strict';
import { test } from 'node:test';
import { hasUnfinishedCall, type Pod, recordOf, type Step, stepKey } from '../../core/sidecar/handover/index.ts';
import { drainedAnnotations, injectedPod } from '../../core/sidecar/handover/testing/pod.ts';
import { TransientError } from '../../core/std/errors.ts';
import type { Cluster } from '../../ports/cluster.ts';
import type { PodHttp } from '../../ports/pod-http.ts';
import { Handover } from './handover.ts';
import type { MoveContext } from './move-context.ts';
import { movePod } from './move-pod.ts';
import { resultOf } from './pods/result.ts';
import { ProvenProxies } from './proven-proxies.ts';
import type { Faults } from './testing/faults.ts';
import { SimulatedPod } from './testing/simulated-pod.ts';

const ownAdminPort = 15000;
const bridgeAdminPort = 15200;

async function move(faults: Faults) {
  const pod = new SimulatedPod(faults);
  const { kind } = await movePod(pod.context(), pod.move, () => {});
  return { kind, open: pod.open, bridges: pod.bridges };
}

test('a pod moves with one bridge', async () => {
  assert.deepEqual(await move({}), { kind: 'done', open: [ownAdminPort], bridges: 1 });
});

for (const [phase, expected] of [
  ['Succeeded', 'gone'],
  ['Failed', 'stopped'],
] as const)
  test(`the move of a pod that gets the phase ${phase} ends at once: ${expected}`, async () => {
    assert.equal((await move({ end: { atMs: 5000, phase }, bridgeDiesAtMs: 5000 })).kind, expected);
  });

test('a pod that fails while it waits for its turn is not blamed on the move', async () => {
  const pod = new SimulatedPod({ end: { atMs: 2000, phase: 'Failed' } });
  const context = pod.context();
  context.starts.begin = () => 'another bridge has started';
  assert.deepEqual(await movePod(context, pod.move, () => {}), { kind: 'gone' });
});

/** Shows the pod as that of a Job whose application has failed, and whose classic proxy still runs. */
function withFailedApplication(pod: SimulatedPod, annotations: object = {}): MoveContext {
  const context = pod.context();
  const send: Cluster['send'] = async (request) => {
    const answer = await context.cluster.send(request);
    const { metadata, spec, status } = answer.body as Partial<Pod>;
    if (spec === undefined) return answer;
    const app = { name: 'app', state: { terminated: { exitCode: 1 } } };
    const body = {
      metadata: { ...metadata, annotations: { ...metadata?.annotations, ...annotations } },
      spec: { ...spec, restartPolicy: 'Never' },
      status: { ...status, containerStatuses: [app, ...(status?.initContainerStatuses ?? [])] },
    };
    return { ...answer, body };
  };
  return { ...context, cluster: { ...context.cluster, send } };
}

test('a move ends the proxy of a Job that has exited, also if an earlier call has restarted that proxy', async () => {
  const pod = new SimulatedPod();
  const context = withFailedApplication(pod, drainedAnnotations(1));
  const paths: string[] = [];
  const podHttp: PodHttp = (request) => {
    paths.push(request.path);
    return context.podHttp(request);
  };
  await new Handover({ ...context, podHttp }, pod.move).advance(() => {});
  assert.equal(paths[0], '/quitquitquit');
});

test('a move is not blamed for an application that had already failed', async () => {
  const pod = new SimulatedPod({ end: { atMs: 5000, phase: 'Failed' } });
  assert.deepEqual(await movePod(withFailedApplication(pod), pod.move, () => {}), { kind: 'gone' });
});

test('a move is not blamed for a moved pod that fails while it waits for its rollback', async () => {
  const pod = new SimulatedPod({ end: { atMs: 3_602_000, phase: 'Failed' } });
  await movePod(pod.context(), pod.move, () => {});
  const context = pod.context();
  await context.sleep(3_600_000 - context.nowMs());
  context.starts.begin = () => 'another bridge has started';
  const destination = { revision: 'old', image: 'proxyv2:old', address: 'istiod-old:15012' };
  const back = { ...pod.move, destination, injected: injectedPod('old') };
  assert.deepEqual(await movePod(context, back, () => {}), { kind: 'gone' });
});

test('an old proxy that crashes in the trial is closed again before its restart', async () => {
  const [pod, steps] = [new SimulatedPod({ hasProbe: true, ownCrashesAtMs: 25_000 }), [] as string[]];
  await movePod(pod.context(), pod.move, (step) => steps.push(stepKey(step)));
  const closing = ['close istio-proxy', 'drain istio-proxy'];
  assert.deepEqual(steps.filter((key) => key !== 'wait').slice(1, 6), [...closing, ...closing, 'restart']);
});

test('the bridge stays if the restarted proxy is draining, and the next call restarts that one again', async () => {
  const pod = new SimulatedPod({ isDrainLate: true });
  const because = 'a second proxy serves the pod, because after the restart its own proxy is draining';
  assert.deepEqual(await movePod(pod.context(), pod.move, () => {}), { kind: 'stopped', because });
  assert.deepEqual(pod.open, [bridgeAdminPort]);
  const { kind } = await movePod(pod.context(), pod.move, () => {});
  assert.deepEqual([kind, pod.open, pod.starts], ['done', [ownAdminPort], 3]);
});

const isNew = (image: string | undefined): boolean => image === 'proxyv2:new';
const applications: readonly (readonly [what: string, faults: Faults, expected: string])[] = [
  ['gets ready slowly', { isUnready: (nowMs, image) => isNew(image) && nowMs < 60_000 }, 'done new'],
  ['is not ready with the restarted proxy', { isUnready: (_, image) => isNew(image) }, 'stopped new'],
  ['is not ready as soon as the bridge runs', { isUnready: (nowMs) => nowMs > 2000 }, 'failed undefined'],
  [
    'is not ready while the bridge serves alone',
    { active: 1, isUnready: (nowMs) => nowMs > 20_000 },
    'failed undefined',
  ],
  [
    'gets unready three times',
    { hasProbe: true, isUnready: (nowMs) => [4, 8, 12].includes(Math.floor(nowMs / 5000)) },
    'failed undefined',
  ],
  ['needs 30 s to fail its probe', { hasProbe: true, isUnready: (nowMs) => nowMs > 41_000 }, 'failed undefined'],
];
for (const [what, faults, expected] of applications)
  test(`the move of a pod whose application ${what}: ${expected}`, async () => {
    const pod = new SimulatedPod(faults);
    const context = pod.context();
    const outcome = await movePod(context, pod.move, () => {});
    assert.deepEqual([`${outcome.kind} ${recordOf(pod)?.revision}`, pod.open], [expected, [ownAdminPort]]);
    if (outcome.kind === 'failed') assert.equal(outcome.because, 'the pod was not ready with the new proxy');
    assert.ok(context.nowMs() >= 60_000);
  });

test('an application that fails after the restart has cut its connections stops the move', async () => {
  const pod = new SimulatedPod({ hasProbe: true, active: 1, isUnready: (nowMs) => nowMs > 75_000 });
  const context = pod.context();
  const policy = { ...context.policy, connectionsMs: 5000 };
  assert.equal((await movePod({ ...context, policy }, pod.move, () => {})).kind, 'stopped');
});

for (const [what, faults, connectionsMs, [least, most]] of [
  ['is not ready for a while', { isUnready: (nowMs) => nowMs > 20_000 && nowMs < 70_000 }, 600_000, [102, 120]],
  ['gets unready twice', { isUnready: (nowMs) => [4, 8].includes(Math.floor(nowMs / 5000)) }, 0, [77, 95]],
  ['uses a pool of idle connections for 80 s', { pooledUntilMs: 80_000 }, 600_000, [113, 130]],
  ['uses such a pool until it is cut', { pooledUntilMs: 900_000 }, 60_000, [103, 125]],
  ['has no connections to cut', {}, 10_000, [44, 60]],
] as const satisfies readonly (readonly [string, Faults, number, readonly number[]])[])
  test(`the move of a pod that ${what} takes ${least} to ${most} s with its trial`, async () => {
    const pod = new SimulatedPod({ ...faults, hasProbe: true });
    const context = pod.context();
    const { kind } = await movePod({ ...context, policy: { ...context.policy, connectionsMs } }, pod.move, () => {});
    assert.ok(
      kind === 'done' && context.nowMs() > least * 1000 && context.nowMs() < most * 1000,
      `${kind} ${context.nowMs()}`,
    );
  });

const deletions: readonly (readonly [when: string, faults: Faults, atMs: number, expected: string, isRescue?: true])[] =
  [
    ['ready in its trial', { active: 1 }, 40_000, 'later'],
    ['unready in its trial', { isUnready: (nowMs) => nowMs > 20_000 }, 40_000, 'failed'],
    ['unready in a rescue', { active: 1, isUnready: (nowMs) => nowMs > 20_000 }, 40_000, 'later', true],
    [
      'ready again after a failed trial',
      { active: 1, isUnready: (nowMs) => nowMs > 20_000 && nowMs < 100_000 },
      150_000,
      'failed',
    ],
    ['unready after its restart', { isUnready: (_, image) => isNew(image) }, 80_000, 'failed'],
  ];
for (const [when, faults, atMs, expected, isRescue = false] of deletions)
  test(`the result of a pod that is deleted ${when}: ${expected}`, async () => {
    const pod = new SimulatedPod({ ...faults, hasProbe: true });
    const context = pod.context();
    const send: Cluster['send'] = async (request) =>
      context.nowMs() < atMs ? await context.cluster.send(request) : { status: 404, body: {} };
    const outcome = await movePod(
      { ...context, cluster: { ...context.cluster, send } },
      { ...pod.move, isRescue },
      () => {},
    );
    assert.deepEqual([resultOf(outcome, undefined, { isRescue }).kind, context.nowMs() >= atMs], [expected, true]);
  });

for (const [continuesUpgrade, bridges] of [
  [true, 1],
  [false, 2],
] as const)
  test(`${continuesUpgrade ? 'the next leader does not repeat' : 'the command repeats'} a failed move whose bridge still drains`, async () => {
    const pod = new SimulatedPod({
      hasProbe: true,
      active: 1,
      isUnready: (nowMs) => nowMs > 20_000 && nowMs < 100_000,
    });
    const context = pod.context();
    await assert.rejects(movePod(context, pod.move, () => assert.ok(context.nowMs() < 150_000)));
    const { kind } = await movePod(pod.context(), { ...pod.move, continuesUpgrade }, () => {});
    assert.deepEqual([kind, pod.bridges, pod.open], [continuesUpgrade ? 'failed' : 'done', bridges, [ownAdminPort]]);
  });

test('a trial still counts after the bridge has waited for long connections', async () => {
  const pod = new SimulatedPod({ hasProbe: true, active: 1 });
  const context = pod.context();
  await movePod(context, pod.move, () => {});
  const next = { metadata: pod.metadata, spec: { containers: [{ name: 'app', readinessProbe: {} }] } };
  assert.equal(context.proven.needsTrial(next, pod.move, context.nowMs()), false);
});

test('a proxy that needs seconds to list its connections does not prolong the trial', async () => {
  const pod = new SimulatedPod({ hasProbe: true });
  const context = pod.context();
  const podHttp: PodHttp = async (request) => {
    if (request.path.startsWith('/clusters')) await context.sleep(1500);
    return await context.podHttp(request);
  };
  assert.equal((await movePod({ ...context, podHttp }, pod.move, () => {})).kind, 'done');
  assert.ok(context.nowMs() < 180_000, `${context.nowMs()} ms`);
});

test('a call that continues a move repeats its trial', async () => {
  const pod = new SimulatedPod({ hasProbe: true, isUnready: (nowMs) => nowMs > 41_000 });
  await assert.rejects(movePod(pod.context(), pod.move, ({ kind }) => assert.notEqual(kind, 'drain')));
  assert.equal((await movePod(pod.context(), pod.move, () => {})).kind, 'failed');
});

interface Replica extends Faults {
  readonly isBack?: boolean;
  readonly beginMs?: number;
}

const replicas: readonly (readonly [what: string, moves: readonly Replica[], hasTrial: boolean])[] = [
  ['as the first one', [{}], true],
  ['after another one', [{}, {}], false],
  ['back', [{ isBack: true }], false],
  ['after a rollback', [{}, { isBack: true }, {}], true],
  ['after a failure', [{}, { isRejected: true }, {}], true],
  ['an hour after another one', [{}, { beginMs: 3_600_000 }], true],
];
for (const [what, moves, expected] of replicas)
  test(`a replica that moves ${what} has ${expected ? 'a' : 'no'} trial`, async () => {
    const proven = new ProvenProxies();
    const waits = new Set<string>();
    for (const { isBack = false, beginMs = 0, ...faults } of moves) {
      const pod = new SimulatedPod({ ...faults, hasProbe: true });
      const context = { ...pod.context(), proven };
      const destination = { ...pod.move.destination, ...(isBack && { image: 'proxyv2:older' }) };
      await context.sleep(beginMs);
      waits.clear();
      await movePod(context, { ...pod.move, destination, isRescue: isBack }, (step) => {
        if (step.kind === 'wait') waits.add(step.until);
      });
    }
    assert.equal(waits.has('the application has stayed ready for 33 s'), expected);
  });

for (const [when, fromMs, longestMs] of [
  ['from the start', 0, 30_000],
  ['a moment after the start', 2000, 120_000],
] as const)
  test(`the way back finishes for a pod that is not ready ${when}`, async () => {
    const pod = new SimulatedPod({ isUnready: (nowMs) => nowMs >= fromMs });
    const context = pod.context();
    assert.equal((await movePod(context, { ...pod.move, isRescue: true }, () => {})).kind, 'done');
    assert.ok(context.nowMs() < longestMs);
  });

test('a second call does not report success for a pod that its new proxy has made unready', async () => {
  const pod = new SimulatedPod({ isUnready: (_, image) => isNew(image) });
  for (const call of [1, 2])
    assert.equal((await movePod(pod.context(), pod.move, () => {})).kind, 'stopped', `call ${call}`);
});

test('a bridge that rejects its configuration closes its ports at once', async () => {
  const pod = new SimulatedPod({ isRejected: true });
  const context = pod.context();
  const outcome = await movePod(context, pod.move, () => assert.ok(context.nowMs() < 2000 || pod.open.length === 1));
  assert.match(JSON.stringify(outcome), /failed.*rejected its configuration.*fairway-proxy-1/);
  assert.deepEqual([pod.open, recordOf(pod)], [[ownAdminPort], undefined]);
});

for (const [what, ports, expected] of [
  ['only the bridge', [bridgeAdminPort], 'failed'],
  ['both proxies', [ownAdminPort, bridgeAdminPort], 'done'],
  ['neither proxy', [], 'done'],
] as const satisfies readonly (readonly [string, readonly number[], string])[])
  test(`a move in which ${what} cannot download a Wasm module: ${expected}`, async () => {
    const pod = new SimulatedPod();
    const context = pod.context();
    const podHttp: PodHttp = async (request) => {
      if (request.path.includes('v8')) return { status: 200, body: 'wasm.envoy.wasm.runtime.v8.active: 3\n' };
      const isLacking = request.path.includes('ecds') && ports.some((port) => port === request.port);
      return isLacking
        ? { status: 200, body: '{\n"envoy.extensions.filters.http.rbac.v3.RBAC"}' }
        : await context.podHttp(request);
    };
    const outcome = await movePod({ ...context, podHttp }, pod.move, () => {});
    assert.deepEqual([outcome.kind, pod.open], [expected, [ownAdminPort]]);
    if (outcome.kind === 'failed') assert.match(outcome.because, /Wasm module/);
  });

test('the bridge stays if the restarted proxy cannot download a Wasm module, and the next call finishes', async () => {
  const pod = new SimulatedPod();
  const context = pod.context();
  let hasRestarted = false;
  const podHttp: PodHttp = async (request) => {
    if (request.path.includes('v8')) return { status: 200, body: 'wasm.envoy.wasm.runtime.v8.active: 3\n' };
    const isLacking = request.path.includes('ecds') && request.port === ownAdminPort && hasRestarted;
    return isLacking ? { status: 200, body: '{\n.rbac.v3.RBAC"' } : await context.podHttp(request);
  };
  const outcome = await movePod({ ...context, podHttp }, pod.move, ({ kind }) => {
    hasRestarted ||= kind === 'restart';
  });
  assert.match(JSON.stringify(outcome), /stopped.*Wasm module/);
  assert.deepEqual(pod.open, [bridgeAdminPort]);
  assert.deepEqual([(await movePod(pod.context(), pod.move, () => {})).kind, pod.open], ['done', [ownAdminPort]]);
});

test('the way back keeps an earlier bridge that has a Wasm module which no new proxy gets', async () => {
  const pod = new SimulatedPod();
  const context = pod.context();
  await assert.rejects(movePod(context, pod.move, ({ kind }) => assert.notEqual(kind, 'restart')));
  const podHttp: PodHttp = async (request) => {
    if (request.path.includes('v8')) return { status: 200, body: 'wasm.envoy.wasm.runtime.v8.active: 3\n' };
    const isLacking = request.path.includes('ecds') && request.port !== bridgeAdminPort;
    return isLacking ? { status: 200, body: '{\n.rbac.v3.RBAC"' } : await context.podHttp(request);
  };
  const destination = { revision: 'old', image: 'proxyv2:old', address: 'istiod-old:15012' };
  const back = { ...pod.move, destination, injected: injectedPod('old'), isRescue: true };
  assert.match(
    JSON.stringify(await movePod({ ...context, podHttp }, back, () => {})),
    /stopped.*last move.*Wasm module/,
  );
  assert.deepEqual([pod.open, recordOf(pod)?.revision, hasUnfinishedCall(pod)], [[bridgeAdminPort], 'new', true]);
  assert.deepEqual([(await movePod(pod.context(), pod.move, () => {})).kind, pod.open], ['done', [ownAdminPort]]);
});

test('the way back keeps the original proxy that still serves, also if that has once rejected a listener', async () => {
  const pod = new SimulatedPod();
  const isProving = (step: Step): boolean => step.kind === 'wait' && step.until.includes('has run for');
  await assert.rejects(movePod(pod.context(), pod.move, (step) => assert.ok(!isProving(step))));
  const context = pod.context();
  const podHttp: PodHttp = async (request) =>
    request.port === ownAdminPort && request.path.endsWith('lds.update_rejected')
      ? { status: 200, body: 'listener_manager.lds.update_rejected: 1\n' }
      : await context.podHttp(request);
  const destination = { revision: 'old', image: 'proxyv2:old', address: 'istiod-old:15012' };
  const { kind } = await movePod({ ...context, podHttp }, { ...pod.move, destination, isRescue: true }, () => {});
  assert.deepEqual([kind, pod.open], ['done', [ownAdminPort]]);
});

test('a bridge that gets ready after it has rejected a cluster does not replace the old proxy', async () => {
  const pod = new SimulatedPod();
  const context = pod.context();
  const podHttp: PodHttp = async (request) => {
    const { status, body } = await context.podHttp(request);
    const isAffected = request.port === bridgeAdminPort && request.path.includes('rejected') && body !== '';
    return { status, body: isAffected ? `${body}cluster_manager.cds.update_rejected: 1\n` : body };
  };
  assert.match(JSON.stringify(await movePod({ ...context, podHttp }, pod.move, () => {})), /failed.*rejected/);
});

test('the wait for a replica that is not ready is long, so that a hold can move that one meanwhile', async () => {
  const pod = new SimulatedPod({
    others: [{ metadata: { name: 'web-2', labels: { app: 'web' } }, spec: { containers: [] } }],
  });
  const steps: Step[] = [];
  await movePod(pod.context(), pod.move, (step) => steps.push(step));
  assert.ok(steps.some((step) => step.kind === 'wait' && step.until.startsWith('web-2') && step.isLong));
});

for (const [what, isRescue, expected] of [
  ['stops an upgrade', false, 'stopped'],
  ['leaves the bridge in a hold, so that the mover tries again', true, 'stays'],
] as const)
  test(`a replica that never starts ${what}`, async () => {
    const pod = new SimulatedPod({});
    const context = pod.context();
    context.gate.enter = () => Promise.resolve({ kind: 'blocked', because: 'web-2 is still starting' });
    assert.equal((await movePod(context, { ...pod.move, isRescue }, () => {})).kind, expected);
  });

test('a pod whose own proxy does not start again keeps the record of its unfinished move', async () => {
  const pod = new SimulatedPod({ isOwnBroken: true });
  const { kind } = await movePod(pod.context(), pod.move, () => {});
  assert.deepEqual([kind, hasUnfinishedCall(pod)], ['stopped', true]);
});

test('a bridge that ends while the pod’s own proxy is closed leaves a proxy that accepts connections', async () => {
  const result = await move({ active: 1, bridgeDiesAtMs: 100_000 });
  assert.deepEqual(result, { kind: 'failed', open: [ownAdminPort], bridges: 1 });
});

test('a bridge whose admin port cannot be reached for a moment stays in use', async () => {
  const isCut = (port: number, nowMs: number): boolean => port === bridgeAdminPort && nowMs > 70_000 && nowMs < 80_000;
  assert.deepEqual(await move({ active: 1, isCut }), { kind: 'done', open: [ownAdminPort], bridges: 1 });
});

test('a bridge that reports another control plane ends the move, and is not started again', async () => {
  const result = await move({ bridgeAddress: 'elsewhere:15012' });
  assert.deepEqual(result, { kind: 'failed', open: [ownAdminPort], bridges: 1 });
});

test('the way back from a move that was killed before the old proxy closed restores the pod’s metadata', async () => {
  const pod = new SimulatedPod();
  const context = pod.context();
  const before = pod.metadata;
  const kill = (): void => assert.ok(context.nowMs() < 5000);
  await assert.rejects(movePod(context, pod.move, kill));
  const destination = { revision: 'old', image: 'proxyv2:old', address: 'istiod-old:15012' };
  const steps: Step[] = [];
  const outcome = await movePod(context, { ...pod.move, destination }, (step) => steps.push(step));
  assert.deepEqual([outcome, pod.open, pod.metadata], [{ kind: 'done', canGoBack: false }, [ownAdminPort], before]);
  assert.ok(steps.every(({ kind }) => kind !== 'restart'));
});

test('the record of a pod names a call from the start of its move until the end, also if the call is killed', async () => {
  const pod = new SimulatedPod();
  await assert.rejects(movePod(pod.context(), pod.move, ({ kind }) => assert.notEqual(kind, 'restart')));
  assert.notEqual(recordOf(pod)?.call, undefined);
  await movePod(pod.context(), pod.move, () => {});
  assert.deepEqual([recordOf(pod)?.revision, recordOf(pod)?.call], ['new', undefined]);
});

test('a single request that fails does not end a drain', async () => {
  for (const failsMs of [1000, 5000, 12_000]) {
    const isCut = (port: number, nowMs: number): boolean => port === ownAdminPort && nowMs === failsMs;
    const pod = new SimulatedPod({ active: 1, isCut });
    const context = pod.context();
    const { kind } = await movePod(context, pod.move, () => {});
    assert.equal(kind, 'done');
    assert.ok(context.nowMs() > context.policy.connectionsMs, `failed at ${failsMs} ms`);
  }
});

test('the pod’s own proxy stays open if the bridge is gone while the status still lists it, as after a restart of the node', async () => {
  const pod = new SimulatedPod({ isCut: (port, nowMs) => port === bridgeAdminPort && nowMs > 8000 });
  const steps = new Set<string>();
  await assert.rejects(movePod(pod.context(), pod.move, (step) => steps.add(stepKey(step))));
  assert.deepEqual(
    ['drain istio-proxy', 'close istio-proxy', 'restart'].filter((step) => steps.has(step)),
    [],
  );
});

for (const [what, answer] of [
  ['cannot be read', () => Promise.reject(new TransientError('timed out'))],
  ['arrives in pieces', (onLines) => Promise.resolve(onLines?.('inbound|80||::10.0.0.1:80::rq_active::1\n'))],
] as const satisfies readonly (readonly [string, (onLines?: (text: string) => void) => Promise<void>])[])
  test(`a move waits for connections and then ends if a slow list of them ${what}`, async () => {
    const pod = new SimulatedPod();
    const context = pod.context();
    let readingMs = 0;
    const podHttp: PodHttp = async (request) => {
      if (!request.path.startsWith('/clusters')) return await context.podHttp(request);
      readingMs += 5000;
      await context.sleep(5000);
      await answer(request.onLines);
      return { status: 200, body: '' };
    };
    const { kind } = await movePod({ ...context, podHttp }, pod.move, () => {});
    assert.deepEqual([kind, pod.open], ['done', [ownAdminPort]]);
    assert.ok(context.nowMs() > context.policy.connectionsMs);
    assert.ok(readingMs < context.nowMs() / 2, 'Envoy has time for other work');
  });

for (const [closed, waits] of [
  [4, true],
  [5, false],
] as const)
  test(`a move ${waits ? 'waits' : 'does not wait'} if ${closed} of 5 connections to a changed cluster have ended`, async () => {
    const pod = new SimulatedPod();
    const context = pod.context();
    const line = (name: string, flags: string, count: number): string =>
      `istiocustom.istio_tcp_connections_${name}_total.reporter.source.source_principal.spiffe://a/b.response_flags.${flags}: ${count}\n`;
    const body = line('closed', '-', closed - 1) + line('closed', 'UF', 1) + line('opened', '-', 5);
    const podHttp: PodHttp = (request) =>
      request.path.includes('istio_tcp') ? Promise.resolve({ status: 200, body }) : context.podHttp(request);
    const { kind } = await movePod({ ...context, podHttp }, pod.move, () => {});
    assert.deepEqual([kind, context.nowMs() > context.policy.connectionsMs], ['done', waits]);
  });

/** What the closed old proxy reports, by the seconds since it has closed. */
interface Closed {
  readonly kilobytes: (seconds: number) => number;
  readonly connections?: number;
  readonly requests?: (seconds: number) => number;
  readonly active?: (seconds: number) => number;
  readonly lines?: (seconds: number) => string;
  /** The connections to the host: those that are open or opening, that have failed, and that have begun. */
  readonly upstream?: (seconds: number) => readonly [number, number, number];
}

const download = (seconds: number): number => Math.max(0, 7000 - 150 * seconds);
/** Attempts to connect time out every 10 s, and the first began 3 s before the proxy closed. */
const timeouts = (seconds: number, most: number): number => Math.min(most, Math.floor((seconds + 3) / 10));
const clientRequests = (name: string) => (seconds: number) =>
  `http.${name}.downstream_rq_active: ${seconds < 100 ? 1 : 0}\n`;

const closedProxies: readonly (readonly [string, Closed, number])[] = [
  ['has no connections', { kilobytes: () => 0, connections: 0 }, 5],
  ['has idle connections', { kilobytes: (seconds) => (seconds % 2) * 15 }, 10],
  ['sends a response to a slow client', { kilobytes: download }, 65],
  ['sends a response in bursts', { kilobytes: (seconds) => download(15 * Math.ceil((seconds - 5) / 15)) }, 70],
  [
    'buffers the response to a late request',
    {
      kilobytes: (seconds) => (seconds < 7 ? 0 : download(seconds - 7)),
      requests: (seconds) => (seconds < 7 ? 0 : 1),
    },
    70,
  ],
  ['buffers an upload', { kilobytes: (seconds) => 7000 - download(seconds) }, 65],
  ['ends a long request', { kilobytes: () => 0, active: (seconds) => (seconds < 32 ? 1 : 0) }, 50],
  ['gets new configuration all the time', { kilobytes: (seconds) => (seconds % 2) * 900 }, 25],
  ['counts a request to a changed cluster', { kilobytes: () => 0, lines: clientRequests('inbound_0.0.0.0_80;') }, 120],
  ['counts a request to its admin port', { kilobytes: () => 0, lines: clientRequests('admin') }, 10],
  ['has idle upstream connections', { kilobytes: () => 0, requests: () => 2, upstream: () => [2, 0, 2] }, 10],
  ['once could not connect', { kilobytes: () => 0, requests: () => 1, upstream: () => [1, 30, 31] }, 10],
  ['is refused by a host', { kilobytes: () => 0, upstream: (seconds) => [0, 2 * seconds, 2 * seconds] }, 10],
  [
    'connects quickly',
    {
      kilobytes: () => 0,
      requests: (seconds) => (seconds < 2 ? 0 : 1),
      upstream: (seconds) => (seconds < 1.5 ? [0, 0, 0] : [1, 0, 1]),
    },
    10,
  ],
  [
    'connects to a slow host at the third attempt',
    {
      kilobytes: () => 0,
      requests: (seconds) => (seconds < 26 ? 100 : 101),
      upstream: (seconds) => [1, timeouts(seconds, 2), 5 + timeouts(seconds, 2)],
    },
    45,
  ],
  [
    'gives up on a host that does not answer',
    {
      kilobytes: () => 0,
      upstream: (seconds) => [seconds < 27 ? 1 : 0, timeouts(seconds, 3), 1 + timeouts(seconds, 2)],
    },
    45,
  ],
  ['has a connection whose request was cancelled', { kilobytes: () => 0, upstream: () => [1, 0, 1] }, 35],
  [
    'never stops connecting',
    { kilobytes: () => 0, upstream: (seconds) => [1, timeouts(seconds, 999), 1 + timeouts(seconds, 999)] },
    600,
  ],
];
for (const [what, closed, expectedSeconds] of closedProxies)
  test(`an old proxy that ${what} restarts after ${expectedSeconds} s`, async () => {
    const pod = new SimulatedPod();
    const context = pod.context();
    const began = new Map<string, number>();
    const podHttp: PodHttp = async (request) => {
      const closedMs = began.get('close istio-proxy');
      const isOld = closedMs !== undefined && !began.has('restart') && request.port === ownAdminPort;
      const body = isOld ? answerOf(closed, request.path, (context.nowMs() - closedMs) / 1000) : undefined;
      return body === undefined ? await context.podHttp(request) : { status: 200, body };
    };
    await movePod({ ...context, podHttp }, pod.move, (step) => began.set(stepKey(step), context.nowMs()));
    const waitedMs = (began.get('restart') ?? 0) - (began.get('close istio-proxy') ?? 0);
    assert.equal(Math.floor(waitedMs / 1000), expectedSeconds);
  });

function clustersOf({ requests, active, upstream }: Closed, seconds: number): string {
  const counts = [...(upstream?.(seconds) ?? [0, 0, 0]), active?.(seconds), requests?.(seconds)];
  const names = ['cx_active', 'cx_connect_fail', 'cx_total', 'rq_active', 'rq_total'];
  return names.map((name, index) => `inbound|80||::10.0.0.1:80::${name}::${counts[index] ?? 0}\n`).join('');
}

function answerOf(closed: Closed, path: string, seconds: number) {
  const { kilobytes, connections = 1, lines } = closed;
  if (path.startsWith('/clusters')) return clustersOf(closed, seconds);
  if (!path.includes('memory_allocated')) return undefined;
  const uptime = seconds - (seconds % 5);
  const server = { uptime, memory_allocated: 6e6 + 1000 * kilobytes(uptime), total_connections: connections };
  const gauges = Object.entries(server).map(([name, value]) => `server.${name}: ${value}\n`);
  return gauges.join('') + (lines?.(seconds) ?? '');
}
