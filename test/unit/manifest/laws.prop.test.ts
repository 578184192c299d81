import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { parseDocument } from 'yaml';
import {
  byteText,
  editedText,
  equalExceptKeys,
  sameValue,
  transformStream,
} from '../../../src/core/formats/manifest/index.ts';
import { mutateStream, revisionLabel } from '../../../src/core/rollout/mutate/index.ts';
import { randomManifest } from './random-manifest.ts';

const mutators = [revisionLabel({ revisionOf: () => ({ kind: 'assigned', revision: '1-25-2' }) })];
const latin1 = (text: string) => byteText(Buffer.from(text).toString('latin1'));
const mutate = (text: string) => mutateStream(latin1(text), { mutators });
const mutated = (text: string) => {
  const { edits } = mutate(text);
  return Buffer.from(editedText(latin1(text), edits), 'latin1').toString();
};
const read = (text: string): unknown => {
  const document = parseDocument(text, { uniqueKeys: false, version: '1.1', merge: true });
  // libyaml, and so kubectl, accepts a closing bracket below its key; the package yaml reports an error and continues.
  assert.deepEqual(
    document.errors.filter(({ code }) => code !== 'BAD_INDENT'),
    [],
    text,
  );
  return document.toJS() as unknown;
};
const seeds = fc.integer({ min: 0, max: 2 ** 31 - 1 });
const runs = { numRuns: 300 };

test('another parser finds the label and no other difference', async () => {
  await fc.assert(
    fc.property(seeds, (seed) => {
      const text = randomManifest(seed);
      const { problems } = mutate(text);
      assert.deepEqual(problems, [], text);
      const after = read(mutated(text)) as { spec: { template: { metadata: { labels: Record<string, string> } } } };
      assert.equal(after.spec.template.metadata.labels['istio.io/rev'], '1-25-2', text);
      assert.ok(equalExceptKeys(read(text), after, new Set(['istio.io/rev'])), text);
    }),
    runs,
  );
});

test('without the inserted bytes the output equals the input, and a second run makes no edits', async () => {
  await fc.assert(
    fc.property(seeds, (seed) => {
      const text = randomManifest(seed);
      const { edits } = mutate(text);
      const source = latin1(text).text;
      let rest = '';
      let at = 0;
      for (const edit of edits) {
        rest += source.slice(at, edit.at + edit.remove);
        at = edit.at + edit.remove;
      }
      assert.equal(rest + source.slice(at), source);
      for (const { remove, at: from } of edits) {
        const gone = source.slice(from, from + remove);
        assert.match(gone, /^(?:["']?1-22-0["']?|null|~|)$/, text);
      }
      assert.deepEqual(mutate(mutated(text)).edits, [], text);
    }),
    runs,
  );
});

test('documents of a stream are edited like separate files', async () => {
  await fc.assert(
    fc.property(fc.array(seeds, { minLength: 2, maxLength: 4 }), (some) => {
      const texts = some.map((seed) => randomManifest(seed)).map((text) => (text.endsWith('\n') ? text : `${text}\n`));
      assert.equal(mutated(texts.join('---\n')), texts.map(mutated).join('---\n'));
    }),
    { numRuns: 60 },
  );
});

test('the number of steps depends only on the size of the text', async () => {
  await fc.assert(
    fc.property(seeds, (seed) => {
      const text = randomManifest(seed);
      const one = transformStream(latin1(text), () => []).steps;
      const many = transformStream(latin1(`${text}\n---\n`.repeat(5)), () => []).steps;
      assert.equal(many, 5 * one);
    }),
    { numRuns: 30 },
  );
});

test('comparing values with shared parts is fast', () => {
  const bomb = () => {
    let value: unknown = 'x';
    for (let i = 0; i < 40; i++) value = [value, value];
    return value;
  };
  assert.ok(sameValue(bomb(), bomb()));
});
