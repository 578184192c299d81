import assert from 'node:assert/strict';
import { test } from 'node:test';
import { assigned } from '../../rollout/spec/testing/assigned.ts';
import type { FailedMove } from './harm.ts';
import { type ReviewContext, reviewKrispr } from './krispr.ts';

const rules: ReviewContext['rules'] = {
  assignmentOf: (namespace) => assigned(namespace, '1-26-0'),
  remutateAfterMs: () => 0,
  isRetired: () => false,
  unlabelled: () => 'label',
  isNewer: (a, b) => a > b,
  isOlder: (a, b) => a < b,
};
const owner = { apiVersion: 'apps/v1', kind: 'ReplicaSet', name: 'web-1', uid: 'u', controller: true };

function verdictOf(changes: Partial<ReviewContext>, templates = 'gateway', apiVersion = owner.apiVersion): string {
  const annotations = { 'inject.istio.io/templates': templates, 'prometheus.io/port': 'metrics' };
  const metadata = {
    name: 'p',
    labels: { 'istio.io/rev': '1-25-2', 'pod-template-hash': '1' },
    annotations,
    ownerReferences: [{ ...owner, apiVersion }],
  };
  const resource = { group: '', version: 'v1', resource: 'pods' };
  const request = { uid: 'r', operation: 'CREATE', resource, namespace: 'shop', object: { metadata, spec: {} } };
  const context: ReviewContext = {
    rules,
    served: undefined,
    ownersOf: () => ({ chain: [], end: { kind: 'top' } }),
    namespaceLabels: () => ({}),
    injects: () => true,
    revisionBehind: (label) => (label === 'default' ? '1-25-2' : label),
    ...changes,
  };
  const outcome = reviewKrispr({ apiVersion: 'admission.k8s.io/v1', kind: 'AdmissionReview', request }, context, 0);
  assert.equal(outcome.kind, 'decided');
  const { verdict } = outcome;
  return verdict.kind === 'leave' ? `leave ${verdict.because}` : `label ${verdict.because} ${verdict.revision}`;
}

const rejections = {
  hasRejectedFallback: () => false,
  hasKeptKind: () => false,
  hasGuarded: () => false,
  has: ({ uid }: { readonly uid: string }, revision: string) => uid === 'u' && revision === '1-26-0',
};
const unserved = (...others: readonly string[]): Partial<ReviewContext> => ({
  rejections,
  served: { revisions: new Set(['1-26-0', ...others]), tags: new Set() },
  injects: (_, labels) => labels['istio.io/rev'] !== '1-25-2',
});
const failing = (last?: string, started = last): Partial<ReviewContext> => ({
  failingProxies: rejections,
  lastRevisions: () => ({ running: last, started }),
  served: { revisions: new Set(['1-25-2', '1-25-3', '1-26-0', '1-27-0']), tags: new Set() },
});
const deployment = { group: 'apps', kind: 'Deployment', name: 'web', uid: 'd' };
const failedMove = (changes: Partial<FailedMove> = {}, last = '1-26-0'): Partial<ReviewContext> => ({
  ...failing(last, '1-25-2'),
  failingProxies: undefined,
  ownersOf: () => ({ chain: [{ ...deployment, namespace: 'shop', createdMs: 0 }], end: { kind: 'top' } }),
  failedMovesIn: (namespace) =>
    namespace === 'shop' ? [{ ...deployment, from: '1-25-2', to: '1-26-0', ...changes }] : [],
});
const hold = { namespace: 'shop', revision: '1-26-0', untilMs: 1, because: '' };
const gateways = (...labels: readonly (string | undefined)[]) => ({
  gatewaysIn: (namespace: string) => labels.map((label) => ({ namespace, name: 'web', label, listeners: ['igw 80'] })),
});

