import assert from 'node:assert/strict';
import { test } from 'node:test';
import { byteText } from '../../formats/manifest/index.ts';
import { kustomizationsIn } from './kustomizations.ts';
import type { RevisionOf } from './mutators/revision-label.ts';
import { renderedNamespaces } from './rendered-namespace.ts';

const revisionOf: RevisionOf = (namespace) => ({
  kind: 'assigned',
  revision: namespace?.startsWith('pay') === true ? '1-26-0' : '1-25-2',
});

const deployment = (metadata: string) =>
  `apiVersion: apps/v1\nkind: Deployment\nmetadata: ${metadata}\nspec: {template: {spec: {containers: []}}}\n`;
const shop = deployment('{name: a, namespace: shop}');
const unnamed = deployment('{name: a}');

const rows: readonly (readonly [
  what: string,
  files: Readonly<Record<string, string>>,
  flag: string | undefined,
  warned: readonly string[],
])[] = [
  [
    'in the same folder',
    { 'kustomization.yaml': 'namespace: pay\nresources: [d.yaml]', 'd.yaml': shop },
    undefined,
    ['kustomization.yaml'],
  ],
  [
    'with the same revision',
    { 'kustomization.yaml': 'namespace: web\nresources: [d.yaml]', 'd.yaml': shop },
    undefined,
    [],
  ],
  [
    'in a file without an extension',
    { Kustomization: 'namespace: pay\nresources: [d.yaml]', 'd.yaml': shop },
    undefined,
    ['Kustomization'],
  ],
  [
    'of a patch for a remote base',
    { 'kustomization.yaml': 'namespace: pay\npatches: [{path: d.yaml}]', 'd.yaml': shop },
    undefined,
    ['kustomization.yaml'],
  ],
  [
    'of a patch in a kustomization below',
    {
      'kustomization.yaml': 'namespace: pay\nresources: [a]',
      'a/Kustomization': 'patchesStrategicMerge: [d.yaml]',
      'a/d.yaml': shop,
    },
    undefined,
    ['kustomization.yaml'],
  ],
  [
    'of the patch of a transformer',
    {
      'kustomization.yaml': 'namespace: pay\ntransformers: [t.yaml]',
      't.yaml': 'kind: PatchTransformer\npath: d.yaml',
      'd.yaml': shop,
    },
    undefined,
    ['kustomization.yaml'],
  ],
  [
    'of a patch without a pod template',
    {
      'kustomization.yaml': 'namespace: pay\npatches: [{path: d.yaml}]',
      'd.yaml': shop.replace(/^spec: .*/m, 'spec: {replicas: 3}'),
    },
    undefined,
    [],
  ],
  ['of other files', { 'kustomization.yaml': 'namespace: pay\nresources: [e.yaml]', 'd.yaml': shop }, undefined, []],
  ['without a namespace', { 'kustomization.yaml': 'resources: [d.yaml]', 'd.yaml': shop }, undefined, []],
  [
    'against the flag',
    { 'kustomization.yaml': 'namespace: pay\nresources: [./d.yaml]', 'd.yaml': unnamed },
    'shop',
    ['kustomization.yaml'],
  ],
  ['as the flag says', { 'kustomization.yaml': 'namespace: pay\nresources: [./d.yaml]', 'd.yaml': unnamed }, 'pay', []],
  [
    'of two overlays of one base',
    {
      'base/kustomization.yml': 'resources: [d.yaml]',
      'base/d.yaml': shop,
      'eu/kustomization.yaml': 'namespace: pay-eu\nresources: [../base/]',
      'web/kustomization.yaml': 'namespace: web\nbases: [../base]',
    },
    undefined,
    ['eu/kustomization.yaml'],
  ],
  [
    'in a circle',
    {
      'a/kustomization.yaml': 'namespace: pay\nresources: [../b]',
      'b/kustomization.yaml': 'resources: [../a, d.yaml]',
      'b/d.yaml': shop,
    },
    undefined,
    ['a/kustomization.yaml'],
  ],
];

for (const [what, texts, namespace, warned] of rows)
  test(`the namespace of a kustomization ${what}`, () => {
    const files = Object.entries(texts).map(([name, text]) => ({
      source: Object.assign(byteText(text), { name, path: `/repo/${name}` }),
    }));
    const remarks = renderedNamespaces(files, kustomizationsIn(files), { kinds: [], namespace, revisionOf });
    assert.deepEqual(
      files.flatMap(({ source }, i) => (remarks[i]?.length === 1 ? [source.name] : [])),
      warned,
    );
  });

test('an overlay that moves a workload with a fixed revision into an excluded namespace gets a warning', () => {
  const files = Object.entries({
    'kustomization.yaml': 'namespace: legacy\nresources: [d.yaml]',
    'd.yaml': unnamed,
  }).map(([name, text]) => ({ source: Object.assign(byteText(text), { name, path: `/repo/${name}` }) }));
  const fixed = ((name) => (name === 'legacy' ? { kind: 'outside' } : revisionOf(name))) as RevisionOf;
  const setting = { kinds: [], namespace: undefined, revisionOf: fixed };
  assert.match(
    JSON.stringify(renderedNamespaces(files, kustomizationsIn(files), setting)),
    /gets 1-25-2, but no label/,
  );
});
