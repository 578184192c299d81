import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { prng } from '../../std/prng.ts';
import {
  answerQuery,
  type HostEntry,
  isAnswerTo,
  lookupTable,
  podDomains,
  prepareHost,
  readHosts,
  readQuery,
  truncateReply,
} from './index.ts';
import { isName, readName, writeName } from './name.ts';
import { writeReply } from './reply.ts';
import { queryBytes, readMessageText } from './testing/message-text.ts';

const label = fc
  .uint8Array({ minLength: 1, maxLength: 63 })
  .map((bytes) => String.fromCharCode(...bytes).replace(/[.\\]/g, '\\$&'));
const name = fc
  .array(label, { maxLength: 5 })
  .map((labels) => (labels.length === 0 ? '.' : labels.map((each) => `${each}.`).join('')))
  .filter(isName);
const few = { numRuns: 300 };

test('a written name can be read again, with any names before it', async () => {
  await fc.assert(
    fc.property(fc.array(name, { minLength: 1, maxLength: 6 }), (names) => {
      const out: number[] = [];
      const pointers = new Map<string, number>();
      const starts = names.map((each) => {
        const at = out.length;
        writeName(out, each, pointers);
        return at;
      });
      const bytes = Uint8Array.from(out);
      assert.deepEqual(
        starts.map((at) => readName(bytes, at)?.name),
        names,
      );
    }),
    few,
  );
});

const host: HostEntry = {
  addresses: ['10.0.0.1', 'fd00::1'],
  registry: 'External',
  shortName: '',
  namespace: '',
  altHosts: [],
};
const place = podDomains('n', 'n.svc', ['n.svc']);
const table = lookupTable([prepareHost('*.a', host, place)], place);
const hostile = fc.oneof(
  fc.uint8Array({ maxLength: 80 }),
  // A valid header, so that the rest is parsed too.
  fc
    .tuple(fc.nat(0xffff), fc.nat(3), fc.nat(2), fc.uint8Array({ maxLength: 80 }))
    .map(([id, answers, extras, rest]) =>
      Uint8Array.from([id >> 8, id & 255, 1, 0, 0, 1, 0, answers, 0, 0, 0, extras, ...rest]),
    ),
  // Many compression pointers.
  fc
    .array(fc.constantFrom(0xc0, 0xff, 0, 1, 12, 13), { maxLength: 80 })
    .map((rest) => Uint8Array.from([0, 1, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, ...rest])),
);

test('no input throws or loops, and every reply is valid and short enough', async () => {
  await fc.assert(
    fc.property(hostile, (bytes) => {
      const received = readQuery(bytes);
      if (received.kind === 'refused') assert.ok(readMessageText(received.reply));
      readHosts(bytes, place);
      truncateReply(bytes, 20);
      if (received.kind !== 'query') return;
      isAnswerTo(received, bytes);
      const decision = answerQuery({ table, beforeTable: 'refuse', prng: prng(1) }, received, 512);
      if (decision.kind === 'forward') return;
      assert.ok(decision.bytes.length <= 512);
      assert.ok(isAnswerTo(received, decision.bytes));
      assert.ok(readMessageText(decision.bytes));
    }),
    { numRuns: 2000 },
  );
});

test('a truncated reply is valid, short enough, and has the first records', async () => {
  const record = fc.tuple(name, fc.constantFrom(4, 16)).map(([owner, length]) => ({
    kind: 'address' as const,
    owner,
    ttlSeconds: 30,
    bytes: new Uint8Array(length).fill(length),
  }));
  await fc.assert(
    fc.property(
      name,
      fc.array(record, { maxLength: 20 }),
      fc.integer({ min: 512, max: 1500 }),
      (queried, records, room) => {
        const query = readQuery(queryBytes({ name: queried }));
        assert.ok(query.kind === 'query');
        const whole = writeReply({ query, code: 0, authoritative: false, records, maxBytes: 65_535 });
        for (const cut of [
          truncateReply(whole, room),
          writeReply({ query, code: 0, authoritative: false, records, maxBytes: room }),
        ]) {
          const [got, all] = [readMessageText(cut), readMessageText(whole)];
          assert.ok(cut.length <= room && got !== undefined && all !== undefined);
          assert.deepEqual(got.answers, all.answers.slice(0, got.answers.length));
          assert.equal(got.flags.includes('TC'), got.answers.length < records.length);
        }
      },
    ),
    few,
  );
});
