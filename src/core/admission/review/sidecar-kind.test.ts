import assert from 'node:assert/strict';
import { test } from 'node:test';
import { assigned } from '../../rollout/spec/testing/assigned.ts';
import { changeOf } from './pod-change.ts';
import { podSubject } from './pod-subject.ts';
import { noRules } from './rules.ts';
import { keepSidecarKind } from './sidecar-kind.ts';

const initContainers = [{ name: 'migrate' }];
const specs = {
  'plain pod': {},
  'pod with an init container': { initContainers },
  'pod with an early probe': { initContainers: [{ name: 'db', startupProbe: { tcpSocket: { port: 1 } } }] },
  Job: { restartPolicy: 'Never' },
  'Job with an init container': { restartPolicy: 'Never', initContainers },
};
const served = { revisions: new Set(['1-26-0', '1-27-0']), tags: new Set<string>() };

for (const [name, before, revision, annotation, warnings] of [
  ['plain pod', 'classic', '1-27-0', undefined, 0],
  ['plain pod', 'native', '1-26-0', undefined, 0],
  ['pod with an init container', 'classic', '1-27-0', 'false', 1],
  ['pod with an init container', 'native', '1-26-0', 'true', 1],
  ['pod with an init container', 'native', '1-27-0', 'true', 0],
  ['pod with an early probe', 'classic', '1-27-0', undefined, 0],
  ['Job', 'classic', '1-26-0', undefined, 0],
  ['Job', 'native', '1-26-0', 'true', 1],
  ['Job with an init container', 'native', '1-26-0', 'true', 1],
  ['Job with an init container', 'outdated native', '1-26-0', 'true', 1],
  ['Job with an init container', 'classic', '1-27-0', 'false', 1],
  ['Job with an init container', 'outdated classic', '1-27-0', undefined, 0],
] as const)
  test(`a ${name} that was ${before} gets nativeSidecar ${annotation} with ${revision}`, () => {
    const pod = podSubject('shop', { metadata: { annotations: {} }, spec: specs[name] });
    const rules = { ...noRules({}).rules, assignmentOf: () => assigned('shop', revision) };
    const proven = { isNative: before.endsWith('native'), isGuarded: false, isOutdated: before.startsWith('outdated') };
    const found = keepSidecarKind(pod, revision, { rules, served, namespaceLabels: () => ({}) }, proven);
    const [value] = found.patch.map((each) => 'value' in each && each.value);
    assert.deepEqual([value, found.warnings.length], [annotation, warnings]);
  });

for (const [what, because, last, namespaceLabels, isKept] of [
  ['a hold', 'current', { chosenBy: '1-26-0' }, {}, true],
  ['a pod that kept its kind', 'young', {}, {}, true],
  ['a pod of the same revision', 'current', { chosenBy: '1-27-0' }, {}, false],
  ['a change of its CronJob', 'current', { isOutdated: true }, {}, false],
  ['a change to the CNI plugin', 'current', { losesNetwork: true }, {}, false],
  ['a rejection', 'rejected', {}, {}, false],
  ['a pod of its labelled namespace', 'current', { chosenBy: '1-26-0' }, { 'istio.io/rev': '1-26-0' }, false],
] as const)
  test(`after ${what}, a pod whose label stays keeps its classic sidecar: ${isKept}`, () => {
    const subject = podSubject('shop', { metadata: { annotations: {} }, spec: { initContainers } });
    const origin = { group: 'apps', kind: 'ReplicaSet', name: 'web', namespace: 'shop', uid: 'u', templateHash: '' };
    const provenKinds = { of: () => ({ isNative: false, isGuarded: false, isOutdated: false, ...last }) };
    const context = { ...noRules({}), served, namespaceLabels: () => namespaceLabels, provenKinds };
    const { patch } = changeOf({ subject, origin, label: '1-27-0' }, { kind: 'leave', because }, context, 0);
    assert.deepEqual(
      patch.map((each) => 'value' in each && each.value),
      isKept ? ['false'] : [],
    );
  });
