import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Pod, stepKey } from '../../core/sidecar/handover/index.ts';
import { TransientError } from '../../core/std/errors.ts';
import type { Cluster } from '../../ports/cluster.ts';
import type { PodHttp, PodRequest } from '../../ports/pod-http.ts';
import { movePod } from './move-pod.ts';
import { SuccessorCheck } from './replace-defects.ts';
import type { Faults } from './testing/faults.ts';
import { SimulatedPod } from './testing/simulated-pod.ts';

const lose = () => Promise.reject(new TransientError('connection reset'));

/** Loses the first request that matches, or only its answer. */
function losing(what: 'request' | 'answer', pattern: RegExp, podHttp: PodHttp): PodHttp {
  let hasLost = false;
  return async (request) => {
    if (hasLost || !pattern.test(`${request.pod} ${request.port} ${request.path}`)) return await podHttp(request);
    hasLost = true;
    if (what === 'answer') await podHttp(request);
    throw new TransientError('connection reset');
  };
}

test('the proxy does not restart before its agent has got the request to drain', async () => {
  const pod = new SimulatedPod();
  const context = pod.context();
  const startsAtDrain: number[] = [];
  const podHttp = losing('request', /15020 \/drain$/, (request) => {
    if (request.port === 15020 && request.path === '/drain') startsAtDrain.push(pod.starts);
    return context.podHttp(request);
  });
  assert.equal((await movePod({ ...context, podHttp }, pod.move, () => {})).kind, 'done');
  assert.deepEqual(startsAtDrain, [1]);
});

test('a bridge gets its time for connections although the answer to its closing is lost', async () => {
  const pod = new SimulatedPod({ active: 1 });
  const context = pod.context();
  const podHttp = losing('answer', /15200 \/drain_listeners$/, context.podHttp);
  const times = new Map<string, number>();
  const policy = { ...context.policy, connectionsMs: 10_000 };
  await movePod({ ...context, podHttp, policy }, pod.move, (step) => times.set(stepKey(step), context.nowMs()));
  assert.ok(Number(times.get('end fairway-proxy-1')) - Number(times.get('close fairway-proxy-1')) >= 10_000);
});

/** Both proxies name the route 8080, but only the old one has it. */
function withRoute(isOld: (request: PodRequest) => boolean, podHttp: PodHttp): PodHttp {
  return async (request) => {
    if (request.path.includes('dynamic_listeners')) return { status: 200, body: ' "route_config_name": "8080"\n' };
    const hasRoute = request.path.includes('route_config.name') && isOld(request);
    return hasRoute ? { status: 200, body: ' "name": "8080"\n' } : await podHttp(request);
  };
}

for (const [isRescue, expected] of [
  [false, 'failed'],
  [true, 'done'],
] as const)
  test(`${isRescue ? 'a rescue' : 'an upgrade'} with a lost read of the old proxy's routes: ${expected}`, async () => {
    const pod = new SimulatedPod();
    const context = pod.context();
    const podHttp = losing(
      'request',
      /15000 .*route_config.name/,
      withRoute(({ port }) => port === 15000, context.podHttp),
    );
    assert.equal((await movePod({ ...context, podHttp }, { ...pod.move, isRescue }, () => {})).kind, expected);
  });

const { cluster } = new SimulatedPod().context();
const [old, fresh] = [
  { namespace: 'shop', name: 'old' },
  { namespace: 'shop', name: 'fresh' },
];
const empty: PodHttp = () => Promise.resolve({ status: 200, body: '' });

test('the check of a successor is repeated after a lost read of the old proxy', async () => {
  const podHttp = losing(
    'request',
    /^old .*route_config.name/,
    withRoute(({ pod }) => pod === 'old', empty),
  );
  const check = new SuccessorCheck({ cluster, podHttp }, old);
  assert.deepEqual([await check.check(fresh), check.uncheckedBecause()], [undefined, 'connection reset']);
  assert.match((await check.check(fresh)) ?? '', /lacks the route 8080/);
});

