import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readKindSelectors } from './kind-selectors.ts';

const kinds = [{ apiVersion: 'apps.kruise.io/v1alpha1', kind: 'CloneSet', template: '/spec/template' }];
const cloneSet = {
  metadata: { namespace: 'shop', name: 'web' },
  spec: { selector: { matchLabels: { 'istio.io/rev': '1-25-2' } } },
};
const bodies: Readonly<Record<string, object>> = {
  '/apis/apps.kruise.io/v1alpha1': { resources: [{ name: 'clonesets', kind: 'CloneSet', namespaced: true }] },
  '/apis/apps.kruise.io/v1alpha1/namespaces/shop/clonesets': { metadata: {}, items: [cloneSet] },
};

for (const [namespace, kind, expected] of [
  ['shop', 'CloneSet', ['CloneSet/web']],
  ['shop', 'ReplicaSet', []],
  ['other', 'CloneSet', []],
] as const)
  test(`with pods of a ${kind} in ${namespace}, the mover finds ${expected.length} selectors of kinds in shop`, async () => {
    const send = async ({ path }: { readonly path: string }) => ({
      status: 200,
      body: bodies[path.split('?')[0] ?? ''],
    });
    const metadata = { namespace, ownerReferences: [{ kind, name: 'web', controller: true }] };
    const pods = [{ metadata, revision: '1-25-2', names: new Map() }];
    const found = await readKindSelectors({ send }, 'shop', { kinds, pods });
    assert.deepEqual(
      found.map((each) => `${each.kind}/${each.name}`),
      expected,
    );
  });
