import assert from 'node:assert/strict';
import { test } from 'node:test';
import { discoveryText, hiddenNamespaces, undiscovered } from './discovery.ts';
import { lostSelections, withoutForeign } from './lost-selection.ts';

const namespaces = [
  { name: 'shop', labels: { mesh: 'all' } },
  { name: 'istio-system', labels: { 'istio.io/rev': 'a' } },
];
const limited = 'discoverySelectors: [{matchLabels: {mesh: all}}]';
const pods = { namespace: 'shop', before: {}, after: { 'istio.io/rev': 'b' } };

for (const [a, b, hidden, losesRoot] of [
  ['{}', limited, 'istio-system', true],
  ['{}', `${limited}\nrootNamespace: shop`, 'istio-system', false],
  ['{}', limited.replace(']', ', {matchLabels: {istio.io/rev: b}}]'), 'istio-system', true],
  [limited, limited, '', false],
  [limited, '{}', '', false],
] as const)
  test(`from ${a} to ${JSON.stringify(b)}, pods ${losesRoot ? 'lose' : 'do not lose'} the root namespace`, () => {
    const configMaps = Object.entries({ a, b }).map(([name, mesh]) => ({
      metadata: { name, namespace: 'istio-system', labels: { 'istio.io/rev': name } },
      data: { mesh },
    }));
    const lost = lostSelections(undiscovered(configMaps, namespaces), [pods], {
      versionOf: String,
      matches: () => true,
    });
    const messages = lost.map(
      ({ selecting }) => discoveryText(selecting.name, { namespaces: 'shop', pods: '' }).message,
    );
    assert.match(messages.join(), losesRoot ? /do not select Istio's root namespace/ : /^$/);
    assert.deepEqual(
      withoutForeign(
        lost.map(({ selecting }) => selecting),
        'shop',
      ),
      [],
      'a rollback goes on',
    );
    assert.equal(hiddenNamespaces(configMaps, { from: 'a', to: 'b' }, namespaces).join(), hidden);
  });

for (const [label, expected] of [
  ['replaced', ''],
  ['kept', 'shop'],
  ['removed', 'shop'],
] as const)
  test(`a revision that discovers only its own label ignores [${expected}] if the old label is ${label}`, () => {
    const data = { mesh: 'discoverySelectors: [{matchLabels: {istio.io/rev: 1-26-0}}]' };
    const configMap = { metadata: { name: 'istio', labels: { 'istio.io/rev': '1-26-0' } }, data };
    const lost = undiscovered([configMap], [{ name: 'shop', labels: { 'istio.io/rev': '1-25-2' } }], label);
    assert.equal(lost.flatMap((each) => each.namespaces).join(), expected);
  });
