import assert from 'node:assert/strict';
import { test } from 'node:test';
import { replacedKey, topControllers } from './top-controllers.ts';

const ownedBy = (kind: string, name: string) => ({ ownerReferences: [{ kind, name, controller: true }] });
const replaced = { annotations: { [replacedKey]: '{"deployment":"cart"}' } };
const controllerOf = topControllers([{ metadata: { name: 'web-1', ...ownedBy('Deployment', 'web') } }]);

for (const [title, metadata, expected] of [
  ['of a Deployment', ownedBy('ReplicaSet', 'web-1'), 'Deployment/web'],
  ['of a bare ReplicaSet', ownedBy('ReplicaSet', 'bare'), 'ReplicaSet/bare'],
  ['that is being replaced', replaced, 'Deployment/cart'],
  ['with an owner and a copied record', { ...replaced, ...ownedBy('Job', 'once') }, 'Job/once'],
  ['with an invalid record', { annotations: { [replacedKey]: '[' } }, 'Pod/a'],
] as const)
  test(`a pod ${title} belongs to ${expected}`, () => {
    const { kind, name } = controllerOf({ metadata: { name: 'a', ...metadata } });
    assert.equal(`${kind}/${name}`, expected);
  });

test('kind, name and uid of a controller have at most 253 characters', () => {
  const owner = (length: number) => ({ kind: 'k'.repeat(length), name: 'n'.repeat(length), uid: 'u'.repeat(length) });
  const ownerReferences = [{ ...owner(254), controller: true }];
  assert.deepEqual(controllerOf({ metadata: { name: 'a', ownerReferences } }), owner(253));
});
