import assert from 'node:assert/strict';
import { test } from 'node:test';
import { defaultFleet } from '../../core/rollout/fleet/index.ts';
import type { Cloud } from '../../ports/cloud.ts';
import { type Inputs, machineSources, podSources } from './sources.ts';

test('machines get the revision that a revision tag stands for', async () => {
  const inputs = {
    cluster: { send: () => Promise.resolve({ status: 404, body: {} }) },
    caches: { tags: () => new Map([['prod', '1-25-2']]), served: () => new Set(['1-25-2']) },
    readRules: () => ({ fleet: defaultFleet, targetOf: (revision: string) => ({ revision }) }),
  };
  const { targetOf } = await machineSources(inputs as unknown as Inputs, {} as Cloud).readRules();
  assert.deepEqual(['prod', '1-26-0'].map(targetOf), ['1-25-2', '1-26-0']);
});

test('a hold reads the network policies of its own and of the root namespace, but not those of other tenants', async () => {
  const selecting = { spec: { podSelector: { matchLabels: { 'istio.io/rev': 'a' } } } };
  const send = ({ path }: { readonly path: string }) => {
    const [, namespace] = /^\/apis\/networking.k8s.io\/v1\/namespaces\/(.*)\/networkpolicies/.exec(path) ?? [];
    const items = namespace === undefined ? [] : [{ metadata: { name: 'x', namespace }, ...selecting }];
    const isOfAll = !/\/namespaces\/|\/mutatingwebhook/.test(path);
    return Promise.resolve({ status: isOfAll ? 500 : 200, body: { items } });
  };
  const [caches, readRules] = [{ pods: { groups: () => [] } }, () => ({ files: { fleet: defaultFleet } })];
  const { readSelecting } = podSources({ cluster: { send }, caches, readRules, nowMs: () => 0 } as unknown as Inputs);
  const found = await readSelecting('shop', true);
  assert.equal(found.map(({ namespace }) => namespace).join(), 'shop,istio-system');
  await assert.rejects(readSelecting('shop', false), /HTTP 500/);
});

test('an outage of a custom kind stops upgrades in the namespaces of its pods, but no hold', async () => {
  const send = async ({ path }: { readonly path: string }) => ({
    status: path.includes('kruise') ? 500 : 200,
    body: { items: [] },
  });
  const type = { apiVersion: 'apps.kruise.io/v1beta1', kind: 'StatefulSet' };
  const groups = [
    { metadata: { namespace: 'shop', ownerReferences: [type] } },
    { metadata: { namespace: 'other', ownerReferences: [{ kind: 'StatefulSet' }] } },
  ];
  const readRules = () => ({ files: { fleet: { kinds: [{ ...type, template: '/spec/template' }] } } });
  const inputs = { cluster: { send }, caches: { pods: { groups: () => groups } }, readRules, nowMs: () => 0 };
  const { readSelecting } = podSources(inputs as unknown as Inputs);
  await assert.rejects(readSelecting('shop', false), /500/);
  assert.deepEqual([await readSelecting('shop', true), await readSelecting('other', false)], [[], []]);
});
