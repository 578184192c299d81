import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { parseAllDocuments } from 'yaml';
import { clientAuthority } from '../../apps/admission/testing/client-authority.ts';
import { capture } from '../testing/capture.ts';

const folder = mkdtempSync(join(tmpdir(), 'fairway-admission-'));
after(() => rmSync(folder, { recursive: true }));
const file = (name: string, text: string): void => writeFileSync(join(folder, name), text);
file('rollouts.yml', 'production: {1-25-2: 100}\n');
file('ca.pem', 'a root');

const run = (...args: string[]) =>
  capture(['admission', 'manifests', '--image', 'example.test/fairway:1', ...args], { cwd: folder });
const kinds = (text: string): unknown[] => parseAllDocuments(text).map((document) => document.get('kind'));

test('manifests: without --inject, only Krispr is installed, its webhook last', async () => {
  const { code, stdout, stderr } = await run();
  assert.deepEqual({ code, stderr }, { code: 0, stderr: '' });
  assert.equal(kinds(stdout).at(0), 'Namespace');
  assert.equal(kinds(stdout).at(-1), 'MutatingWebhookConfiguration');
  assert.match(stdout, /rollouts\.yml: \|\n {4}production: \{1-25-2: 100\}/);
});

test('manifests: --only server and --only webhooks together print everything', async () => {
  const args = ['--inject', 'a-1', 'b-2', '--default-revision', 'a-1'];
  const [all, server, webhooks] = await Promise.all(
    ['all', 'server', 'webhooks'].map((only) => run(...args, '--only', only)),
  );
  assert.deepEqual(kinds(webhooks?.stdout ?? ''), Array(3).fill('MutatingWebhookConfiguration'));
  assert.equal(all?.stdout, `${server?.stdout}---\n${webhooks?.stdout}`);
});

const badNames: readonly (readonly [args: readonly string[], stderr: RegExp])[] = [
  [['--image', ''], /--image "" is not an image/],
  [['--namespace', 'Fairway_System'], /--namespace "Fairway_System" is not a valid name.*\n {2}hint: lower-case/],
  [['--inject', '1.25.2', 'A B'], /"1\.25\.2" is not a valid revision name[^]*"A B" is not a valid revision name/],
];
for (const [args, message] of badNames) {
  test(`manifests ${args.join(' ')} is an error`, async () => {
    const { code, stdout, stderr } = await run(...args);
    assert.deepEqual({ code, stdout }, { code: 2, stdout: '' });
    assert.match(stderr, message);
  });
}

test('manifests: --tls-secret uses an existing certificate', async () => {
  const root = '-----BEGIN CERTIFICATE-----\n';
  writeFileSync(join(folder, 'root.pem'), root);
  const { code, stdout } = await run('--tls-secret', 'certificate', '--ca-file', 'root.pem');
  assert.equal(code, 0);
  assert.ok(stdout.includes(`caBundle: ${Buffer.from(root).toString('base64')}`));
  assert.match(stdout, /secretName: certificate/);
});

test('manifests: the server may watch the kinds of fairway.yml', async () => {
  const configFolder = mkdtempSync(join(folder, 'kinds-'));
  writeFileSync(join(configFolder, 'rollouts.yml'), 'production: {1-25-2: 100}\n');
  writeFileSync(
    join(configFolder, 'fairway.yml'),
    'kinds: [{apiVersion: apps.kruise.io/v1alpha1, kind: CloneSet, template: /spec/template}]\n',
  );
  const { stdout } = await run('--config', configFolder);
  assert.match(stdout, /- apps\.kruise\.io\n +resources:\n +- clonesets\n/);
});

test('manifests: --cluster selects the files and is passed to the server', async () => {
  const many = mkdtempSync(join(folder, 'clusters-'));
  const write = (name: string, text: string): void => writeFileSync(join(many, name), text);
  write('rollouts.eu.yml', 'production: {b-2: 100}\n');
  write('fairway.yml', 'clusters: {eu: {rollouts: rollouts.eu.yml}, us: {}, low: {rollouts: low/rollouts.yml}}\n');
  mkdirSync(join(many, 'low'));
  write('low/rollouts.yml', 'production: {b-2: 100}\n');
  const { code, stdout } = await run('--config', many, '--cluster', 'eu');
  assert.equal(code, 0);
  const [config, deployment] = ['ConfigMap', 'Deployment'].map((kind) =>
    parseAllDocuments(stdout).find((document) => document.get('kind') === kind),
  );
  assert.match(String(config), /^ {2}fairway\.yml: \|\n.*^ {2}rollouts\.eu\.yml: \|$/ms);
  assert.doesNotMatch(String(config), /^ {2}rollouts\.yml: /m);
  assert.match(String(deployment), /--cluster=eu/);
  for (const [cluster, message] of [
    ['us', /there is no .*rollouts\.yml/],
    ['ue', /lists no cluster "ue"/],
    ['low', /low\/rollouts\.yml cannot be a key of a ConfigMap/],
  ] as const) {
    const refusal = await run('--config', many, '--cluster', cluster);
    assert.equal(refusal.code, 2);
    assert.match(refusal.stderr, message);
  }
});

