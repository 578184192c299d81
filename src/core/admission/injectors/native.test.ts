import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nativeFindings, nativeSidecarMode } from './native.ts';

const rows: readonly (readonly [setting: string | undefined, version: string | undefined, mode: string])[] = [
  [undefined, '1.26.4', 'never'],
  [undefined, '1.27.0', 'auto'],
  [undefined, undefined, 'auto'],
  ['true', '1.24.5', 'always'],
  ['auto', '1.24.5', 'never'],
  ['false', '1.28.0', 'never'],
];
for (const [setting, version, mode] of rows)
  test(`native sidecars of ${version} with ENABLE_NATIVE_SIDECARS=${setting}: ${mode}`, () =>
    assert.equal(nativeSidecarMode(setting, version), mode));

test('pods that move to another control plane get another kind of sidecar', () => {
  const settings = [
    { injector: 'istiod-1-26-0', mode: 'never' },
    { injector: 'istiod-1-27-0', mode: 'auto' },
  ] as const;
  const messages = (minor: number) => nativeFindings([{ name: 'a', minor }], settings).map(({ message }) => message);
  assert.match(messages(33).join(), /^pods that move from istiod-1-26-0 to istiod-1-27-0 get native sidecars/);
  assert.deepEqual(messages(32), []);
});