test('a successor counts as unchecked if the old proxy never answers', async () => {
  const podHttp: PodHttp = (request) =>
    request.pod === 'old' ? Promise.reject(new TransientError('refused')) : empty(request);
  const check = new SuccessorCheck({ cluster, podHttp }, old);
  while (check.next([{ metadata: fresh, spec: { containers: [] } }]) !== undefined) await check.check(fresh);
  assert.equal(check.uncheckedBecause(), 'refused');
});

test('a proxy whose agent never answers restarts too', async () => {
  const pod = new SimulatedPod();
  const context = pod.context();
  const podHttp: PodHttp = (request) => (request.port === 15020 ? lose() : context.podHttp(request));
  assert.equal((await movePod({ ...context, podHttp }, pod.move, () => {})).kind, 'done');
});

test('the bridge ends if the old proxy never answers a request of the comparison', async () => {
  const pod = new SimulatedPod();
  const context = pod.context();
  const podHttp: PodHttp = (request) =>
    request.port === 15000 && request.path.includes('secrets') ? lose() : context.podHttp(request);
  const outcome = await movePod({ ...context, podHttp }, pod.move, () => {});
  assert.match(JSON.stringify([outcome, pod.open]), /failed.*could not be compared.*\[15000\]/);
});

/** Moves a pod. Of the requests that change something, the one with the number `lost` fails, before or after its effect. */
async function moveLosing(faults: Faults, what?: 'request' | 'answer', lost = 0) {
  const pod = new SimulatedPod(faults);
  const context = pod.context();
  let changes = 0;
  const unreliable =
    <Request extends { method: string }, Answer>(send: (request: Request) => Promise<Answer>) =>
    async (request: Request): Promise<Answer> => {
      if (request.method === 'GET' || ++changes !== lost) return await send(request);
      if (what === 'answer') await send(request);
      return await lose();
    };
  const ports = {
    cluster: { ...context.cluster, send: unreliable(context.cluster.send) },
    podHttp: unreliable(context.podHttp),
  };
  const { kind } = await movePod({ ...context, ...ports }, pod.move, () => {});
  return { changes, result: [kind, pod.open, pod.bridges, pod.cuts, pod.metadata.labels] };
}

for (const faults of [
  {},
  { isOwnBroken: true },
  { bridgeAddress: 'x:1' },
  { isRejected: true },
  { kubeletLag: { ms: 20_000, isReported: false } },
])
  test(`no lost request or answer changes the result of a move with ${JSON.stringify(faults)}`, async () => {
    const { changes, result } = await moveLosing(faults);
    assert.ok(changes > 2);
    for (let lost = 1; lost <= changes; lost++)
      for (const what of ['request', 'answer'] as const)
        assert.deepEqual((await moveLosing(faults, what, lost)).result, result, `${what} ${lost}`);
  });

const dyingBridge = { active: 1, bridgeDiesAtMs: 20_000 };

for (const [step, faults, expected] of [
  ['start-bridge', {}, 'done'],
  ['restart', {}, 'done'],
  ['recover', dyingBridge, 'failed'],
] as const)
  test(`the step ${step} is repeated if it conflicts with a resize of the application`, async () => {
    const pod = new SimulatedPod(faults);
    const context = pod.context();
    const body = { spec: { containers: [{ name: 'app', resources: { requests: { cpu: '2' } } }] } };
    let attempts = 0;
    let hasResized = false;
    const send: Cluster['send'] = async (request) => {
      if (attempts === 1 && request.method === 'PATCH' && !hasResized) {
        hasResized = true;
        await context.cluster.send({ ...request, body });
      }
      return await context.cluster.send(request);
    };
    const { kind } = await movePod({ ...context, cluster: { ...context.cluster, send } }, pod.move, (next) => {
      attempts += Number(next.kind === step);
    });
    assert.deepEqual([kind, attempts, pod.starts], [expected, 2, 2]);
  });

for (const [what, faults, expected] of [
  ['does not restart while the bridge serves', { active: 1 }, ['stays', [15200]]],
  ['restarts after the end of the bridge', dyingBridge, ['failed', [15000]]],
] as const)
  test(`a closed proxy that hangs ${what}`, async () => {
    const isCut = (port: number, nowMs: number): boolean => port === 15000 && nowMs > 15_000 && pod.starts === 1;
    const pod: SimulatedPod = new SimulatedPod({ ...faults, isCut });
    assert.deepEqual([(await movePod(pod.context(), pod.move, () => {})).kind, pod.open], expected);
  });

