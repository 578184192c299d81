import assert from 'node:assert/strict';
import { test } from 'node:test';
import { calicoNotSelector } from './calico-selector.ts';
import { selects, workloadSelector } from './selector.ts';

const labels = { 'istio.io/rev': '1-26-0' };

for (const operator of ['', 'Gt', 'not In', `${'not '.repeat(30_001)}In`]) {
  test(`the unknown operator "${operator.slice(0, 12)}" selects nothing`, () => {
    const selector = workloadSelector({ matchExpressions: [{ key: 'istio.io/rev', operator, values: ['other'] }] });
    assert.equal(selects(selector, labels), false);
  });
}

const negations: readonly (readonly [text: string, isSelected: boolean])[] = [
  ["istio.io/rev starts with '1-26'", false],
  ["istio.io/rev starts with '1-25'", true],
  ["istio.io/rev ends with '-0'", false],
  ["istio.io/rev ends with '-1'", true],
  ["istio.io/rev contains '26'", false],
  ["istio.io/rev contains '25'", true],
];
for (const [text, isSelected] of negations)
  test(`notSelector ${text}`, () => assert.equal(selects(calicoNotSelector(text), labels), isSelected));
