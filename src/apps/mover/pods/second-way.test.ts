import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Move, MoveResult } from '../../../core/progress/moves/index.ts';
import type { ClusterRequest } from '../../../ports/cluster.ts';
import { injected, replaceable } from '../testing/replaceable.ts';
import { NoRoomError } from './large-objects.ts';
import { failed } from './result.ts';
import { SecondWay } from './second-way.ts';

const move = { namespace: 'shop', kind: 'Deployment', name: 'web', to: 'b', reason: 'held' } as Move;
const failure = failed('in-place', 'first');
const moved: MoveResult = { kind: 'moved', way: 'replace' };

/** @param status that of the dry run of a new pod */
function secondWay(status = 200) {
  const { pod, context } = replaceable(injected('b', '1.26.0'));
  const send = async (request: ClusterRequest) =>
    request.method === 'POST' && status !== 200
      ? { status, body: { message: 'exceeded quota' } }
      : await context.cluster.send(request);
  const [way, own] = [new SecondWay(), { ...context, cluster: { ...context.cluster, send } }];
  const run = (result: MoveResult) => way.run(pod, move, failure, { context: own, replace: async () => result });
  return { way, run };
}

const undone: MoveResult = { kind: 'refused', way: 'replace', because: 'undone', remedy: 'wait' };

for (const [what, status, replaced, expected, isKept] of [
  ['succeeds', 200, moved, /"moved".*"earlierFailure":"first"/, true],
  ['exceeds a quota', 403, moved, /"refused".*first; replace: .*exceeded quota.*For the failure in place/, true],
  ['gets no answer', 500, moved, /"refused".*first; replace: /, true],
  ['is undone', 200, undone, /"refused".*first; replace: undone/, true],
  ['has a lasting obstacle', 200, { ...undone, isLasting: true }, /"failed".*first; replace: undone/, false],
  ['fails', 200, failed('replace', 'second'), /"failed".*first; replace: second/, false],
] as const)
  test(`if the replacement ${what}, the next try ${isKept ? 'skips' : 'repeats'} the move in place`, async () => {
    const { way, run } = secondWay(status);
    assert.match(JSON.stringify(await run(replaced)), expected);
    assert.equal(way.earlierFailure(move), isKept ? failure : undefined);
  });

test('a failure is forgotten when its workload no longer moves to that revision', async () => {
  const { way, run } = secondWay();
  await run(undone);
  way.keepOnly([move]);
  assert.equal(way.earlierFailure(move), failure);
  way.keepOnly([{ ...move, kind: 'ReplicaSet', isOwnerUnread: true }]);
  assert.equal(way.earlierFailure(move), failure);
  way.keepOnly([{ ...move, to: 'c' }]);
  assert.equal(way.earlierFailure(move), undefined);
});

test('a replacement that has to wait for memory is not a refusal', async () => {
  const { pod, context } = replaceable(injected('b', '1.26.0'));
  const cluster = { ...context.cluster, send: () => Promise.reject(new NoRoomError('wait')) };
  const replacing = { context: { ...context, cluster }, replace: async () => moved };
  await assert.rejects(new SecondWay().run(pod, move, failure, replacing), NoRoomError);
});
