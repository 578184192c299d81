import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { JsonObject } from '../../std/json.ts';
import { adoptionRefusal, claimRefusal, selectingRefusal, workloadRefusal } from './refusal.ts';
import { type Changes, example, labels, podOf } from './testing/example.ts';

const workload = (changes: Changes) => workloadRefusal(example(changes));
const surge = (maxSurge: number | string) => workload({ spec: { strategy: { rollingUpdate: { maxSurge } } } });
const claim = (...accessModes: string[]) => claimRefusal({ spec: { accessModes } });
const selecting = (kind: string, spec: JsonObject) => selectingRefusal(podOf('a'), [{ kind, spec }]);
const adopting = (kind: string, selector: JsonObject, status: JsonObject = {}) =>
  adoptionRefusal(podOf('a'), { kind, spec: { selector }, status });
const budget = (desiredHealthy: number, spec: JsonObject = {}) => ({
  kind: 'PodDisruptionBudget',
  spec: { selector: {}, ...spec },
  status: { currentHealthy: 2, desiredHealthy },
});
const unready = podOf('b', false);
const withoutHash = { matchExpressions: [{ key: 'pod-template-hash', operator: 'DoesNotExist' }] };
const none = /^allowed$/;

for (const [title, refusal, expected] of [
  ['maxSurge 1%', surge('1%'), none],
  ['maxSurge 0', surge(0), /maxSurge/],
  ['maxSurge 0%', surge('0%'), /maxSurge/],
  ['Recreate', workload({ spec: { strategy: { type: 'Recreate' } } }), /Recreate/],
  ['a host port', workload({ podSpec: { initContainers: [{ ports: [{ hostPort: 80 }] }] } }), /host ports/],
  ['the host network', workload({ podSpec: { hostNetwork: true } }), /host ports/],
  ['a disk', workload({ podSpec: { volumes: [{ name: 'data', iscsi: {} }] } }), /disk data/],
  ['an adopted pod', workload({ pod: podOf('a', true, { generateName: 'x-' }) }), /has created/],
  ['a paused Deployment', workload({ spec: { paused: true } }), /paused/],
  ['an unobserved deploy', workload({ status: { observedGeneration: 0 } }), /rolling out/],
  ['a roll-out', workload({ status: { updatedReplicas: 1 } }), /rolling out/],
  ['a pod of an old ReplicaSet', workload({ setReplicas: 0 }), /rolling out/],
  ['a ready pod beside an unready one', workload({ others: [unready] }), /not available/],
  ['an unready pod beside another', workload({ pod: podOf('a', false), others: [unready] }), none],
  ['ReadWriteOncePod', claim('ReadWriteOncePod'), /ReadWriteOncePod/],
  ['ReadWriteMany', claim('ReadWriteOnce', 'ReadWriteMany'), none],
  ['ReadOnlyMany', claim('ReadOnlyMany'), none],
  ['a subset by the hash', selecting('DestinationRule', { subsets: [{ labels }] }), /^DestinationRule/],
  ['a policy for pods without a hash', selecting('NetworkPolicy', { podSelector: withoutHash }), /^NetworkPolicy/],
  ['a Service for another hash', selecting('Service', { selector: { 'pod-template-hash': 'h2' } }), none],
  ['a DaemonSet with fewer labels', adopting('DaemonSet', { matchLabels: { app: 'web' } }), /DaemonSet .*adopt/],
  ['a ReplicationController with fewer labels', adopting('ReplicationController', { app: 'web' }), /adopt/],
  ['a DaemonSet with another label', adopting('DaemonSet', { matchLabels: { app: 'web', part: 'agent' } }), none],
  ['a finished Job', adopting('Job', { app: 'web' }, { conditions: [{ type: 'Complete', status: 'True' }] }), none],
  ["the pod's own ReplicaSet", adopting('ReplicaSet', { matchLabels: labels }), none],
  ['a budget that is just met', selectingRefusal(podOf('a'), [budget(2)]), none],
  ['a budget that is not met', selectingRefusal(podOf('a'), [budget(3)]), /too few/],
  ['a budget that the new pod meets', selectingRefusal(unready, [budget(3)]), none],
  ['AlwaysAllow', selectingRefusal(unready, [budget(9, { unhealthyPodEvictionPolicy: 'AlwaysAllow' })]), none],
  ['two budgets', selectingRefusal(podOf('a'), [budget(1), budget(1)]), /both select/],
] as const)
  test(`${title} is ${expected === none ? 'allowed' : 'refused'}`, () =>
    assert.match(refusal?.because ?? 'allowed', expected));
