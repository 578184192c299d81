import assert from 'node:assert/strict';
import { test } from 'node:test';
import { krisprConfigurationName } from '../../core/admission/install/index.ts';
import { type RuleFiles, readRules } from '../../core/admission/review/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { readDeployedRules } from './deployed-rules.ts';
import { readStaleRules, staleRules } from './stale-rules.ts';

const old = 'production: {a-1: 100}\n';
const edited = `${old}"pay|shop": {b-2: 100}\n`;

function findings(files: RuleFiles, wantedText: string | undefined, ...clusters: readonly string[]): readonly string[] {
  const readings = [undefined, ...clusters].map((cluster) => readRules(files, cluster));
  const wanted = wantedText === undefined ? undefined : readRules({ 'rollouts.yml': wantedText });
  const rules = wanted?.kind === 'valid' ? wanted.value : undefined;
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

test('a cluster that has missed an edit of fairway.yml is reported with the settings', () => {
  const fleet = 'admission: {unlabelled: {shop: label}}\nremutateAfter: 0\nmover: {pace: now}\nownerLabel: team';
  assert.deepEqual(findings({ 'rollouts.yml': old, 'fairway.yml': fleet }, old), [
    'warning: its fairway.yml and that of --config differ in admission.unlabelled, remutateAfter, mover',
  ]);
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

for (const [what, args, status, expected] of [
  ['is an error', ['--config-map=mine'], 200, 'mesh/ConfigMap/mine: it does not exist'],
  ['is unknown if it may not be listed', ['--config-map=mine'], 403, undefined],
  ['does not matter to a server with --config', ['--config=/rules'], 200, undefined],
] as const)
  test(`a missing ConfigMap ${what}`, async () => {
    const server = { metadata: { name: 'server' }, spec: { template: { spec: { containers: [{ args }] } } } };
    const send: ApiServer['send'] = ({ path }) =>
      Promise.resolve(
        path.includes('/deployments') ? { status: 200, body: { items: [server] } } : { status, body: { items: [] } },
      );
    const webhooks = [{ name: 'a', clientConfig: { service: { namespace: 'mesh', name: 'a' } } }];
    const deployed = await readDeployedRules({ send }, [{ metadata: { name: krisprConfigurationName }, webhooks }]);
    const [problem] = deployed === undefined ? [] : staleRules(deployed, undefined, []);
    assert.equal(problem && `${problem.path}: ${problem.message}`, expected);
  });

test("the valid file of another cluster does not hide that the server's own is missing", async () => {
  const args = ['--config-map=mine', '--cluster=eu'];
  const server = { metadata: { name: 'server' }, spec: { template: { spec: { containers: [{ args }] } } } };
  const data = { 'rollouts.yml': old, 'fairway.yml': 'clusters: {eu: {rollouts: eu.yml}, us: {}}' };
  const send: ApiServer['send'] = ({ path }) =>
    Promise.resolve({
      status: 200,
      body: { items: [path.includes('/deployments') ? server : { metadata: { name: 'mine' }, data }] },
    });
  const webhooks = [{ name: 'a', clientConfig: { service: { namespace: 'mesh', name: 'a' } } }];
  const configurations = [{ metadata: { name: krisprConfigurationName }, webhooks }];
  const [problem] = await readStaleRules({ send }, { configurations, namespaces: [] }, undefined);
  assert.match(problem?.message ?? '', /its rules are invalid.*eu\.yml/);
});

test('a server without the name of its cluster is not stale because that cluster has its own rate', () => {
  const files = { 'rollouts.yml': old, 'fairway.yml': 'clusters: {eu: {proxiesPerMinute: 10}}' };
  const wanted = readRules(files, 'eu');
  assert.ok(wanted.kind === 'valid');
  assert.deepEqual(staleRules({ path: '', readings: [readRules(files)] }, wanted.value, []), []);
});
