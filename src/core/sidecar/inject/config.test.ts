import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseInjector } from './config.ts';

const parsed = (config: string) => parseInjector({ config, values: '', mesh: '' });

test('injected annotations without quotes become strings', () => {
  assert.deepEqual(parsed('injectedAnnotations: {a: true, b: 80}').injectedAnnotations, { a: 'true', b: '80' });
});

test('the values of a selector without quotes become strings', () => {
  const selector = '{matchLabels: {a: true}, matchExpressions: [{key: b, operator: In, values: [1]}]}';
  assert.deepEqual(parsed(`alwaysInjectSelector: [${selector}]`).alwaysInject, [
    { matchLabels: { a: 'true' }, matchExpressions: [{ key: 'b', operator: 'In', values: ['1'] }] },
  ]);
});

for (const [term, count] of [
  ['operator: Exists', 1],
  ['operator: NotIn, values: [b]', 1],
  ['operator: Exists, values: [b]', 0],
  ['operator: NotIn', 0],
  ['operator: NotIn, values: [b*]', 0],
] as const)
  test(`a selector with ${term} is ${count === 0 ? 'ignored' : 'used'}`, () => {
    assert.equal(parsed(`neverInjectSelector: [{matchExpressions: [{key: a, ${term}}]}]`).neverInject.length, count);
  });

const withCni = (enabled: string) =>
  parseInjector({ config: '', values: `pilot: {cni: {enabled: ${enabled}}}`, mesh: '' });

for (const enabled of ['"false"', '"true"', '0'])
  test(`a switch with the value ${enabled} is rejected`, () => {
    assert.throws(() => withCni(enabled), /the values: pilot\.cni\.enabled: want true or false/);
  });

for (const enabled of [true, false, null])
  test(`a switch may be ${enabled}`, () => {
    assert.deepEqual(withCni(String(enabled)).values, { pilot: { cni: { enabled } } });
  });
