import assert from 'node:assert/strict';
import { test } from 'node:test';
import { assigned } from '../../rollout/spec/testing/assigned.ts';
import { decide } from './decide.ts';
import type { OwnerFacts } from './deploy-age.ts';
import type { Selectors } from './selection.ts';
import type { NewPod, Rules, Verdict } from './verdict.ts';

const day = 86_400_000;
const now = 1000 * day;

const rules: Rules = {
  assignmentOf: (namespace) => {
    if (namespace === 'tied') return { kind: 'tie', namespace, buckets: ['ti.*', '.*ed'] };
    if (namespace === 'kube-system')
      return { kind: 'outside', namespace, reason: 'system-namespace', pattern: namespace };
    return assigned(namespace, namespace === 'ahead' ? '1-27-0' : '1-24-5');
  },
  remutateAfterMs: (_bucket, revision) => (revision === '1-23-9' ? 0 : 14 * day),
  isRetired: (revision) => revision === '1-20-0' || revision === '1-27-0',
  unlabelled: (namespace) => (namespace === 'opted-in' ? 'label' : 'leave'),
  isNewer: (a, b) => a > b,
};
const served = { revisions: new Set(['1-20-0', '1-23-4', '1-23-9', '1-24-5', '1-25-2']), tags: new Set(['stable']) };

const deployed = (days: number): OwnerFacts => ({
  chain: [{ group: 'apps', kind: 'DaemonSet', namespace: 'n', name: 'd', uid: 'd', createdMs: now - days * day }],
  end: { kind: 'top' },
});
const unknownOwner: OwnerFacts = {
  chain: [],
  end: { kind: 'missing', reference: { group: 'apps', kind: 'ReplicaSet', name: 'web-7d', uid: 'u' } },
};

type Row = readonly [name: string, pod: Partial<NewPod> & { readonly days?: number }, expected: string];
const rows: readonly Row[] = [
  ['outside of the mesh', { label: '1-23-4', isOutside: true, days: 90 }, 'leave outside'],
  ['a namespace outside of the mesh', { label: '1-23-4', namespace: 'kube-system', days: 90 }, 'leave outside'],
  ['no label', { label: undefined, days: 90 }, 'leave unlabelled'],
  [
    'no label, opted in, deployed just now',
    { label: undefined, namespace: 'opted-in', days: 0 },
    'label unlabelled 1-24-5',
  ],
  ['already on it', { label: '1-24-5', days: 90 }, 'leave current'],
  ['a tie keeps the label', { label: '1-23-4', namespace: 'tied', days: 90 }, 'leave unresolved !'],
  ['a tie keeps even a retired label', { label: '1-20-0', namespace: 'tied', days: 90 }, 'leave unresolved !'],
  ['no injector serves the new one', { label: '1-23-4', namespace: 'ahead', days: 90 }, 'leave wanted-unserved !'],
  ['already on it, but it is retired', { label: '1-27-0', namespace: 'ahead' }, 'leave wanted-unserved !'],
  [
    'the namespace requests the old revision',
    { label: '1-23-4', requested: ['1-23-4'], days: 90 },
    'leave namespace-label',
  ],
  ['the namespace requests the new revision', { label: '1-23-4', requested: ['1-24-5'], days: 90 }, 'label age 1-24-5'],
  [
    'the namespace has a label, but may soon lose it',
    { label: '1-20-0', requested: ['1-23-4'] },
    'label retired 1-24-5 !',
  ],
  [
    'no label, opted in, in a namespace with a label',
    { label: undefined, namespace: 'opted-in', requested: ['default'] },
    'label unlabelled 1-24-5',
  ],
  ['a tag', { label: 'stable', days: 90 }, 'leave tag'],
  ['retired, deployed just now', { label: '1-20-0', days: 0 }, 'label retired 1-24-5 !'],
  ['served by no injector, deployed just now', { label: '1-19-0', days: 0 }, 'label unserved 1-24-5 !'],
  [
    'forced, with an unknown owner',
    { label: '1-23-9', labels: { 'pod-template-hash': '7d' }, owners: () => unknownOwner },
    'label forced 1-24-5',
  ],
  ['owner not known', { label: '1-23-4', owners: () => unknownOwner }, 'leave owner-unknown !'],
  ['young', { label: '1-23-4', days: 3 }, 'leave young'],
  ['exactly as old as allowed', { label: '1-23-4', days: 14 }, 'leave young'],
  ['old', { label: '1-23-4', days: 14.001 }, 'label age 1-24-5'],
  ['old, and newer than the current revision', { label: '1-25-2', days: 15 }, 'label age 1-24-5 back'],
];
for (const [name, { days = 0, ...pod }, expected] of rows)
  test(name, () => {
    const owners = () => deployed(days);
    const newPod: NewPod = { namespace: 'team-a', label: undefined, isOutside: false, owners, ...pod };
    assert.equal(summary(decide(newPod, { rules, served, nowMs: now })), expected);
  });