const rows: readonly (readonly [name: string, changes: Partial<ReviewContext>, verdict: string, templates?: string])[] =
  [
    ['a pod was rejected', { rejections }, 'leave rejected'],
    [
      'a pod without a served label was rejected, and the workload ran with a later name',
      { ...failing('1-26-0-b'), failingProxies: undefined, ...unserved('1-25-3', '1-26-0-b') },
      'label rejected 1-26-0-b',
    ],
    [
      'a pod without a served label was rejected, and the last revision is gone',
      { ...failing('1-24-0'), failingProxies: undefined, ...unserved('1-25-3') },
      'label rejected 1-25-3',
    ],
    ['a proxy fails', failing('1-25-2'), 'leave proxy-failing'],
    [
      'a proxy fails, and pods run another revision than their template has',
      failing('1-25-3'),
      'label proxy-failing 1-25-3',
    ],
    ['a move has failed', failedMove(), 'leave proxy-failing'],
    ['a resumed move has failed', failedMove({ from: '1-26-0' }, '1-25-2'), 'leave proxy-failing'],
    [
      'the move of a pod that was far behind has failed',
      failedMove({ from: '1-24-0' }, '1-25-2'),
      'leave proxy-failing',
    ],
    ['a move has failed in a hold', { ...failedMove(), holds: new Map([['shop', hold]]) }, 'label held 1-26-0'],
    ['a move from another revision has failed', failedMove({ from: '1-25-3' }), 'label proxy-failing 1-25-3'],
    ['a move to another revision has failed', failedMove({ to: '1-25-3' }), 'label forced 1-26-0'],
    ['the move of another workload has failed', failedMove({ name: 'api' }), 'label forced 1-26-0'],
    ['a move of another kind has failed', failedMove({ kind: 'StatefulSet' }), 'label forced 1-26-0'],
    ['a rollback has failed', failedMove({ from: '1-27-0' }), 'label forced 1-26-0'],
    ['a move has failed, and its old revision is gone', failedMove({ from: '1-24-0' }), 'label forced 1-26-0'],
    ['a proxy fails, although a pod has moved to it in place', failing('1-26-0', '1-25-2'), 'leave proxy-failing'],
    ['a move has failed, but all pods have arrived since', failedMove({ from: undefined }), 'label forced 1-26-0'],
    ['a proxy fails, but has started in another pod', failing('1-26-0'), 'label forced 1-26-0'],
    ['a proxy fails, and no pod has started', failing(), 'label forced 1-26-0'],
    ['a proxy fails, and the last revision is gone', failing('1-24-0'), 'label forced 1-26-0'],
    [
      'a proxy fails, and the last revision has no routes',
      { ...failing('1-25-2'), ...gateways('1-26-0') },
      'label forced 1-26-0',
    ],
    [
      'a proxy fails, and the ages of the revisions are unknown',
      { ...failing('1-25-2'), rules: { ...rules, isOlder: () => false } },
      'label forced 1-26-0',
    ],
    ['a proxy fails in a rollback of pods that have moved twice', failing('1-27-0', '1-25-2'), 'label forced 1-26-0'],
    ['a proxy fails in a rollback', failing('1-27-0'), 'label forced 1-26-0'],
    [
      'a proxy fails, and pods cannot be created with the last revision',
      { ...failing('1-25-2'), rejections: { ...rejections, has: () => false, hasRejectedFallback: () => true } },
      'label forced 1-26-0',
    ],
    [
      'a proxy fails in a hold on a newer revision',
      { ...failing('1-25-2'), holds: new Map([['shop', hold]]) },
      'leave proxy-failing',
    ],
    [
      'a proxy fails in a hold on an older revision',
      { ...failing('1-27-0'), holds: new Map([['shop', hold]]) },
      'label held 1-26-0',
    ],
    [
      'a proxy fails that the namespace requests',
      { ...failing('1-25-2'), namespaceLabels: () => ({ 'istio.io/rev': '1-26-0' }) },
      'label forced 1-26-0',
    ],
    [
      'the proxies of both revisions fail',
      { ...failing('1-25-2'), failingProxies: { has: () => true } },
      'label forced 1-26-0',
    ],
    [
      'a pod was rejected, and no other revision has an injector',
      { rejections, injects: () => false },
      'label forced 1-26-0',
    ],
    [
      'a pod was rejected, and its own label has no injector',
      unserved('1-23-0', '1-24-5', '1-27-0'),
      'label rejected 1-24-5',
    ],
    ['a pod was rejected, and only newer revisions are left', unserved('1-28-0', '1-27-0'), 'label unserved 1-26-0'],
    [
      'a pod was rejected, but its own revision is retired',
      { rejections, rules: { ...rules, isRetired: (revision) => revision === '1-25-2' } },
      'label retired 1-26-0',
    ],
    ['the Gateway has the old label', gateways('1-25-2'), 'leave gateway-revision'],
    ['the Gateway belongs to the tag default', gateways(undefined), 'leave gateway-revision'],
    ['the Gateway has a copy for the new revision', gateways('1-25-2', '1-26-0'), 'label forced 1-26-0'],
    ['no installed revision serves the Gateway', gateways('1-24-5'), 'label forced 1-26-0'],
    [
      'the label of the template is older than the Gateway',
      { ...gateways('1-25-9'), served: { revisions: new Set(['1-25-2', '1-25-9', '1-26-0']), tags: new Set() } },
      'label gateway-revision 1-25-9',
    ],
    ['the pod beside a Gateway is not a gateway', gateways('1-25-2'), 'label forced 1-26-0', 'sidecar'],
    [
      'the new istiod serves all Gateways',
      { ...gateways('1-25-2'), rules: { ...rules, versionOf: () => '1.30.2' } },
      'label forced 1-26-0',
    ],
  ];
