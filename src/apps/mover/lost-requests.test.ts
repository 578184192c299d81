import assert from 'node:assert/strict';
import { test } from 'node:test';
import { stepKey } from '../../core/sidecar/handover/index.ts';
import { TransientError } from '../../core/std/errors.ts';
import type { Cluster } from '../../ports/cluster.ts';
import type { PodHttp, PodRequest } from '../../ports/pod-http.ts';
import { movePod } from './move-pod.ts';
import { SuccessorCheck } from './replace-defects.ts';
import { SimulatedPod } from './testing/simulated-pod.ts';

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

test('a failed move ends its bridge although the answer to its start is lost', async () => {
  const pod = new SimulatedPod({ isRejected: true });
  const context = pod.context();
  const send: Cluster['send'] = async (request) => {
    const answer = await context.cluster.send(request);
    return request.path.endsWith('/ephemeralcontainers') ? { status: 504, body: {} } : answer;
  };
  const { kind } = await movePod({ ...context, cluster: { ...context.cluster, send } }, pod.move, () => {});
  assert.deepEqual([kind, pod.open, pod.bridges], ['failed', [15000], 1]);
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
