import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type RuleFiles, readRules } from '../../core/admission/review/index.ts';
import { staleRules } from './stale-rules.ts';

const old = 'production: {a-1: 100}\n';
const edited = `${old}"pay|shop": {b-2: 100}\n`;

function findings(files: RuleFiles, wantedText: string | undefined, ...clusters: readonly string[]): readonly string[] {
  const readings = [undefined, ...clusters].map((cluster) => readRules(files, cluster));
  const wanted = wantedText === undefined ? undefined : readRules({ 'rollouts.yml': wantedText });
  const rules = wanted?.kind === 'valid' ? wanted.value.rules : undefined;
  const found = staleRules({ path: 'mesh/ConfigMap/fairway-config', readings }, rules, ['cart', 'pay', 'shop']);
  return found.map(({ severity, message }) => `${severity}: ${message}`);
}

test('a cluster that has missed an edit is reported with the namespaces of that edit', () => {
  assert.deepEqual(findings({ 'rollouts.yml': old }, edited), [
    'warning: its rules and those of --config give different revisions to pay, shop',
  ]);
  assert.deepEqual(findings({ 'rollouts.yml': `# other text\n${edited}` }, edited), []);
  assert.deepEqual(findings({ 'rollouts.yml': old }, undefined), []);
});

test('invalid rules in the cluster are an error, also without --config', () => {
  assert.match(
    findings({ 'rollouts.yml': 'production: {a-1: 90}' }, undefined).join(),
    /^error: .*rollouts\.yml: .*90/,
  );
});

test('the ConfigMap of a cluster with its own file needs no other', () => {
  const fleet = 'clusters: {us: {rollouts: us.yml}, eu: {rollouts: eu.yml}}';
  assert.deepEqual(findings({ 'fairway.yml': fleet, 'eu.yml': edited }, edited, 'us', 'eu'), []);
  const broken = { 'fairway.yml': fleet, 'eu.yml': 'production: {a-1: 90}' };
  assert.match(findings(broken, edited, 'us', 'eu').join(), /^error: .*eu\.yml: .*90/);
});
