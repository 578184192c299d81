import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Labels } from '../../workload/index.ts';
import type { Injector } from './configuration.ts';
import { skipsNamespace } from './limited.ts';

const [rev, name] = ['istio.io/rev', 'kubernetes.io/metadata.name'];

/** The two webhooks of a revision. Both exclude the namespace `excluded`. */
function webhooksOf(configuration: string, revision: string, excluded: string): readonly Injector[] {
  const shared = { configuration, webhook: '', revision, tag: undefined, server: 'system' };
  const others = { key: name, operator: 'NotIn', values: [excluded] };
  const [labelled, plain] = [{ matchLabels: { [rev]: revision } }, { key: rev, operator: 'DoesNotExist' }];
  return [
    { ...shared, namespaceSelector: { ...labelled, matchExpressions: [others] }, objectSelector: {} },
    { ...shared, namespaceSelector: { matchExpressions: [plain, others] }, objectSelector: labelled },
  ];
}

const rows: readonly (readonly [
  what: string,
  configuration: string,
  excluded: string,
  namespace: Labels,
  isSkipped: boolean,
])[] = [
  ['a selected namespace', 'istio-b', 'lab', { [name]: 'shop', [rev]: 'a' }, false],
  ['an excluded namespace', 'istio-b', 'shop', { [name]: 'shop' }, true],
  ['an excluded namespace with the label of another revision', 'istio-b', 'shop', { [name]: 'shop', [rev]: 'a' }, true],
  ['a namespace that all revisions exclude', 'istio-b', 'never', { [name]: 'never' }, false],
  ["the namespace of Fairway's server", 'istio-fairway-inject-b', 'system', { [name]: 'system' }, false],
];
for (const [what, configuration, excluded, namespace, isSkipped] of rows)
  test(`${what} ${isSkipped ? 'counts' : 'does not count'} as skipped`, () => {
    const injectors = [...webhooksOf('istio-a', 'a', 'never'), ...webhooksOf(configuration, 'b', excluded)];
    assert.equal(skipsNamespace(injectors, namespace, 'b'), isSkipped);
  });
