import assert from 'node:assert/strict';
import { test } from 'node:test';
import { assigned } from '../../rollout/spec/testing/assigned.ts';
import { type ReviewContext, reviewKrispr } from './krispr.ts';

const context: ReviewContext = {
  rules: {
    assignmentOf: (namespace) => assigned(namespace, 'b-2', namespace === 'shop' ? 'production' : 'x'),
    remutateAfterMs: () => 0,
    isRetired: () => false,
    unlabelled: () => 'leave',
    isNewer: () => false,
  },
  served: { revisions: new Set(['b-2']), tags: new Set() },
  ownersOf: () => ({ chain: [], end: { kind: 'top' } }),
  namespaceLabels: () => undefined,
  guard: { seconds: 7, buckets: ['production'] },
  // Only b-2 has an injector, which also selects pods with `sidecar.istio.io/inject=true`.
  injects: (_, pod) => pod['istio.io/rev'] === 'b-2' || pod['sidecar.istio.io/inject'] === 'true',
};

interface Case extends Partial<ReviewContext> {
  readonly labels?: object;
  readonly ownerReferences?: readonly object[];
  readonly spec?: object;
  readonly namespace?: string;
}

function review({ labels = { 'istio.io/rev': 'b-2' }, spec = {}, namespace = 'shop', ownerReferences, ...rest }: Case) {
  const containers = [{ name: 'app', image: 'example.test/app:1' }];
  const object = {
    metadata: { name: 'p', labels, ownerReferences },
    spec: { containers, terminationGracePeriodSeconds: 30, ...spec },
  };
  const request = { uid: 'u', operation: 'CREATE', resource: { group: '', resource: 'pods' }, namespace, object };
  const outcome = reviewKrispr(
    { apiVersion: 'admission.k8s.io/v1', kind: 'AdmissionReview', request },
    { ...context, ...rest },
    0,
  );
  assert.ok(outcome.kind === 'decided');
  return outcome;
}

const sleep = [
  { op: 'add', path: '/spec/containers/0/lifecycle', value: { preStop: { sleep: { seconds: 7 } } } },
  { op: 'replace', path: '/spec/terminationGracePeriodSeconds', value: 37 },
  { op: 'add', path: '/metadata/annotations', value: { 'fairway.dev/shutdown-guard': '7' } },
];
const label = { op: 'replace', path: '/metadata/labels/istio.io~1rev', value: 'b-2' };

test('label and guard are one patch, and a pod that keeps its label is guarded too', () => {
  const moved = review({ labels: { 'istio.io/rev': 'gone' } });
  assert.deepEqual(moved.answer.patch, [label, ...sleep]);
  assert.deepEqual(moved.answer.audit, {
    verdict: 'label unserved',
    revision: 'gone -> b-2',
    'shutdown-guard': 'added',
  });
  assert.deepEqual(review({}).answer.patch, sleep);
  assert.deepEqual(review({}).summary.guarded, true);
});

const proxy = { name: 'istio-proxy', image: 'auto' };
const rows: readonly (readonly [name: string, options: Case, guarded: boolean])[] = [
  ['the guard is off', { guard: undefined }, false],
  ['no injector selects the pod', { labels: {} }, false],
  ['an injector selects it without the revision label', { labels: { 'sidecar.istio.io/inject': 'true' } }, true],
  ['the selectors of injectors are unknown', { injects: () => false }, false],
  [
    'the pod carries its proxy',
    { injects: () => false, spec: { initContainers: [{ ...proxy, restartPolicy: 'Always' }] } },
    true,
  ],
  ['a pod of a Job', { spec: { restartPolicy: 'OnFailure' } }, false],
  ['a short grace period', { spec: { terminationGracePeriodSeconds: 5 } }, false],
  ['another bucket', { namespace: 'other' }, false],
  ["an owner's hook", { spec: { containers: [{ name: 'app', lifecycle: { preStop: { exec: {} } } }] } }, false],
  ['the host network', { spec: { hostNetwork: true } }, false],
  ['opted out', { labels: { 'istio.io/rev': 'b-2', 'sidecar.istio.io/inject': 'false' } }, false],
];
for (const [name, options, guarded] of rows)
  test(`guard at admission: ${name}: ${guarded}`, () => assert.equal(review(options).summary.guarded, guarded));

test('an old cluster: skipped, with a warning', () => {
  const { answer } = review({ kubernetesMinor: 29 });
  assert.deepEqual(answer.patch, []);
  assert.match(answer.warnings.join(), /1\.29 has no sleep action/);
});

test('a pod that CI has guarded is not changed', () => {
  const containers = [{ name: 'app', lifecycle: { preStop: { sleep: { seconds: 7 } } } }];
  assert.deepEqual(review({ spec: { containers, terminationGracePeriodSeconds: 37 } }).answer.patch, []);
});

const proving = (isGuarded: boolean) => ({
  provenKinds: { of: () => ({ isNative: false, isGuarded, isOutdated: false }) },
});

for (const [name, changes, guarded] of [
  [
    'was rejected with the guard',
    {
      rejections: {
        has: () => false,
        hasRejectedFallback: () => false,
        hasKeptKind: () => false,
        hasGuarded: () => true,
      },
    },
    false,
  ],
  ['ran with a classic sidecar and no guard', proving(false), false],
  ['ran with a classic sidecar and the guard', proving(true), true],
] as const)
  test(`a pod whose predecessor ${name} is guarded: ${guarded}`, () => {
    const ownerReferences = [{ apiVersion: 'apps/v1', kind: 'ReplicaSet', name: 'web', uid: 'u', controller: true }];
    const pod = {
      labels: { 'istio.io/rev': 'gone' },
      ownerReferences,
      spec: { initContainers: [{ name: 'migrate' }] },
    };
    const rules = { ...context.rules, versionOf: () => '1.27.0' };
    assert.equal(review({ ...pod, rules, ...changes }).summary.guarded, guarded);
  });
