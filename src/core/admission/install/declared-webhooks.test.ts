import assert from 'node:assert/strict';
import { test } from 'node:test';
import { awaitsSuccessor, declaredWebhooksKey, isRolledOut, missingWebhooks } from './declared-webhooks.ts';

const metadata = { annotations: { [declaredWebhooksKey]: '- {name: a, clientConfig: {service: {name: s}}}\n' } };
const webhook = { name: 'a', clientConfig: { service: { name: 's', port: 443 }, caBundle: 'old' } };
const missing = [{ name: 'a', clientConfig: { service: { name: 's' }, caBundle: 'CA' } }];
const configurations: readonly (readonly [what: string, configuration: object, result: unknown])[] = [
  ['without a declaration', { metadata: {}, webhooks: [] }, undefined],
  ['without webhooks', { metadata }, missing],
  ['with the declared webhooks and defaults', { metadata, webhooks: [webhook] }, undefined],
  ['with another webhook', { metadata, webhooks: [{ ...webhook, name: 'b' }] }, missing],
  ['with one webhook too many', { metadata, webhooks: [webhook, webhook] }, missing],
];
for (const [what, configuration, result] of configurations)
  test(`missing webhooks of a configuration ${what}`, () =>
    assert.deepEqual(missingWebhooks(configuration, 'CA'), result));

test('exclusions that another program has appended to a namespaceSelector stay', () => {
  const webhookWith = (...keys: string[]) => ({
    ...webhook,
    namespaceSelector: { matchExpressions: keys.map((key) => ({ key })) },
  });
  const annotations = { [declaredWebhooksKey]: JSON.stringify([webhookWith('a')]) };
  const isMissing = (...keys: string[]) =>
    missingWebhooks({ metadata: { annotations }, webhooks: [webhookWith(...keys)] }, 'CA') !== undefined;
  assert.deepEqual([isMissing('a', 'aks'), isMissing('aks'), isMissing()], [false, true, true]);
});

function injector(declared: string, actual: string): object {
  const webhooksOf = (names: string) => Array.from(names, (name) => ({ ...webhook, name }));
  const annotations = { [declaredWebhooksKey]: JSON.stringify(webhooksOf(declared)) };
  return { metadata: { annotations }, webhooks: webhooksOf(actual) };
}

// `r` is the webhook of each revision, `d` that of the default revision.
const successors: readonly (readonly [what: string, other: object | undefined, waits: boolean])[] = [
  ['has no webhooks yet', injector('rd', ''), true],
  ['has only its own webhook', injector('rd', 'r'), true],
  ['cannot be read', undefined, true],
  ['has the webhook', injector('rd', 'rd'), false],
  ['does not declare the webhook', injector('r', ''), false],
];
for (const [what, other, waits] of successors)
  test(`the old default revision ${waits ? 'keeps' : 'loses'} its webhook if another one ${what}`, () => {
    const [old, fresh] = [injector('r', 'rd'), injector('r', '')];
    assert.deepEqual([awaitsSuccessor(old, [old, other]), awaitsSuccessor(fresh, [fresh, other])], [waits, false]);
  });

const complete = { observedGeneration: 2, replicas: 2, updatedReplicas: 2, availableReplicas: 2 };
const statuses: readonly (readonly [what: string, status: object | undefined, result: boolean])[] = [
  ['complete', complete, true],
  ['without a status', undefined, false],
  ['whose last change was not seen yet', { ...complete, observedGeneration: 1 }, false],
  ['with an old pod', { ...complete, replicas: 3, availableReplicas: 3 }, false],
  ['with a pod that is not available', { ...complete, availableReplicas: 1 }, false],
  ['with a pod that terminates', { ...complete, terminatingReplicas: 1 }, false],
];
for (const [what, status, result] of statuses)
  test(`is a Deployment rolled out that is ${what}`, () =>
    assert.equal(isRolledOut({ metadata: { generation: 2 }, spec: { replicas: 2 }, status }), result));
