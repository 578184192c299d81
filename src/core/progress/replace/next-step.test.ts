import assert from 'node:assert/strict';
import { test } from 'node:test';
import { injectionStatusKey, replacedKey } from '../../workload/index.ts';
import { nextStep, type Step, successorsOf } from './next-step.ts';
import { releasePatch } from './record.ts';
import { type Changes, example, labels, ownedBy, podOf } from './testing/example.ts';

const record = { uid: 'old', deployment: 'web', replicaSet: 'web-h1', hash: 'h1', to: 'b', others: 1 };
const late = { since: '1970-01-01T00:00:00Z' };
const nowMs = 600_000;
const others = [podOf('other'), podOf('new')];
const created = { creationTimestamp: '1970-01-01T00:10:00Z' };
const unready = [podOf('other'), podOf('new', false, created)];
const [early, fresh] = ['09:20', '09:50'].map((time) => ({ since: `1970-01-01T00:${time}Z` }));
const degraded = [podOf('other', false), podOf('new', true, created)];
const owned = ownedBy('ReplicaSet', 'web-h1');

function old(changes: object = {}, metadata: object = {}, isReady = true) {
  const annotations = { [replacedKey]: JSON.stringify({ ...record, since: '1970-01-01T00:00:01Z', ...changes }) };
  return podOf('old', isReady, { labels: { app: 'web' }, ownerReferences: [], annotations, ...metadata });
}

const seen = (changes: Changes) => example({ pod: old(), others, ...changes });

const slow = { pod: old(late), available: 1, spec: { minReadySeconds: 60 } };

const status = { [injectionStatusKey]: '{"revision":"a"}' };
const meshed = old({}, { annotations: { ...old({ since: '1970-01-01T00:05:00Z' }).metadata.annotations, ...status } });
const beside = (time: string, annotations: object) =>
  seen({
    pod: meshed,
    others: [podOf('other'), podOf('new', true, { creationTimestamp: `1970-01-01T${time}Z`, annotations })],
  });

function summaryOf(step: Step): string {
  if (step.kind === 'evict') return `evict, or ${summaryOf(step.ifDenied)}`;
  if (step.kind !== 'patch') return step.kind;
  return step.outcome?.kind ?? `undo ${/undone\W+([\w-]+)/.exec(JSON.stringify(step.patch))?.[1]}`;
}

for (const [title, observed, expected] of [
  ['the new pod is available', seen({}), 'evict, or wait'],
  ['it is available after the deadline', seen({ pod: old(late) }), 'evict, or undo not-evicted'],
  ['the new pod has the new proxy', beside('00:05:01', { [injectionStatusKey]: '{"revision":"b"}' }), 'evict, or wait'],
  ['it has the old proxy', beside('00:05:01', status), 'undo other-proxy'],
  ['it has none', beside('00:05:01', {}), 'undo no-proxy'],
  ['an older pod has none', beside('00:01:00', {}), 'evict, or wait'],
  ['a hold wants another revision', { ...seen({}), isRecalled: true }, 'undo changed'],
  ['the pod is not released yet', seen({ pod: old(fresh, owned) }), 'wait'],
  ['it is never released', seen({ pod: old(early, owned) }), 'undo not-released'],
  ['another old pod is not ready', seen({ pod: old(early), others: degraded }), 'wait'],
  [
    'it is not ready for a minute',
    seen({ pod: old({ since: '1970-01-01T00:09:00Z' }), others: degraded }),
    'undo others',
  ],
  [
    'the new pod has not been ready for minReadySeconds and a minute',
    seen({ pod: old({ since: '1970-01-01T00:09:00Z' }), others: degraded, spec: { minReadySeconds: 30 } }),
    'wait',
  ],
  ['the status still counts the old pod', seen({ others: unready }), 'wait'],
  ['minReadySeconds have not passed', seen({ available: 1 }), 'wait'],
  [
    'they have not passed at the deadline',
    seen({ ...slow, others: [podOf('other'), podOf('new', true, created)] }),
    'wait',
  ],
  ['they do not help a pod that is not ready', seen({ ...slow, others: unready }), 'undo not-ready'],
  ['the ReplicaSet is about to delete a pod', seen({ setReplicas: 1 }), 'wait'],
  ['it has created one pod too many', seen({ others: [...others, podOf('extra', false)] }), 'wait'],
  [
    'an evicted pod is left',
    seen({ others: [...others, { ...podOf('gone', false), status: { phase: 'Failed' } }] }),
    'evict, or wait',
  ],
  ['a ready pod terminates', seen({ others: [podOf('a'), podOf('b', true, { deletionTimestamp: 'x' })] }), 'wait'],
  ['a ready pod has another owner', seen({ others: [podOf('a'), podOf('b', true, ownedBy('Job', 'j'))] }), 'wait'],
  ['the Deployment was scaled up', seen({ spec: { replicas: 3 } }), 'wait'],
  ['it was scaled to 0', seen({ spec: { replicas: 0 } }), 'undo changed'],
  ['it got the strategy Recreate', seen({ spec: { strategy: { type: 'Recreate' } } }), 'undo changed'],
  ['it was deleted without its ReplicaSet', { ...seen({}), replicas: undefined }, 'undo changed'],
  ['it was deleted', { pod: old() }, 'delete'],
  ['the new pod is never ready', seen({ pod: old(late), others: unready }), 'undo not-ready'],
  ['the new pod is never created', seen({ pod: old(late), others: [] }), 'undo changed'],
  ['only the new pod is ready', seen({ pod: old({ others: 0 }, {}, false), others: unready }), 'evict, or wait'],
  ['neither pod is ready', seen({ pod: old({}, {}, false), others: unready }), 'wait'],
  ['neither pod ever gets ready', seen({ pod: old(late, {}, false), others: unready }), 'undo never-ready'],
  ['such a pod is adopted', seen({ pod: old({ undone: 'never-ready' }, { labels, ...owned }) }), 'refused'],
  ['the old pod has ended', seen({ pod: { ...old(), status: { phase: 'Failed' } } }), 'delete'],
  ['the label is restored', seen({ pod: old({}, { labels }) }), 'wait'],
  ['the ReplicaSet was deleted after that', { pod: old({}, { labels }) }, 'delete'],
  ['the pod is adopted', seen({ pod: old({ undone: 'not-ready' }, { labels, ...owned }) }), 'failed'],
  ['another controller owns it', { pod: old({}, ownedBy('StatefulSet', 'db')) }, 'refused'],
  ['its other labels were removed', seen({ pod: old({}, { labels: {} }) }), 'refused'],
  ['the record is of another pod', { pod: old({ uid: 'x' }) }, 'refused'],
  ['the record is on a bare pod', { pod: old({}, { generateName: undefined }) }, 'refused'],
  ['the record has a path as a name', { pod: old({ deployment: '../x' }) }, 'refused'],
  ['the record is from the future', seen({ pod: old({ since: '2999-01-01' }), others: [] }), 'undo changed'],
] as const)
  test(`${title}: ${expected}`, () => assert.equal(summaryOf(nextStep(observed, nowMs)), expected));

