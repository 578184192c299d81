import assert from 'node:assert/strict';
import { test } from 'node:test';
import { pod } from '../testing/mesh-objects.ts';
import type { Workload } from './lean-workload.ts';
import type { Named } from './list-objects.ts';
import { podFacts } from './pods.ts';

const pods = [pod('shop/db-0', 'StatefulSet/db', '1-25-2') as Named];
const owners: readonly (readonly [kind: string, labels: object, isReported: boolean])[] = [
  ['Prometheus', {}, true],
  ['Listed', {}, false],
  ['Gateway', { 'gateway.istio.io/managed': 'istio.io-gateway-controller' }, false],
];
for (const [kind, labels, isReported] of owners)
  test(`the pods of a workload that a ${kind} owns have an owner that is ${isReported ? 'not watched' : 'fine'}`, () => {
    const metadata = {
      namespace: 'shop',
      name: 'db',
      labels,
      ownerReferences: [{ kind, name: 'a', controller: true }],
    };
    const workloads = [{ kind: 'StatefulSet', metadata } as unknown as Workload];
    const { unwatched } = podFacts({ pods, replicaSets: [], kinds: [{ kind: 'Listed' }], workloads });
    assert.deepEqual(unwatched, isReported ? [{ kind, pods: 1 }] : []);
  });