test('the proxy of a Job that has succeeded is not reported as failed', async () => {
  const isCut = (port: number, nowMs: number): boolean => port === 15000 && nowMs > 15_000;
  const pod = new SimulatedPod({ active: 1, isCut });
  const context = pod.context();
  const send: typeof context.cluster.send = async (request) => {
    const answer = await context.cluster.send(request);
    const { spec, status } = answer.body as Partial<Pod>;
    if (spec === undefined || context.nowMs() < 15_000) return answer;
    const containerStatuses = [{ name: 'app', state: { terminated: { exitCode: 0 } } }];
    const ended = { ...status, containerStatuses, initContainerStatuses: status?.containerStatuses };
    return { ...answer, body: { ...(answer.body as Pod), spec: { ...spec, restartPolicy: 'Never' }, status: ended } };
  };
  const outcome = await movePod({ ...context, cluster: { ...context.cluster, send } }, pod.move, () => {});
  assert.deepEqual(outcome, { kind: 'gone' });
});

test('the bridge keeps serving if no proxy of the pod can be reached', async () => {
  const pod = new SimulatedPod({ active: 1, isCut: (_, nowMs) => nowMs > 15_000 });
  const steps = new Set<string>();
  await assert.rejects(movePod(pod.context(), pod.move, ({ kind }) => steps.add(kind)));
  assert.deepEqual([steps.has('recover'), pod.open], [false, [15200]]);
});

test('the closed proxy restarts after the end of the bridge although two requests for that are lost', async () => {
  const pod = new SimulatedPod(dyingBridge);
  const context = pod.context();
  const quit = /15020 \/quitquitquit/;
  const podHttp = losing('request', quit, losing('request', quit, context.podHttp));
  assert.deepEqual([(await movePod({ ...context, podHttp }, pod.move, () => {})).kind, pod.open], ['failed', [15000]]);
});

/** Each proxy has once rejected a listener. */
function withRejection(podHttp: PodHttp): PodHttp {
  const body = 'listener_manager.lds.update_rejected: 1\n';
  return async (request) => (request.path.endsWith('lds.update_rejected') ? { status: 200, body } : podHttp(request));
}

for (const isRescue of [false, true]) {
  test(`a lost read of the old proxy does not cause a defect, with isRescue ${isRescue}`, async () => {
    const pod = new SimulatedPod();
    const context = pod.context();
    const podHttp = losing(
      'request',
      /15000 .*filter=listener_manager.lds.update_rejected$/,
      withRejection(context.podHttp),
    );
    assert.equal((await movePod({ ...context, podHttp }, { ...pod.move, isRescue }, () => {})).kind, 'done');
  });

  test(`a lost read of the old pod does not cause a defect of its successor, with isRescue ${isRescue}`, async () => {
    const podHttp = losing('request', /^old .*lds.update_rejected$/, withRejection(empty));
    const check = new SuccessorCheck({ cluster, podHttp }, { ...old, isRescue });
    assert.deepEqual([await check.check(fresh), check.uncheckedBecause()], [undefined, undefined]);
  });
}

test('the closed proxy restarts when the pod can be reached again after the end of its bridge', async () => {
  const pod = new SimulatedPod({ ...dyingBridge, isCut: (_, nowMs) => nowMs >= 19_000 && nowMs < 50_000 });
  assert.deepEqual([(await movePod(pod.context(), pod.move, () => {})).kind, pod.open], ['failed', [15000]]);
});

test('a defect counts at once, although another read of the old proxy is lost', async () => {
  const isOld = ({ pod }: PodRequest): boolean => pod === 'old';
  const podHttp = losing('request', /^old .*secrets/, withRoute(isOld, empty));
  assert.match((await new SuccessorCheck({ cluster, podHttp }, old).check(fresh)) ?? '', /lacks the route/);
});
