import assert from 'node:assert/strict';
import { test } from 'node:test';
import { capture } from '../testing/capture.ts';

const pod = (metadata: string) => `apiVersion: v1\nkind: Pod\nmetadata: {name: web, namespace: shop, ${metadata}}\n`;
const ambient =
  'apiVersion: v1\nkind: Namespace\nmetadata: {name: shop, labels: {istio.io/dataplane-mode: ambient}}\n---\n';
const pinned = (tag: string) => pod(`annotations: {sidecar.istio.io/proxyImage: "proxyv2:${tag}"}`);

const cases: readonly (readonly [what: string, stdin: string, code: string | undefined])[] = [
  ['an old label in an ambient namespace', ambient + pod('labels: {istio.io/rev: 1-25-2}'), 'ambient-proxy'],
  ['the current label in an ambient namespace', ambient + pod('labels: {istio.io/rev: 1-26-0}'), undefined],
  ['a proxy image of another minor version', pinned('1.22.1'), 'proxy-pinned'],
  ['a proxy image of the same minor version', pinned('1.26.3'), undefined],
  ['a proxy image without a version', pinned('debug'), undefined],
];
for (const [what, stdin, code] of cases)
  test(`mutate reports ${code ?? 'nothing'} for ${what}`, async () => {
    const { stderr } = await capture(['mutate', '--revision', '1-26-0'], { stdin });
    assert.equal(/warning: .*\[(.*)\]/.exec(stderr)?.[1], code);
  });
