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

const kruise = { apiVersion: 'apps.kruise.io/v1beta1', kind: 'StatefulSet' };
for (const [type, kinds, unwatched] of [
  [kruise, [], [{ kind: 'StatefulSet.apps.kruise.io', pods: 1 }]],
  [kruise, [{ ...kruise, apiVersion: 'apps.kruise.io' }], []],
  [{ ...kruise, apiVersion: 'apps/v1' }, [], []],
] as const)
  test(`a StatefulSet of ${type.apiVersion}, with ${kinds.length} listed kinds, has ${unwatched.length} unwatched pods`, () => {
    const metadata = { name: 'db-0', ownerReferences: [{ ...type, name: 'db', controller: true }] };
    assert.deepEqual(podFacts({ pods: [{ metadata }], replicaSets: [], kinds }).unwatched, unwatched);
  });

test('the injection templates of pods that an operator owns are kept, once for each workload', () => {
  const withTemplate = (name: string, owner: string): Named => {
    const { metadata } = pod(`shop/${name}`, owner, '1-25-2') as Named;
    return { metadata: { ...metadata, annotations: { ...metadata.annotations, ...customInjection } } };
  };
  const customInjection = { 'inject.istio.io/templates': 'sidecar,spire' };
  const all = ['k-0', 'k-1'].map((name) => withTemplate(name, 'StrimziPodSet/k'));
  const { templatePods } = podFacts({
    pods: [...all, withTemplate('db-0', 'StatefulSet/db')],
    replicaSets: [],
    kinds: [],
  });
  assert.deepEqual(
    templatePods?.map((each) => [each.workload, each.customInjection]),
    [['shop/StrimziPodSet/k', customInjection]],
  );
});

test("an operator's pod with an old pinned image may have an outdated agent", () => {
  const ownerReferences = [{ apiVersion: 'db.example/v1', kind: 'Cluster', name: 'db', uid: '1', controller: true }];
  const found = ['1.24.3', '1.25.0'].map((tag) => {
    const annotations = { 'sidecar.istio.io/status': '{}', 'sidecar.istio.io/proxyImage': `istio/proxyv2:${tag}` };
    const running = [
      { metadata: { namespace: 'shop', name: 'db-0', labels: { 'istio.io/rev': 'a' }, annotations, ownerReferences } },
    ];
    return podFacts({ pods: running, replicaSets: [], kinds: [] }).operatorPods?.[0]?.hasOutdatedAgent;
  });
  assert.deepEqual(found, [true, undefined]);
});
