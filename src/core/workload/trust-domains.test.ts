import assert from 'node:assert/strict';
import { test } from 'node:test';
import { distrustProblem } from './trust-domains.ts';

const mesh = (revision: string, text: string, namespace = 'istio-system') => ({
  metadata: { name: `istio-${revision}`, namespace, labels: { 'istio.io/rev': revision } },
  data: { mesh: text },
});
const other = 'trustDomain: other.local';

for (const [what, a, b, isRefused] of [
  ['the default domain, written in one revision', '{}', 'trustDomain: cluster.local', false],
  ['two domains', '{}', other, true],
  ['an alias only in the new revision', '{}', `${other}\ntrustDomainAliases: [cluster.local]`, true],
  ['an alias only in the old revision', 'trustDomainAliases: [other.local]', other, true],
  ['aliases in both', 'trustDomainAliases: [other.local]', `${other}\ntrustDomainAliases: [cluster.local]`, false],
  ['an invalid configuration', '{', other, false],
] as const)
  test(`with ${what}, proxies ${isRefused ? 'reject' : 'are taken to accept'} each other`, () => {
    const problem = distrustProblem([mesh('a', a), mesh('b', b)], { from: 'a', to: 'b' });
    assert.equal(problem?.path, isRefused ? 'istio-system/ConfigMap/istio-b' : undefined);
  });

test('a revision that is gone, or that two control planes have, is not compared', () => {
  const change = { from: 'a', to: 'b' };
  assert.equal(distrustProblem([mesh('b', other)], change), undefined);
  assert.equal(distrustProblem([mesh('a', '{}'), mesh('b', other), mesh('b', '{}', 'second')], change), undefined);
});
