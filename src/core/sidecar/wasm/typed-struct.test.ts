import assert from 'node:assert/strict';
import { test } from 'node:test';
import { encode } from '../../formats/wire/index.ts';
import { readExtension } from './extension.ts';
import { typedStructType } from './typed-struct.ts';

function structOf(object: object): Uint8Array {
  const encodeValue = (value: unknown): Uint8Array => {
    if (typeof value === 'object') return encode([5, structOf(value ?? {})]);
    return typeof value === 'boolean' ? encode([4, value]) : encode([3, value as string]);
  };
  return encode(
    ...Object.entries(object).map(([key, value]) => [1, encode([1, key], [2, encodeValue(value)])] as const),
  );
}

function resourceOf(config: object, filter = 'wasm.v3.Wasm'): Uint8Array {
  const typedStruct = encode(
    [1, `type.googleapis.com/envoy.extensions.filters.http.${filter}`],
    [2, structOf({ config })],
  );
  return encode([2, encode([1, 'auth'], [2, encode([1, typedStructType], [2, typedStruct])])]);
}

const uri = 'https://example.test/auth.wasm';
const local = { local: { filename: '/data/a.wasm' } };
const forms = [
  ['vm_config', {}, { http_uri: { uri } }, { timeoutMs: 5000, sha256: '' }, false],
  ['vm_config', { fail_open: true }, { http_uri: { uri }, sha256: 'ab' }, { sha256: 'ab' }, true],
  ['vmConfig', { failurePolicy: 'FAIL_OPEN' }, { httpUri: { uri, timeout: '10s' } }, { timeoutMs: 10_000 }, true],
] as const;
for (const [key, settings, remote, module, passes] of forms)
  test(`a remote module in a TypedStruct becomes a local one: ${JSON.stringify({ ...settings, remote })}`, () => {
    const withCode = (code: object) => resourceOf({ ...settings, [key]: { vm_id: 'a', code } });
    const extension = readExtension(withCode({ remote }));
    assert.partialDeepStrictEqual(extension, { module: { url: uri, ...module }, fallback: { passes } });
    assert.deepEqual(extension.kind === 'remote' && extension.withLocalModule('/data/a.wasm'), withCode(local));
  });

test('a local module and another filter in a TypedStruct stay as they are', () => {
  assert.equal(readExtension(resourceOf({ vm_config: { code: local } })).kind, 'other');
  assert.equal(readExtension(resourceOf({ vm_config: { code: { remote: {} } } }, 'lua.v3.Lua')).kind, 'other');
});
