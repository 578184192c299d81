import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { decodeUtf8, encodeUtf8 } from './utf8.ts';

test('encodeUtf8 agrees with TextEncoder on every text', async () => {
  const texts = fc.string({ unit: 'binary' });
  await fc.assert(fc.property(texts, (text) => assert.deepEqual(encodeUtf8(text), new TextEncoder().encode(text))));
  assert.deepEqual([...encodeUtf8('\ud800x')], [0xef, 0xbf, 0xbd, 0x78]);
});

test('decodeUtf8 agrees with TextDecoder on valid bytes, and returns a text for all others', async () => {
  const decoder = new TextDecoder('utf-8', { ignoreBOM: true });
  await fc.assert(
    fc.property(fc.string({ unit: 'binary' }), (text) => {
      const bytes = new TextEncoder().encode(text);
      assert.equal(decodeUtf8(bytes), decoder.decode(bytes));
    }),
  );
  await fc.assert(fc.property(fc.uint8Array(), (bytes) => assert.ok(decodeUtf8(bytes).length <= bytes.length)));
  for (const bytes of [
    [0xc0, 0x80],
    [0xed, 0xa0, 0x80],
    [0xf5, 0x80],
    [0xe2, 0x82],
    [0xf4, 0x90, 0x80, 0x80],
  ])
    assert.equal(decodeUtf8(Uint8Array.from(bytes)), '\ufffd'.repeat(bytes.length));
});
