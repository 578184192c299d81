import assert from 'node:assert/strict';
import { test } from 'node:test';
import { assigned } from '../spec/testing/assigned.ts';
import { holdFindings } from './findings.ts';
import { activeHolds } from './hold.ts';
import { type RevisionFacts, wantedRevision } from './wanted-revision.ts';

const nowMs = Date.parse('2027-01-02');
const configMap = (data: object, metadata: object = {}) => ({
  metadata: { namespace: 'shop', creationTimestamp: '2027-01-01T00:00:00Z', ...metadata },
  data: { revision: 'a-1', until: '2027-01-09', because: 'INC-1', ...data },
});
const facts: RevisionFacts = {
  served: new Set(['a-1', 'b-2', 'gone']),
  rules: {
    isRetired: (revision) => revision === 'gone',
    assignmentOf: (namespace) =>
      namespace === 'shop'
        ? assigned(namespace, 'b-2')
        : { kind: 'outside', namespace, reason: 'excluded', pattern: namespace },
  },
};

const rows: readonly (readonly [
  what: string,
  object: ReturnType<typeof configMap>,
  finding: RegExp,
  wanted?: string,
])[] = [
  ['that is valid', configMap({}), /held on a-1 until 2027-01-09T00:00:00Z: INC-1$/, 'a-1'],
  ['that ends now', configMap({ until: '2027-01-02' }), /^$/, 'b-2'],
  ['for centuries', configMap({ until: '2999-01-01' }), /until 2027-01-31T/, 'a-1'],
  [
    'for centuries, 30 days old',
    configMap({ until: '2999-01-01' }, { creationTimestamp: '2026-12-03T00:00:00Z' }),
    /^$/,
    'b-2',
  ],
  ['without an end', configMap({ until: 'never' }), /data.until is not/, 'b-2'],
  ['with an invalid name', configMap({ revision: 'a"b' }), /data.revision is not/, 'b-2'],
  ['with a long name', configMap({ revision: 'a'.repeat(1e6) }), /data.revision is not/, 'b-2'],
  ['with a hostile reason', configMap({ because: `a\n\u001b${'x'.repeat(1e6)}` }), /: a {2}x{197}$/, 'a-1'],
  ['that a finalizer keeps', configMap({}, { deletionTimestamp: '2027-01-01T01:00:00Z' }), /being deleted/, 'b-2'],
  ['on a retired revision', configMap({ revision: 'gone' }), /is retired/, 'b-2'],
  ['without an injector', configMap({ revision: 'c-3' }), /no injector serves/, 'b-2'],
  ['outside the mesh', configMap({}, { namespace: 'excluded' }), /does not apply/],
];
for (const [what, object, finding, wanted] of rows)
  test(`a hold ${what} gives ${wanted ?? 'no revision'}`, () => {
    const holds = activeHolds([object], nowMs);
    assert.equal(wantedRevision(object.metadata.namespace, { ...facts, holds })?.revision, wanted);
    assert.match(holdFindings([object], facts, nowMs)[0]?.message ?? '', finding);
  });

test('a hold has no effect after the tag in the label of its namespace has moved', () => {
  const codeWith = (revision: string) =>
    holdFindings([configMap({})], { ...facts, labelledRevisionOf: () => revision }, nowMs)[0]?.code;
  assert.deepEqual([codeWith('a-1'), codeWith('b-2')], ['held', 'hold-ignored']);
});
