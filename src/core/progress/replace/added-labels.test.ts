import assert from 'node:assert/strict';
import { test } from 'node:test';
import { addedLabelRefusal } from './added-labels.ts';
import { podOf } from './testing/example.ts';

const zone = { 'topology.kubernetes.io/zone': 'a' };
const metadata = { name: 'x', namespace: 'shop' };
const policyFor = (namespace: string) => {
  const namespaceSelector = { matchLabels: { 'kubernetes.io/metadata.name': namespace } };
  const from = [{ namespaceSelector, podSelector: { matchLabels: { role: 'leader' } } }];
  return { apiVersion: 'networking.k8s.io/v1', kind: 'NetworkPolicy', metadata, spec: { ingress: [{ from }] } };
};

for (const [what, object, isRefused] of [
  ['a policy for the leader of its namespace', policyFor('shop'), true],
  ['a policy for the leader of another namespace', policyFor('bank'), false],
  ['a Service for one zone', { apiVersion: 'v1', kind: 'Service', metadata, spec: { selector: zone } }, false],
] as const)
  test(`${what} ${isRefused ? 'stops' : 'does not stop'} the replacement of a leader`, () => {
    const pod = podOf('old', true, { labels: { role: 'leader', ...zone } });
    assert.equal(addedLabelRefusal(pod, podOf('new', true), object) !== undefined, isRefused);
  });

test('an object is searched once for all added labels of a pod', () => {
  const labels = Object.fromEntries(Array.from({ length: 100 }, (_, i) => [`k${i}`, 'x']));
  let searches = 0;
  const spec = {
    get podSelector() {
      searches++;
      return {};
    },
  };
  addedLabelRefusal(podOf('old', true, { labels }), podOf('new', true), { kind: 'NetworkPolicy', metadata, spec });
  assert.equal(searches, 1);
});
