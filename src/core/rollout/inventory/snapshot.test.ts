import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatSnapshot } from './format-snapshot.ts';
import { parseSnapshot } from './snapshot.ts';

const workloads: readonly (readonly [fields: object, outsideMesh: boolean])[] = [
  [{}, true],
  [{ revision: '1-25-2' }, false],
  [{ injected: 'default' }, false],
  [{ running: { default: 1 } }, false],
  [{ kind: 'Gateway' }, false],
  [{ running: { default: 1 }, outsideMesh: true }, true],
];
for (const [fields, outsideMesh] of workloads)
  test(`a workload of istio-system with ${JSON.stringify(fields)} is ${outsideMesh ? 'outside' : 'in'} the mesh`, () => {
    const workload = { namespace: 'istio-system', kind: 'Deployment', name: 'egress', ...fields };
    const parsed = parseSnapshot(JSON.stringify({ version: 1, workloads: [workload] }));
    assert.equal(parsed.kind === 'valid' && parsed.value.workloads[0]?.outsideMesh, outsideMesh);
  });

test('a waypoint is still one after its snapshot was written and read', () => {
  const waypoint = {
    namespace: 'shop',
    kind: 'Gateway',
    name: 'w',
    pods: 1,
    outsideMesh: false,
    isWaypoint: true,
  } as const;
  const parsed = parseSnapshot(
    formatSnapshot(new Map([['', { revisions: new Map(), namespaces: [], workloads: [waypoint] }]])),
  );
  assert.deepEqual(parsed.kind === 'valid' && parsed.value.workloads, [waypoint]);
});
