import assert from 'node:assert/strict';
import { mock, test } from 'node:test';
import { listServer } from './testing/list-server.ts';
import { readStuck } from './workloads.ts';

for (const [owner, start, findings] of [
  ['web', 0, 1],
  ['web', 3, 1],
  ['zoo', 0, 0],
] as const)
  test(`the unready pod ${owner}-${start} ${findings === 0 ? 'does not stop' : 'stops'} the update of web`, async () => {
    const ownerReferences = [{ kind: 'StatefulSet', name: owner, controller: true }];
    const pods = [
      { metadata: { name: `${owner}-${start}`, labels: { 'controller-revision-hash': 'wrong' }, ownerReferences } },
    ];
    const status = { currentRevision: 'old', updateRevision: 'new' };
    const web = {
      kind: 'StatefulSet',
      metadata: { namespace: 'shop', name: 'web' },
      spec: { ordinals: { start } },
      status,
    };
    assert.equal(
      (await readStuck(listServer({ pods }), [web] as unknown as Parameters<typeof readStuck>[1])).length,
      findings,
    );
  });

test('the pods of a namespace are listed once for all of its StatefulSets', async () => {
  const status = { currentRevision: 'old', updateRevision: 'new' };
  const sets = ['a', 'b', 'c'].map((name) => ({ kind: 'StatefulSet', metadata: { namespace: 'shop', name }, status }));
  const send = mock.fn(listServer({}).send);
  await readStuck({ send }, sets as unknown as Parameters<typeof readStuck>[1]);
  assert.equal(send.mock.callCount(), 1);
});
