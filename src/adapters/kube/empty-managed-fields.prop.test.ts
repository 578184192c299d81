import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { emptyManagedFields } from './empty-managed-fields.ts';

const text = fc.string({
  unit: fc.constantFrom('"', '\\', '[', ']', '{', ':', '\n', 'é', 'managedFields', '"managedFields":['),
});
const texts = fc.dictionary(text, text);
const entry = fc.record({ manager: text, fieldsV1: fc.dictionary(text, fc.constant({})) });
const metadata = fc.record({
  labels: texts,
  managedFields: fc.array(entry),
  finalizers: fc.array(text),
  annotations: texts,
});

test('only managedFields are emptied, whatever the strings contain', async () => {
  await fc.assert(
    fc.property(fc.array(metadata), (items) => {
      const expected = items.map((item) => ({ ...item, managedFields: [] }));
      assert.equal(emptyManagedFields(JSON.stringify(items)), JSON.stringify(expected));
    }),
  );
});

test('managedFields that contain a list are kept', () => {
  const json = JSON.stringify({ managedFields: [{ later: [1] }] });
  assert.equal(emptyManagedFields(json), json);
});
