import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { JsonObject } from '../../std/json.ts';
import { rollOutOf } from './outdated-template.ts';
import { injectedPod } from './testing/pod.ts';

const labels = { 'pod-template-generation': '1', 'controller-revision-hash': 'web-a' };
const daemonSet = (generation: string, updatedNumberScheduled: number, spec: JsonObject = {}) => ({
  metadata: { annotations: { 'deprecated.daemonset.template.generation': generation } },
  spec,
  status: { currentNumberScheduled: 3, updatedNumberScheduled },
});
const statefulSet = (updateRevision: string, spec: JsonObject = {}) => ({
  spec: { podManagementPolicy: 'Parallel', ...spec },
  status: { updateRevision },
});
const partition = (at: number) => ({ updateStrategy: { rollingUpdate: { partition: at } } });
const onDelete = { updateStrategy: { type: 'OnDelete' } };

for (const [kind, what, object, isReplaced] of [
  ['DaemonSet', 'a stuck roll-out', daemonSet('2', 1), true],
  ['DaemonSet', 'a roll-out that has reached the pod', daemonSet('1', 1), false],
  ['DaemonSet', 'a roll-out that was undone', daemonSet('3', 3), false],
  ['DaemonSet', 'OnDelete', daemonSet('2', 0, onDelete), false],
  ['StatefulSet', 'a stuck roll-out', statefulSet('web-b'), true],
  ['StatefulSet', 'no roll-out', statefulSet('web-a'), false],
  ['StatefulSet', 'OrderedReady', statefulSet('web-b', { podManagementPolicy: 'OrderedReady' }), false],
  ['StatefulSet', 'OnDelete', statefulSet('web-b', onDelete), false],
  ['StatefulSet', 'a partition at the pod', statefulSet('web-b', partition(2)), true],
  ['StatefulSet', 'a partition above the pod', statefulSet('web-b', partition(3)), false],
  ['StatefulSet', 'a later first ordinal', statefulSet('web-b', { ...partition(2), ordinals: { start: 1 } }), false],
] as const)
  test(`a ${kind} with ${what} ${isReplaced ? 'replaces' : 'keeps'} a pod that is not ready`, () => {
    const ownerReferences = [{ kind, name: 'web', controller: true }];
    const pod = injectedPod('old', { metadata: { name: 'web-2', labels, ownerReferences } });
    assert.equal(rollOutOf(pod, object).obstacle !== undefined, isReplaced);
  });
