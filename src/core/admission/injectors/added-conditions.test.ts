import assert from 'node:assert/strict';
import { test } from 'node:test';
import { addedConditions } from './added-conditions.ts';
import type { Webhook } from './configuration.ts';
import { switchedOff } from './switched-off.ts';

const name = 'kubernetes.io/metadata.name';
const usual: Webhook = {
  name: 'rev.object.sidecar-injector.istio.io',
  rules: [{ operations: ['CREATE'], resources: ['pods'] }],
  objectSelector: { matchLabels: { 'istio.io/rev': 'a' } },
};
const without = (key: string, ...values: string[]) => ({
  namespaceSelector: { matchExpressions: [{ key, operator: 'NotIn', values }] },
});
const own = { metadata: { name: 'own' }, webhooks: [{ name: 'rev.object.inject.fairway.dev', ...without('by', 'a') }] };
const optIn = { objectSelector: { matchLabels: { 'sidecar.istio.io/inject': 'true' } } };
const noSpark = { ...usual.objectSelector, matchExpressions: [{ key: 'spark-role', operator: 'DoesNotExist' }] };

const rows: readonly (readonly [what: string, change: Partial<Webhook>, conditions: readonly string[]])[] = [
  ["Istio's chart", without(name, 'kube-system', 'kube-public'), []],
  ['an excluded namespace', without(name, 'kube-system', 'db'), [`namespaces with ${name} NotIn db`]],
  ['a label of namespaces', { namespaceSelector: { matchLabels: { team: 'a' } } }, ['namespaces with team In a']],
  ['excluded pods', { objectSelector: noSpark }, ['pods with spark-role DoesNotExist']],
  ['a match condition', { matchConditions: [{ name: 'no-jobs' }] }, ['the match condition no-jobs']],
  ['the exclusion of AKS', without('kubernetes.azure.com/managedby', 'aks'), []],
  ["an exclusion that Fairway's injector has too", without('by', 'a', 'b'), ['namespaces with by NotIn b']],
  ['an added opt-in', optIn, ['pods with sidecar.istio.io/inject In true']],
  ["the chart's opt-in", { ...optIn, name: 'object.sidecar-injector.istio.io' }, []],
  ['an injector that is switched off', switchedOff, []],
];
for (const [what, change, conditions] of rows)
  test(`added conditions of ${what}`, () => {
    const istiods = { metadata: { name: 'istiods' }, webhooks: [usual, { ...usual, ...change }] };
    assert.deepEqual(addedConditions([istiods], own), conditions);
  });
