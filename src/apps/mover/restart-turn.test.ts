import assert from 'node:assert/strict';
import { test } from 'node:test';
import { announcement, hasRivals, type Pod, recordOf, usualPolicy } from '../../core/sidecar/handover/index.ts';
import { injectedPod } from '../../core/sidecar/handover/testing/pod.ts';
import { moverKey } from '../../core/workload/index.ts';
import type { Cluster } from '../../ports/cluster.ts';
import { movePod } from './move-pod.ts';
import { type Permission, RestartGate } from './restart-gate.ts';
import { askForTurn } from './restart-turn.ts';
import { SimulatedPod } from './testing/simulated-pod.ts';

/** A call that moves one of two replicas. It lists both, and each request lets the other call take a step. */
async function moveReplica(own: SimulatedPod, names: ReadonlyMap<SimulatedPod, string>, restarts: string[]) {
  const context = own.context();
  const read = async (pod: SimulatedPod): Promise<Pod> => {
    const found = (await pod.context().cluster.send({ method: 'GET', path: '/pod' })).body as Pod;
    return { ...found, metadata: { ...found.metadata, name: names.get(pod) ?? '' } };
  };
  const send: Cluster['send'] = async (request) => {
    if (request.path.endsWith('/pods'))
      return { status: 200, body: { items: await Promise.all([...names.keys()].map(read)) } };
    const starts = own.starts;
    const answer = await context.cluster.send(request);
    if (own.starts > starts) restarts.push(`${names.get(own)} after ${context.nowMs()} ms`);
    return (answer.body as Partial<Pod>).spec === undefined ? answer : { ...answer, body: await read(own) };
  };
  const cluster = { ...context.cluster, send };
  const gate = new RestartGate(cluster, 'shop', context.nowMs);
  return await movePod({ ...context, cluster, gate }, { ...own.move, name: names.get(own) ?? '' }, () => {});
}

test('two calls that run in step restart the proxies of two replicas one after the other, with time to settle', async () => {
  const faults = { others: [injectedPod('old')] };
  const names = new Map(['web-1', 'web-2'].map((name) => [new SimulatedPod(faults), name]));
  const restarts: string[] = [];
  const outcomes = await Promise.all([...names.keys()].map((pod) => moveReplica(pod, names, restarts)));
  assert.deepEqual(
    outcomes.map(({ kind }) => kind),
    ['done', 'done'],
  );
  const [first = 0, second = 0] = restarts.map((each) => Number(each.split(' ')[2]));
  assert.ok(second - first >= usualPolicy.settleMs, restarts.join());
  for (const pod of names.keys()) assert.equal(recordOf(pod)?.announcedMs, undefined);
});

function moving(name: string, isOfMover: boolean, call?: string): Pod {
  const proxy = { revision: 'a', image: 'a' };
  const record = { 'fairway.dev/moved-proxy': JSON.stringify({ ...proxy, from: proxy, call }) };
  const annotations = { ...record, [moverKey]: isOfMover ? 'moving' : 'bridged' };
  return { metadata: { name, annotations }, spec: { containers: [] } };
}

for (const [what, pod, other, expected] of [
  ['two pods of commands', moving('a', false, '1'), moving('b', false, '2'), true],
  ['a pod of the mover while a command runs', moving('a', true, '1'), moving('b', false, '2'), true],
  ['a pod of a command while the mover runs', moving('a', false, '1'), moving('b', true, '2'), true],
  ['two pods of the mover', moving('a', true, '1'), moving('b', true, '2'), false],
  ['a pod beside one that has moved', moving('a', false, '1'), moving('b', false), false],
] as const)
  test(`the restart of ${what} is ${expected ? '' : 'not '}announced`, () =>
    assert.equal(hasRivals(pod, [pod, other]), expected));

const contested: Permission = { kind: 'now', isContested: true };
const behind = (busy: string): Permission => ({ kind: 'later', until: '', busy });

for (const [what, ageMs, permission, expected] of [
  ['is not written again while it is recent', 29_000, contested, []],
  ['is renewed before other calls ignore it', 31_000, contested, [true]],
  ['is withdrawn for a pod with an earlier name', 1000, behind('a'), [false]],
  ['stays for a pod with a later name', 1000, behind('c'), []],
] as const)
  test(`an announcement ${what}`, async () => {
    const pod = moving('b', false, '1');
    const announced = { ...pod, metadata: { name: 'b', annotations: announcement(pod, 0) } };
    const writes: boolean[] = [];
    await askForTurn(announced, {
      enter: () => Promise.resolve(permission),
      announce: async (each, isWanted) => {
        writes.push(isWanted);
        return each;
      },
      judgeAgent: () => 'works',
      nowMs: () => ageMs,
    });
    assert.deepEqual(writes, expected);
  });