const syncOptions = 'argocd.argoproj.io/sync-options';
const annotationsOf = (patch: object) => (patch as { metadata: { annotations: object } }).metadata.annotations;

for (const own of [undefined, 'Replace=true', 'Prune=false'])
  test(`after an undone replacement, a pod has its own options of Argo CD again: ${own}`, () => {
    const pod = podOf('old', true, { annotations: own === undefined ? {} : { [syncOptions]: own } });
    const annotations = annotationsOf(releasePatch(example({ pod }), { to: 'b', ...late }));
    const step = nextStep(seen({ pod: podOf('old', true, { annotations }) }), nowMs);
    assert.deepEqual(step.kind === 'patch' && annotationsOf(step.patch), {
      [replacedKey]: null,
      [syncOptions]: own ?? null,
      'argocd.argoproj.io/compare-options': null,
    });
  });

for (const [when, since, createdAt] of [
  ['the clock of the mover is an hour ahead', '01:10:00', '00:10:00'],
  ['the previous replacement has just ended', '00:10:00', '00:10:00'],
  ['both pods were created in the same second', '00:09:58', '00:09:58'],
] as const)
  test(`only the new pod is checked if ${when}`, () => {
    const podAt = (name: string, time: string) =>
      podOf(name, true, {
        creationTimestamp: `1970-01-01T${time}Z`,
        annotations: { [injectionStatusKey]: '{"revision":"b"}' },
      });
    const earlier = [podAt('older', '00:09:50'), podAt('other', '00:09:58')];
    const patch = releasePatch(example({ others: earlier }), { to: 'b', since: `1970-01-01T${since}Z` });
    const pod = old({}, { annotations: annotationsOf(patch) });
    const found = successorsOf(seen({ pod, others: [...earlier, podAt('new', createdAt)] }));
    assert.equal(found.map(({ metadata }) => metadata.name).join(), 'new');
  });

test('a pod that does not belong to the ReplicaSet has no successors', () => {
  const annotations = { [injectionStatusKey]: '{"revision":"b"}' };
  const successors = (pod: ReturnType<typeof old>) =>
    successorsOf(seen({ pod, others: [podOf('new', true, { ...created, annotations })] })).length;
  assert.deepEqual([old(), old({ hash: 'x' }), old({}, { labels: {} })].map(successors), [1, 0, 0]);
});