test('while the webhook configurations are unknown, only fairway.yml decides which revisions are retired', () => {
  const pod = (label: string): NewPod => ({
    namespace: 'team-a',
    label,
    isOutside: false,
    owners: () => deployed(1),
  });
  const context = { rules, served: undefined, nowMs: now };
  assert.equal(summary(decide(pod('1-19-0'), context)), 'leave young');
  assert.equal(summary(decide(pod('1-20-0'), context)), 'label retired 1-24-5 !');
});

test('if an owner selects its pods by the label, the label is never changed', () => {
  const [record] = deployed(90).chain;
  assert.ok(record !== undefined);
  const owners = (): OwnerFacts => ({ chain: [{ ...record, selectsRevision: true }], end: { kind: 'top' } });
  for (const label of ['1-20-0', '1-19-0', '1-23-9', '1-23-4'])
    assert.equal(
      summary(decide({ namespace: 'team-a', label, isOutside: false, owners }, { rules, served, nowMs: now })),
      'leave selector !',
    );
});

function summary(verdict: Verdict): string {
  const label = verdict.kind === 'label' ? ` ${verdict.revision}${verdict.movesBack ? ' back' : ''}` : '';
  return `${verdict.kind} ${verdict.because}${label}${verdict.note === undefined ? '' : ' !'}`;
}

const selecting = (): OwnerFacts => ({
  ...deployed(0),
  chain: deployed(0).chain.map((each) => ({ ...each, selectsRevision: true })),
});
const held: readonly (readonly [name: string, revision: string, pod: Partial<NewPod>, expected: string])[] = [
  ['wins over a new deploy', '1-23-4', {}, 'label held 1-23-4 back !'],
  ['wins over a tag', '1-23-4', { label: 'stable' }, 'label held 1-23-4 back !'],
  ['wins over a tie', '1-23-4', { namespace: 'tied' }, 'label held 1-23-4 back !'],
  ['keeps an old workload', '1-23-4', { label: '1-23-4', owners: () => deployed(90) }, 'leave current'],
  ['adds no pod to the mesh', '1-23-4', { label: undefined }, 'leave unlabelled'],
  ['takes no pod from its owner', '1-23-4', { owners: selecting }, 'leave selector !'],
  ['on a retired revision is ignored', '1-20-0', {}, 'leave current'],
  ['on a revision without an injector is ignored', '1-19-0', { label: '1-19-0' }, 'label unserved 1-24-5 !'],
  ['on a tag is ignored', 'stable', {}, 'leave current'],
];
const holdsOn = (revision: string) => ({
  get: (namespace: string) => ({ namespace, revision, untilMs: now + day, because: '' }),
});
const current: NewPod = { namespace: 'team-a', label: '1-24-5', isOutside: false, owners: () => deployed(0) };
for (const [name, revision, pod, expected] of held)
  test(`a hold ${name}`, () => {
    assert.equal(
      summary(decide({ ...current, ...pod }, { rules, served, holds: holdsOn(revision), nowMs: now })),
      expected,
    );
  });

for (const [what, label, expected] of [
  ['served', '1-23-4', 'leave owner-unknown !'],
  ['retired', '1-20-0', 'label held 1-25-2 !'],
  ['unserved', '1-19-0', 'label held 1-25-2 !'],
] as const)
  test(`in a hold, a pod with an unknown owner and a label that is ${what}: ${expected}`, () => {
    const pod = { ...current, label, owners: () => unknownOwner };
    assert.equal(summary(decide(pod, { rules, served, holds: holdsOn('1-25-2'), nowMs: now })), expected);
  });

test('a hold keeps a served label if the agent would not start', () => {
  const context = { rules, served, holds: holdsOn('1-25-2'), nowMs: now };
  const labelled = (label: string) => summary(decide({ ...current, label, breaksWith: () => 'it exits' }, context));
  assert.equal(labelled('1-24-5'), 'leave pinned-image !');
  assert.match(labelled('gone'), /held/);
});

test('a hold is ignored while the injectors are unknown', () => {
  assert.equal(
    summary(decide(current, { rules, served: undefined, holds: holdsOn('1-19-0'), nowMs: now })),
    'leave current',
  );
});

