import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readRules } from './rules.ts';

test('the rules of a rollouts.yml', () => {
  const rules = readRules({ 'rollouts.yml': 'pay-.*: {b-2: 100}\nproduction: {a-1: 100}\n' });
  assert.ok(rules.kind === 'valid');
  const { assignmentOf, remutateAfterMs, unlabelled, isNewer, isRetired } = rules.value.rules;
  const summary = (namespace: string) => {
    const assignment = assignmentOf(namespace);
    return assignment.kind === 'assigned' ? `${assignment.revision} by ${assignment.bucket}` : assignment.kind;
  };
  assert.deepEqual(['pay-eu', 'shop', 'kube-system'].map(summary), ['b-2 by pay-.*', 'a-1 by production', 'outside']);
  assert.equal(assignmentOf('pay-eu'), assignmentOf('pay-eu'), 'cached');
  assert.equal(remutateAfterMs('production', 'a-1'), 14 * 86_400_000);
  assert.equal(unlabelled('shop'), 'leave');
  assert.equal(isRetired('a-1'), false);
  assert.deepEqual([isNewer('b-10', 'b-9'), isNewer('b-9', 'b-10')], [true, false]);
});

test('the versions of revisions decide which is newer', () => {
  const fleet = 'revisions: {stable: {proxyImage: "p:1.25.2"}, canary: {proxyImage: "p:1.26.0"}}';
  const rules = readRules({ 'rollouts.yml': 'production: {stable: 100}', 'fairway.yml': fleet });
  assert.ok(rules.kind === 'valid');
  const { isNewer } = rules.value.rules;
  assert.deepEqual([isNewer('canary', 'stable'), isNewer('stable', 'canary')], [true, false]);
});

test('two patterns of one length leave a namespace unresolved', () => {
  const rules = readRules({ 'rollouts.yml': 'ab.*: {b-2: 100}\n.*ba: {b-2: 100}\nproduction: {a-1: 100}\n' });
  assert.ok(rules.kind === 'valid');
  assert.equal(rules.value.rules.assignmentOf('abba').kind, 'tie');
});

test('problems of all files are reported at once', () => {
  const rules = readRules({ 'rollouts.yml': 'production: {a-1: 99}\n', 'rollouts.lock': 'nonsense' });
  assert.ok(rules.kind === 'invalid');
  assert.deepEqual(new Set(rules.problems.map(({ file }) => file)), new Set(['rollouts.yml', 'rollouts.lock']));
});

test('a fairway.yaml is not read, which is a warning', () => {
  const files = { 'rollouts.yml': 'production: {a-1: 100}\n', 'fairway.yaml': 'exclude: [shop]\n' };
  const codes = (more = {}) => readRules({ ...files, ...more }).problems.map(({ code, file }) => `${file}:${code}`);
  assert.deepEqual(codes(), ['fairway.yaml:fleet-ignored']);
  assert.deepEqual(codes({ 'fairway.yml': 'exclude: [shop]\n' }), []);
});

test('the settings of fairway.yml for admission', () => {
  const fleet = [
    'revisions: {a-1: {retired: true}, b-2: {}, c-3: {remutateAfter: 0}}',
    'buckets: {production: {remutateAfter: 1h}}',
    'admission: {unlabelled: {"pay-.*": label}}',
  ].join('\n');
  const read = readRules({ 'rollouts.yml': 'production: {b-2: 50, c-3: 50}\n', 'fairway.yml': fleet });
  assert.deepEqual(read.problems, []);
  assert.ok(read.kind === 'valid');
  const { isRetired, remutateAfterMs, unlabelled } = read.value.rules;
  assert.deepEqual([isRetired('a-1'), isRetired('b-2')], [true, false]);
  assert.deepEqual([remutateAfterMs('production', 'b-2'), remutateAfterMs('production', 'c-3')], [3_600_000, 0]);
  assert.deepEqual([unlabelled('pay-eu'), unlabelled('shop')], ['label', 'leave']);
});

const missingFiles: readonly (readonly [
  files: Record<string, string>,
  cluster: string | undefined,
  message: string,
])[] = [
  [{}, undefined, 'there is no rollouts.yml'],
  [{ 'fairway.yml': 'clusters: {eu: {rollouts: eu.yml}}\n' }, 'eu', 'there is no eu.yml'],
  [{ 'fairway.yml': 'clusters: {eu: {}}\n' }, 'ue', 'fairway.yml lists no cluster "ue"'],
];
for (const [files, cluster, message] of missingFiles)
  test(`without rollouts.yml: ${message}`, () =>
    assert.deepEqual(
      readRules(files, cluster).problems.map((problem) => problem.message),
      [message],
    ));

test('rules use the files of the cluster', () => {
  const files = {
    'rollouts.yml': 'production: {a-1: 100}\n',
    'rollouts.eu.yml': 'production: {b-2: 100}\n',
    'fairway.yml': 'clusters: {eu: {rollouts: rollouts.eu.yml, exclude: [legacy]}}\n',
  };
  const read = readRules(files, 'eu');
  assert.ok(read.kind === 'valid');
  const { assignmentOf } = read.value.rules;
  const assignment = assignmentOf('shop');
  assert.equal(assignment.kind === 'assigned' && assignment.revision, 'b-2');
  assert.equal(assignmentOf('legacy').kind, 'outside');
});

test('a retired revision with shares is a warning, so that a server that restarts still has rules', () => {
  const fleet = 'revisions: {a-1: {retired: true}, b-2: {}}\n';
  const read = readRules({ 'rollouts.yml': 'production: {a-1: 50, b-2: 50}\n', 'fairway.yml': fleet });
  assert.deepEqual([read.kind, read.problems.map(({ code }) => code)], ['valid', ['revision-retired']]);
});
