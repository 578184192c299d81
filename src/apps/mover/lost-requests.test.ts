import assert from 'node:assert/strict';
import { test } from 'node:test';
import { stepKey } from '../../core/sidecar/handover/index.ts';
import { TransientError } from '../../core/std/errors.ts';
import type { Cluster } from '../../ports/cluster.ts';
import type { PodHttp, PodRequest } from '../../ports/pod-http.ts';
import { movePod } from './move-pod.ts';
import { SuccessorCheck } from './replace-defects.ts';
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

for (const faults of [{}, { isOwnBroken: true }, { bridgeAddress: 'x:1' }, { isRejected: true }])
  test(`a lost answer to any change of the pod does not change the result with ${JSON.stringify(faults)}`, async () => {
    const resultOf = async (lost: number) => {
      const pod = new SimulatedPod(faults);
      const context = pod.context();
      let changes = 0;
      const send: Cluster['send'] = async (request) => {
        const answer = await context.cluster.send(request);
        return 'spec' in Object(request.body) && ++changes === lost ? { status: 504, body: {} } : answer;
      };
      const { kind } = await movePod({ ...context, cluster: { ...context.cluster, send } }, pod.move, () => {});
      return [kind, pod.open, pod.bridges, pod.starts];
    };
    for (const lost of [1, 2, 3]) assert.deepEqual(await resultOf(lost), await resultOf(0), `change ${lost}`);
  });
