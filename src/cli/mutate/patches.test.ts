// Patches with several operations for one mapping or list.
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { parse } from 'yaml';
import { capture } from '../testing/capture.ts';

const cwd = mkdtempSync(join(tmpdir(), 'fairway-remove-'));
after(() => rmSync(cwd, { recursive: true }));

const pod = (annotations: string): string =>
  `apiVersion: v1\nkind: Pod\nmetadata:\n  annotations:${annotations}\n  name: p\n  namespace: shop\nspec: {containers: []}\n`;
const block = pod('\n    a: x # first\n    # second\n    b: y\n    c: |\n      z');
const documents = {
  block,
  CRLF: block.replaceAll('\n', '\r\n'),
  flow: pod(' {a: x, b: y, c: z}'),
  JSON: JSON.stringify(parse(block), undefined, 2),
};

for (const [style, stdin] of Object.entries(documents))
  test(`each subset of a mapping can be removed: ${style}`, async () => {
    for (const keys of ['a', 'b', 'c', 'ab', 'ac', 'bc', 'cba'])
      for (const added of [{}, { d: 'w' }]) {
        const patch = [
          ...keys.split('').map((key) => ({ op: 'remove', path: `/metadata/annotations/${key}` })),
          ...Object.entries(added).map(([key, value]) => ({ op: 'add', path: `/metadata/annotations/${key}`, value })),
        ];
        writeFileSync(join(cwd, 'own.yaml'), JSON.stringify({ name: 'own', patch }));
        const { stdout, stderr } = await capture(['mutate', '--revision', 'a-1', '--mutator', 'own.yaml'], {
          cwd,
          stdin,
        });
        const kept = Object.entries(parse(stdin).metadata.annotations).filter(([key]) => !keys.includes(key));
        assert.deepEqual(parse(stdout)?.metadata.annotations, { ...Object.fromEntries(kept), ...added }, keys + stderr);
      }
  });

async function patched(patch: readonly object[], stdin: string): Promise<string> {
  writeFileSync(join(cwd, 'own.yaml'), JSON.stringify({ name: 'own', patch }));
  return (await capture(['mutate', '--revision', 'a-1', '--mutator', 'own.yaml'], { cwd, stdin })).stdout;
}

test('the comment above the next key stays', async () => {
  const text = await patched([{ op: 'remove', path: '/metadata/annotations/a' }], block);
  assert.match(text, /annotations:\n {4}# second\n {4}b: y\n/);
  const both = ['a', 'b'].map((key) => ({ op: 'remove', path: `/metadata/annotations/${key}` }));
  assert.doesNotMatch(await patched(both, block), /#/);
});

test('a flag is appended with its value, once, also if another flag has that value', async () => {
  const patch = ['--a', '--v', '2'].map((value) => ({ op: 'add', path: '/spec/containers/0/args/-', value }));
  const once = await patched(patch, block.replace('[]', '[{name: a, args: [--a, --workers, "2"]}]'));
  assert.deepEqual(parse(once).spec.containers[0].args, ['--a', '--workers', '2', '--v', '2']);
  assert.equal(await patched(patch, once), once);
});

test('a patch appends to a list and changes its items', async () => {
  const [item, variable] = [{ name: 'logs' }, { name: 'A', value: 'b' }];
  const patch = [
    { op: 'add', path: '/spec/containers/-', value: item },
    { op: 'add', path: '/spec/containers/0/env/-', value: variable },
  ];
  for (const spec of ['{containers: [{name: a}]}', '\n  containers:\n  - name: a'])
    for (const operations of [patch, patch.toReversed()]) {
      const text = await patched(operations, block.replace('{containers: []}', spec));
      assert.deepEqual(parse(text).spec.containers, [{ name: 'a', env: [variable] }, item]);
    }
});

test('no item is appended before the blank lines that a text keeps', async () => {
  const patch = [{ op: 'add', path: '/spec/x/-', value: 'b' }];
  const withText = (text: string) => patched(patch, block.replace('{containers: []}', `\n  x:\n  - ${text}\n  z: 1`));
  assert.equal(await withText('|+\n    a\n'), '');
  assert.deepEqual(parse(await withText('|+\n    a')).spec.x, ['a\n', 'b']);
});