for (const [name, changes, verdict, templates] of rows)
  test(`harm of a new label: ${name}`, () => assert.equal(verdictOf(changes, templates), verdict));

test('an annotation that the new revision is known to reject counts only for the pods of operators', () => {
  const newest = {
    rules: { ...rules, versionOf: (revision: string) => (revision === '1-26-0' ? '1.31.0' : '1.25.2') },
  };
  assert.equal(verdictOf(newest, 'sidecar', 'example.com/v1'), 'leave rejected');
  assert.equal(verdictOf(newest, 'sidecar'), 'label forced 1-26-0');
});

for (const [what, changes] of [
  ['is current again', { assignmentOf: (namespace: string) => assigned(namespace, '1-25-2') }],
  ['is young', { remutateAfterMs: () => 1 }],
] as const)
  test(`a gateway whose label ${what} stays with its Gateway`, () => {
    const served = { revisions: new Set(['1-25-2', '1-26-0']), tags: new Set<string>() };
    const context = { served, rules: { ...rules, ...changes } };
    assert.equal(verdictOf({ ...context, ...gateways('1-26-0') }), 'label gateway-revision 1-26-0');
    const unknown = { ...context.rules, versionOf: () => undefined };
    assert.match(verdictOf({ served, rules: unknown, ...gateways('1-26-0') }), /^leave (?:current|young)/);
    assert.match(verdictOf({ ...context, ...gateways('1-25-2', '1-26-0') }), /^leave (?:current|young)/);
  });

test('a gateway whose new ReplicaSet is not cached yet stays with its Gateway', () => {
  const context: Partial<ReviewContext> = {
    served: { revisions: new Set(['1-25-2', '1-26-0']), tags: new Set() },
    rules: { ...rules, remutateAfterMs: () => 1 },
    ownersOf: () => ({ chain: [], end: { kind: 'missing', reference: { ...owner, group: 'apps' } } }),
  };
  assert.equal(verdictOf(context), 'leave owner-unknown');
  assert.equal(verdictOf({ ...context, ...gateways('1-26-0') }), 'label gateway-revision 1-26-0');
});

test('a rejected gateway does not fall back to a revision that ignores its Gateway', () =>
  assert.equal(verdictOf({ ...unserved('1-24-5'), ...gateways('1-26-0') }), 'label unserved 1-26-0'));