const ownedBy = (end: 'missing' | 'unwatched', type: string, name = 'web'): Pick<NewPod, 'owners'> => {
  const [group = '', kind = ''] = type.split('/');
  const reference = { group, kind, name, uid: 'u' };
  return { owners: () => ({ chain: [], end: { kind: end, reference, firstSeenMs: 0 } }) };
};
const cached = (group: string, kind: string) => ({
  group,
  kind,
  namespace: 'team-a',
  name: 'web',
  uid: 'u',
  createdMs: 0,
});
const cloneSet = ownedBy('unwatched', 'apps.kruise.io/CloneSet');
const job = { owners: (): OwnerFacts => ({ chain: [cached('batch', 'Job')], end: { kind: 'top' } }) };
const rollout = { group: 'argoproj.io', kind: 'Rollout', name: 'canary', uid: 'r' };
const [api, canonical] = [{ app: 'api', 'istio.io/rev': '1-23-9' }, 'service.istio.io/canonical-name'];
const selectors: Selectors = {
  kinds: () => ['apps.kruise.io/StatefulSet'],
  owners: () => [
    { ...cached('apps', 'Deployment'), name: 'picky' },
    { ...cached('apps', 'ReplicaSet'), name: 'canary-1a', controller: rollout },
  ],
  servicesIn: (namespace) => [
    { namespace, name: 'front', selector: { app: 'web', 'istio.io/rev': '1-23-9' } },
    { namespace, name: 'api', selector: { ...api, [canonical]: 'api' } },
    { namespace, name: 'gone', selector: { app: 'web', 'istio.io/rev': '1-19-0' } },
    ...['1-19-0', '1-20-0', '1-23-9'].map((name) => ({
      namespace,
      name,
      selector: { team: 'a', role: 'primary', 'istio.io/rev': name },
    })),
  ],
};
const labelled = (label: string, labels: object) => ({ label, labels: { ...labels, 'istio.io/rev': label } });
const uninjected = (label: string) => ({
  ...labelled(label, { team: 'a' }),
  isInjected: (to?: string) => to === '1-24-5',
});
const selections: readonly Row[] = [
  ['a Service may select it later', labelled('1-23-9', { team: 'a' }), 'leave selector !'],
  ['a Service may select it later, retired', labelled('1-20-0', { team: 'a' }), 'leave selector !'],
  ['a Service may select it later, without an injector', uninjected('1-19-0'), 'label unserved 1-24-5 !'],
  ['a Service may select it later, and its injector skips it', uninjected('1-20-0'), 'label retired 1-24-5 !'],
  [
    'a Service may select it later, and its namespace gives it a sidecar',
    { ...labelled('1-19-0', { team: 'a' }), isInjected: () => true },
    'leave selector !',
  ],
  ['a Service selects it, without an injector', labelled('1-19-0', { app: 'web' }), 'leave selector !'],
  ['a Service selects it', { labels: { app: 'web', 'istio.io/rev': '1-23-9' } }, 'leave selector !'],
  ['a Service selects other pods', { labels: { app: 'db', 'istio.io/rev': '1-23-9' } }, 'label forced 1-24-5'],
  ['a Service selects it by a label of the injector', { labels: api }, 'leave selector !'],
  ['it has another value of that label', { labels: { ...api, [canonical]: 'db' } }, 'label forced 1-24-5'],
  ['an unwatched owner', cloneSet, 'leave owner-unknown !'],
  ['an unwatched owner, old', { ...cloneSet, label: '1-23-4' }, 'leave owner-unknown !'],
  ['an unwatched owner, retired', { ...cloneSet, label: '1-20-0' }, 'leave owner-unknown !'],
  ['an unwatched owner, no label', { ...cloneSet, label: undefined, namespace: 'opted-in' }, 'label unlabelled 1-24-5'],
  ['an owner without a selector', ownedBy('unwatched', '/Pod'), 'label forced 1-24-5'],
  [
    'an unwatched owner of a ReplicaSet',
    { owners: () => ({ ...cloneSet.owners(), chain: [cached('apps', 'ReplicaSet')] }) },
    'label forced 1-24-5',
  ],
  ['a Job with manualSelector', job, 'leave owner-unknown !'],
  ['a Job that selects by its uid', { ...job, labels: { 'controller-uid': 'u' } }, 'label forced 1-24-5'],
  ['a new ReplicaSet without a workload', ownedBy('missing', 'apps/ReplicaSet'), 'leave owner-unknown !'],
  [
    'a new owner of a kind in fairway.yml, retired',
    { ...ownedBy('missing', 'apps.kruise.io/StatefulSet'), label: '1-20-0' },
    'label retired 1-24-5 !',
  ],
  [
    'an owner of a kind that could not be listed, retired',
    { ...ownedBy('missing', 'apps.kruise.io/DaemonSet'), label: '1-20-0' },
    'leave owner-unknown !',
  ],
  [
    'a new StatefulSet, retired',
    { ...ownedBy('missing', 'apps/StatefulSet'), label: '1-20-0' },
    'label retired 1-24-5 !',
  ],
  [
    'a new ReplicaSet of a selecting Deployment',
    { ...ownedBy('missing', 'apps/ReplicaSet', 'picky-7d'), labels: { 'pod-template-hash': '7d' } },
    'leave selector !',
  ],
  [
    'a new ReplicaSet of a selecting Rollout',
    { ...ownedBy('missing', 'apps/ReplicaSet', 'canary-7d'), labels: { 'rollouts-pod-template-hash': '7d' } },
    'leave selector !',
  ],
];
for (const [name, pod, expected] of selections)
  test(`selectors: ${name}`, () => {
    const verdict = decide({ ...current, label: '1-23-9', ...pod }, { rules, served, selectors, nowMs: now });
    assert.equal(summary(verdict), expected);
  });
