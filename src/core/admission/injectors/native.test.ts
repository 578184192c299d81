import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nativeFindings, nativeSidecarMode } from './native.ts';

const rows: readonly (readonly [setting: string | undefined, image: string | undefined, mode: string])[] = [
  [undefined, 'docker.io/istio/pilot:1.26.4-distroless', 'never'],
  [undefined, 'localhost:5000/istio/pilot:1.27.0', 'auto'],
  [undefined, 'istio/pilot@sha256:0a', 'auto'],
  [undefined, undefined, 'auto'],
  ['true', 'istio/pilot:1.24.5', 'always'],
  ['auto', 'istio/pilot:1.24.5', 'never'],
  ['false', 'istio/pilot:1.28.0', 'never'],
];
for (const [setting, image, mode] of rows)
  test(`native sidecars of ${image} with ENABLE_NATIVE_SIDECARS=${setting}: ${mode}`, () =>
    assert.equal(nativeSidecarMode(setting, image), mode));

test('pods that move to another control plane get another kind of sidecar', () => {
  const settings = [
    { injector: 'istiod-1-26-0', mode: 'never' },
    { injector: 'istiod-1-27-0', mode: 'auto' },
  ] as const;
  const messages = (minor: number) => nativeFindings([{ name: 'a', minor }], settings).map(({ message }) => message);
  assert.match(messages(33).join(), /^pods that move from istiod-1-26-0 to istiod-1-27-0 get native sidecars/);
  assert.deepEqual(messages(32), []);
});
