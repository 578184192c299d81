import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { capture } from '../testing/capture.ts';

const pod = (metadata: string) => `apiVersion: v1\nkind: Pod\nmetadata: {name: web, namespace: shop, ${metadata}}\n`;
const ambient =
  'apiVersion: v1\nkind: Namespace\nmetadata: {name: shop, labels: {istio.io/dataplane-mode: ambient}}\n---\n';
const pinned = (tag: string) => pod(`annotations: {sidecar.istio.io/proxyImage: "proxyv2:${tag}"}`);
const own = (list: string, image: string) => `spec: {${list}: [{name: app}, {name: istio-proxy, image: "${image}"}]}\n`;
const injected = (saved: string) =>
  pod(`annotations: {sidecar.istio.io/status: "{}", proxy.istio.io/overrides: '${saved}'}`);
const service =
  'apiVersion: v1\nkind: Service\nmetadata: {name: web, namespace: shop}\nspec: {selector: {istio.io/rev: old}}\n---\n';

const cases: readonly (readonly [what: string, stdin: string, code: string | undefined])[] = [
  ['an old label in an ambient namespace', ambient + pod('labels: {istio.io/rev: 1-25-2}'), 'ambient-proxy'],
  ['the current label in an ambient namespace', ambient + pod('labels: {istio.io/rev: 1-26-0}'), undefined],
  ['a proxy image of another minor version', pinned('1.22.1'), 'proxy-pinned'],
  ['a proxy image of the same minor version', pinned('1.26.3'), undefined],
  ['a proxy image without a version', pinned('debug'), 'proxy-pinned'],
  ['an old image in its own container', pod('') + own('containers', 'proxyv2:1.22.1'), 'proxy-pinned'],
  ['an old image in its own init container', pod('') + own('initContainers', 'proxyv2:1.22.1'), 'proxy-pinned'],
  ['the image auto', pod('') + own('containers', 'auto'), undefined],
  ['a container that overrides the annotation', pinned('1.22.1') + own('containers', 'proxyv2:1.26.0'), undefined],
  ['an injected container', injected('{}') + own('containers', 'proxyv2:1.22.1'), undefined],
  [
    'an image that the injector has saved',
    injected('{"containers":[{"name":"istio-proxy","image":"p:1.22.1"}]}'),
    'proxy-pinned',
  ],
  [
    'its label before a merge key with an old one',
    pod('annotations: &a {istio.io/rev: 1-25-2}, labels: {istio.io/rev: 1-26-0, <<: *a}'),
    'duplicate-key',
  ],
  ['a file of SOPS', `${pod('')}sops: {mac: x}\n`, 'encrypted'],
  [
    'a List of SOPS',
    'kind: List\nitems: [{apiVersion: v1, kind: Pod, metadata: {name: a}, spec: {}}]\nsops: {mac: x}\n',
    'encrypted',
  ],
  [
    'a Service that may be in the namespace of the pod',
    `${service}${pod('labels: {istio.io/rev: old}').replace('namespace: shop, ', '')}`,
    'selector-loses-pods',
  ],
];
for (const [what, stdin, code] of cases)
  test(`mutate reports ${code ?? 'nothing'} for ${what}`, async () => {
    const { stderr } = await capture(['mutate', '--revision', '1-26-0'], { stdin });
    assert.equal(/warning: .*\[(.*)\]/.exec(stderr)?.[1], code);
  });

test('mutate reports an ambient namespace that fairway.yml does not exclude', async () => {
  const cwd = mkdtempSync(join(tmpdir(), 'fairway-ambient-'));
  writeFileSync(join(cwd, 'rollouts.yml'), 'production: {1-26-0: 100}\n');
  const run = () => capture(['mutate', '--strict'], { cwd, stdin: ambient + pod('') });
  assert.match((await run()).stderr, /warning: .*namespace shop is ambient, but .*\[ambient-proxy\]/);
  writeFileSync(join(cwd, 'fairway.yml'), 'exclude: [shop]\n');
  assert.equal((await run()).code, 0);
  rmSync(cwd, { recursive: true });
});

test('mutate does not change a label that a later merge key replaces', async () => {
  const stdin = pod('labels: {istio.io/rev: 1-24-0, <<: {istio.io/rev: 1-25-2}}');
  const { stderr } = await capture(['mutate', '--revision', '1-26-0'], { stdin });
  assert.match(stderr, /error: .*kubectl reads "istio.io\/rev" from this merge key/);
});