const refused: readonly (readonly [what: string, args: readonly string[], message: RegExp])[] = [
  ['half a certificate', ['--tls-secret', 'certificate'], /--ca-file/],
  ['a missing CA file', ['--tls-secret', 'c', '--ca-file', 'no.pem'], /cannot read .*no\.pem/],
  ['a missing folder', ['--config', '/nowhere'], /there is no folder \/nowhere/],
  ['a default that is not injected', ['--inject', 'a-1', '--default-revision', 'b-2'], /b-2/],
  ['every namespace without a default', ['--inject', 'a-1', '--every-namespace'], /--default-revision/],
  ['an address without a length', ['--api-servers', '10.0.0.1'], /"10\.0\.0\.1" is not a network/],
  ['an address with the length of its network', ['--api-servers', '10.0.0.5/24'], /is not a network/],
  ['a network that is too long', ['--api-servers', '10.0.0.1/33'], /"10\.0\.0\.1\/33" is not a network/],
  ['client roots without a certificate', ['--client-ca', 'ca.pem'], /ca\.pem contains no certificate/],
  ['roots without a certificate', ['--tls-secret', 's', '--ca-file', 'ca.pem'], /ca\.pem contains no certificate/],
  ['client roots with a policy', ['--mode', 'policy', '--client-ca', 'ca.pem'], /--mode policy excludes/],
  ['no replicas', ['--replicas', '0'], /replicas/],
  ["Istio's namespace", ['--namespace', 'istio-system'], /is used by others/],
  ["Kubernetes' namespaces", ['--namespace', 'kube-system'], /is used by others/],
];
for (const [what, args, message] of refused)
  test(`manifests reports ${what}`, async () => {
    const { code, stdout, stderr } = await run(...args);
    assert.deepEqual({ code, stdout }, { code: 2, stdout: '' });
    assert.match(stderr, message);
  });

test('serve reports a missing folder', async () => {
  const certificate = ['--tls-cert', 'ca.pem', '--tls-key', 'ca.pem'];
  const args = ['admission', 'serve', '--no-cluster', '--config', 'nowhere', ...certificate];
  const { code, stderr } = await capture(args, { cwd: folder });
  assert.deepEqual([code, stderr.split('\n')[0]], [2, 'error: there is no folder nowhere']);
});

test('manifests: --api-servers and --client-ca restrict the clients', async () => {
  const { root, client } = await clientAuthority();
  file('clients.pem', client.cert);
  assert.match((await run('--client-ca', 'clients.pem')).stderr, /clients\.pem contains no self-signed certificate/);
  file('clients.pem', `${client.cert}\n${root}`);
  const { stdout } = await run('--api-servers', '10.0.0.0/28', 'fd00::1/128', '--client-ca', 'clients.pem');
  assert.match(stdout, /cidr: 10\.0\.0\.0\/28\n +- ipBlock:\n +cidr: fd00::1\/128\n/);
  assert.match(stdout, /--client-ca=\/etc\/fairway-client-ca\/ca\.crt/);
});

test('manifests: a file of roots with a private key is an error, because it would be published', async () => {
  writeFileSync(join(folder, 'both.pem'), '-----BEGIN CERTIFICATE-----\n-----BEGIN PRIVATE KEY-----\n');
  for (const flags of [
    ['--client-ca', 'both.pem'],
    ['--ca-file', 'both.pem', '--tls-secret', 's'],
  ]) {
    const { code, stdout, stderr } = await run(...flags);
    assert.deepEqual({ code, stdout }, { code: 2, stdout: '' });
    assert.match(stderr, /both\.pem contains a private key/);
  }
});

test('manifests: --mode policy needs a Kubernetes with policies', async () => {
  const old = mkdtempSync(join(folder, 'old-'));
  writeFileSync(join(old, 'rollouts.yml'), 'production: {1-25-2: 100}\n');
  writeFileSync(join(old, 'fairway.yml'), 'kubernetes: "1.35"\n');
  const { code, stdout, stderr } = await run('--config', old, '--mode', 'policy');
  assert.deepEqual({ code, stdout }, { code: 2, stdout: '' });
  assert.match(stderr, /Kubernetes 1\.35, and policies need 1\.36/);
});

test('manifests: a retired revision gets no injector, and a fairway.yaml is reported', async () => {
  const config = mkdtempSync(join(folder, 'retired-'));
  writeFileSync(join(config, 'rollouts.yml'), 'production: {b-2: 100}\n');
  writeFileSync(join(config, 'fairway.yaml'), 'revisions: {a-1: {retired: true}, b-2: {}}\n');
  const ignored = await run('--config', config, '--inject', 'a-1', 'b-2');
  assert.equal(ignored.code, 0);
  assert.match(ignored.stderr, /fairway\.yaml: warning: this file is not read.* \[fleet-ignored\]/);
  renameSync(join(config, 'fairway.yaml'), join(config, 'fairway.yml'));
  const { code, stdout, stderr } = await run('--config', config, '--inject', 'a-1', 'b-2');
  assert.deepEqual({ code, stdout }, { code: 2, stdout: '' });
  assert.match(stderr, /revision "a-1" is retired in fairway\.yml/);
});

test('manifests reports problems of rollouts.yml', async () => {
  const bad = mkdtempSync(join(folder, 'bad-'));
  writeFileSync(join(bad, 'rollouts.yml'), 'production: {1-25-2: 99}\n');
  const { code, stderr } = await run('--config', bad);
  assert.equal(code, 2);
  assert.match(stderr, /^rollouts\.yml:1:/);
});
