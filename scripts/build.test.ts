import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { commandNames } from '../src/cli/commands.ts';
import { buildNpmPackage } from './release/npm-package.ts';

describe('the built command', () => {
  const folder = mkdtempSync(join(tmpdir(), 'fairway-build-'));
  after(() => rmSync(folder, { recursive: true, force: true }));

  function run(args: readonly string[], input = '') {
    const { status, stdout, stderr } = spawnSync(process.execPath, args, { input, encoding: 'utf8', timeout: 300_000 });
    return { status, stdout, stderr };
  }

  const fairway = (args: readonly string[], input?: string) => run([join(folder, 'dist/fairway.js'), ...args], input);

  before(() => {
    writeFileSync(join(folder, 'package.json'), '{"type": "module"}');
    const { status, stderr } = run(['scripts/build.ts', join(folder, 'dist')]);
    assert.equal(status, 0, stderr);
  });

  for (const command of commandNames) {
    test(`can load ${command}`, () => {
      const { status, stdout, stderr } = fairway([command, '--help']);
      assert.deepEqual({ status, stderr }, { status: 0, stderr: '' });
      assert.match(stdout, /Usage/);
    });
  }

  const pod = (rest: string) => `apiVersion: v1\nkind: Pod\nmetadata:\n  name: web\n  labels:\n    app: web\n${rest}`;
  const readers = [
    ['the fast path', pod('spec: {}\n')],
    ['js-yaml, loaded on demand', pod('spec:\n  a: &anchor 1\n  b: *anchor\n')],
  ] as const;
  for (const [name, text] of readers) {
    test(`labels a manifest that needs ${name}`, () => {
      const { status, stdout } = fairway(['mutate', '--revision', '1-25-2', '-'], text);
      assert.equal(status, 0);
      assert.equal(stdout, text.replace('    app: web\n', '    app: web\n    istio.io/rev: 1-25-2\n'));
    });
  }

  test('mutate --revision does not load the library for patterns, which would take 15 ms', () => {
    const coverage = join(folder, 'coverage');
    const command = [join(folder, 'dist/fairway.js'), 'mutate', '--revision', '1-25-2', '-'];
    spawnSync(process.execPath, command, { input: pod('spec: {}\n'), env: { NODE_V8_COVERAGE: coverage } });
    const report = readFileSync(join(coverage, readdirSync(coverage)[0] ?? ''), 'utf8');
    const { result } = JSON.parse(report) as { readonly result: readonly { readonly url: string }[] };
    const loaded = result.flatMap(({ url }) => (url.includes('/dist/') ? readFileSync(new URL(url), 'utf8') : []));
    assert.ok(loaded.length > 1);
    assert.ok(!loaded.some((code) => code.includes('class RE2JS')));
  });

  const printers = [
    ['resolve', '--rollouts', 'examples/fleet/rollouts.yml', 'shop', '-o', 'yaml'],
    [
      'plan',
      '--from',
      'none',
      '--to',
      'examples/fleet/rollouts.yml',
      '--namespaces',
      'examples/fleet/namespaces.txt',
      '-o',
      'yaml',
    ],
    ['admission', 'manifests', '--image', 'registry.example.test/fairway:1', '--config', 'examples/fleet'],
  ] as const;
  for (const args of printers) {
    test(`prints YAML: ${args.join(' ').slice(0, 40)}`, () => {
      const { status, stdout, stderr } = fairway(args);
      assert.match(stdout, /^(?:- )?\w+:/, stderr);
      assert.notEqual(status, 70);
    });
  }

  test('the npm package works without dependencies, also as a plugin of kubectl', () => {
    const place = join(folder, 'installed');
    const file = buildNpmPackage(join(folder, 'dist'), folder, 'OWNER/fairway');
    const npm = ['install', '--offline', '--no-audit', '--no-fund', '--prefix', place, file];
    assert.equal(spawnSync('npm', npm, { encoding: 'utf8' }).stderr, '');
    assert.deepEqual(
      readdirSync(join(place, 'node_modules')).filter((name) => !name.startsWith('.')),
      ['fairway'],
    );
    const programs = join(place, 'node_modules/.bin');
    const env = { ...process.env, PATH: `${programs}:${process.env['PATH']}` };
    const complete = (...words: readonly string[]) =>
      spawnSync('kubectl_complete-fairway', words, { env, encoding: 'utf8' }).stdout;
    assert.match(spawnSync('kubectl-fairway', ['version'], { env, encoding: 'utf8' }).stdout, /^fairway \d/);
    assert.equal(complete('pl'), 'plan\n:0\n');
    assert.equal(complete('pod', 'simulate', '--timing', 'k'), 'kubelet\n:0\n');
    assert.equal(complete('mutate', ''), ':0\n');
  });

  test('a Node that is too old is reported first', () => {
    const older =
      'data:text/javascript,Object.defineProperty(process,"versions",{value:{...process.versions,node:"24.21.0"}})';
    const { status, stdout, stderr } = run(['--import', older, join(folder, 'dist/fairway.js'), 'plan']);
    assert.deepEqual([status, stdout], [69, '']);
    assert.match(stderr, /^error: fairway needs Node 26 or newer, but this is 24\.21\.0\n {2}hint: /);
  });

  test('can send requests to a cluster', () => {
    const { status, stderr } = fairway(['doctor', '--kubeconfig', 'examples/fleet/namespaces.txt']);
    assert.notEqual(status, 70, stderr);
  });

  test('prints the errors of js-yaml', () => {
    const { status, stderr } = fairway(['mutate', '--revision', '1-25-2', '-'], pod('spec: *nothing\n'));
    assert.equal(status, 2);
    assert.match(stderr, /<stdin>:7:7: error: document 1: the alias \*nothing has no anchor/);
  });
});
