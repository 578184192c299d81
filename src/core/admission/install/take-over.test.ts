import assert from 'node:assert/strict';
import { test } from 'node:test';
import { giveBack, type Operation, takeOver } from './take-over.ts';

const configuration = {
  metadata: { name: 'istio-sidecar-injector-a-1', resourceVersion: '7', annotations: { other: 'kept' } },
  webhooks: [
    { name: 'rev.namespace', namespaceSelector: { matchLabels: { 'istio.io/rev': 'a-1' } }, objectSelector: {} },
    {
      name: 'rev.object',
      objectSelector: { matchExpressions: [{ key: 'istio.io/rev', operator: 'In', values: ['a-1'] }] },
    },
  ],
};

/** Applies the operations of RFC 6902 that these patches use. */
function apply(object: object, operations: readonly Operation[]): typeof configuration {
  const result = structuredClone(object) as Record<string, unknown>;
  for (const { op, path, value } of operations) {
    const keys = path.split('/').slice(1);
    const last = keys.pop() ?? '';
    const parent = keys.reduce<unknown>((at, key) => (at as Record<string, unknown>)[key], result) as Record<
      string,
      unknown
    >;
    if (op === 'test') assert.deepEqual(parent[last], value);
    else parent[last] = value;
  }
  return result as typeof configuration;
}

test('after take-over the selectors match nothing, after give-back they are as before', () => {
  const patched = takeOver(configuration);
  assert.ok(patched.kind === 'patch');
  const off = apply(configuration, patched.patch);
  for (const { namespaceSelector, objectSelector } of off.webhooks)
    for (const selector of [namespaceSelector, objectSelector])
      assert.deepEqual(selector, { matchLabels: { 'fairway.dev/taken-over': 'never-match' } });
  const restored = giveBack(off);
  assert.ok(restored.kind === 'patch');
  const [first, second] = configuration.webhooks;
  assert.deepEqual(apply(off, restored.patch), {
    ...configuration,
    webhooks: [first, { ...second, namespaceSelector: {} }],
  });
});

type Changed = Extract<ReturnType<typeof takeOver>, { kind: 'patch' }>;
const changed = (result: ReturnType<typeof takeOver>): Changed['patch'] => {
  assert.ok(result.kind === 'patch', result.kind);
  return result.patch;
};
const off = apply(configuration, changed(takeOver(configuration)));
const never = { matchLabels: { 'fairway.dev/taken-over': 'never-match' } };

test('a second call changes nothing', () => {
  assert.deepEqual(takeOver(off), { kind: 'unchanged' });
  assert.deepEqual(giveBack(configuration), { kind: 'unchanged' });
});

test('give-back leaves a webhook that was added later, and take-over switches it off too', () => {
  const added = { name: 'new', namespaceSelector: {}, objectSelector: { matchLabels: { x: 'y' } } };
  const more = { ...off, webhooks: [added, ...off.webhooks] } as typeof off;
  assert.deepEqual(apply(more, changed(giveBack(more))).webhooks[0], added);
  const again = apply(more, changed(takeOver(more)));
  for (const each of again.webhooks) assert.deepEqual([each.namespaceSelector, each.objectSelector], [never, never]);
  const restored = apply(again, changed(giveBack(again)));
  assert.deepEqual(restored.webhooks, [added, ...apply(off, changed(giveBack(off))).webhooks]);
});

test('selectors that a chart restored are replaced again, and give-back restores the latest ones', () => {
  const [first, second] = off.webhooks;
  const written = { matchLabels: { 'istio.io/rev': 'a-1', more: 'since' } };
  const back = {
    ...off,
    webhooks: [{ ...first, namespaceSelector: written, objectSelector: {} }, second],
  } as typeof off;
  assert.deepEqual(apply(back, changed(giveBack(back))).webhooks[0]?.namespaceSelector, written);
  const again = apply(back, changed(takeOver(back)));
  for (const each of again.webhooks) assert.deepEqual([each.namespaceSelector, each.objectSelector], [never, never]);
  const restored = apply(again, changed(giveBack(again)));
  assert.deepEqual(restored.webhooks[0]?.namespaceSelector, written);
  assert.deepEqual(restored.webhooks[1]?.objectSelector, configuration.webhooks[1]?.objectSelector);
});

test('selectors that a chart merged in do not switch the webhook on, and give-back keeps them without the mark', () => {
  const [first, second] = off.webhooks;
  const expressions = [{ key: 'istio.io/rev', operator: 'In', values: ['a-1'] }];
  const merged = { ...first, namespaceSelector: { ...never, matchExpressions: expressions } };
  const after = { ...off, webhooks: [merged, second] } as typeof off;
  assert.deepEqual(takeOver(after), { kind: 'unchanged' });
  const [restored] = apply(after, changed(giveBack(after))).webhooks;
  assert.deepEqual([restored?.namespaceSelector, restored?.objectSelector], [{ matchExpressions: expressions }, {}]);
});

for (const key of ['kubernetes.azure.com/managedby', 'istio.io/rev'])
  test(`an exclusion by ${key} that was added since does not replace the saved selectors`, () => {
    const matchExpressions = [{ key, operator: 'NotIn', values: ['aks'] }];
    const webhooks = off.webhooks.map((each) => ({ ...each, namespaceSelector: { ...never, matchExpressions } }));
    const after = { ...off, webhooks } as unknown as typeof off;
    const [first, second] = configuration.webhooks;
    assert.deepEqual(apply(after, changed(giveBack(after))).webhooks, [
      { ...first, namespaceSelector: { ...first?.namespaceSelector, matchExpressions } },
      { ...second, namespaceSelector: { matchExpressions } },
    ]);
  });

test('unknown selectors are an error', () => {
  for (const annotations of [{}, { 'fairway.dev/selectors-before-take-over': 'no JSON' }])
    assert.deepEqual(giveBack({ ...off, metadata: { ...off.metadata, annotations } }), {
      kind: 'lost',
      webhook: 'rev.namespace',
    });
});
