import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { capture } from '../testing/capture.ts';

test('plan follows a link in a Git revision, also with a relative GIT_DIR', async (t) => {
  const cwd = mkdtempSync(join(tmpdir(), 'fairway-place-'));
  t.after(() => rmSync(cwd, { recursive: true }));
  mkdirSync(join(cwd, 'fleet'));
  writeFileSync(join(cwd, 'real.yml'), 'production: {1-25-2: 100}\n');
  symlinkSync('../real.yml', join(cwd, 'fleet/rollouts.yml'));
  for (const args of ['init -q', 'add .', '-c user.name=x -c user.email=x@example.com commit -qm one'])
    execFileSync('git', args.split(' '), { cwd });
  const { stdout, stderr } = await capture(['plan'], { cwd: join(cwd, 'fleet') });
  assert.deepEqual([stdout, stderr], ['Nothing moves.\n', '']);
  const relative = await capture(['plan'], {
    cwd: join(cwd, 'fleet'),
    env: { GIT_DIR: '../.git', GIT_WORK_TREE: '..' },
  });
  assert.equal(relative.stdout, 'Nothing moves.\n', relative.stderr);
});

test('a file with the name of a commit and a path does not replace that version', async (t) => {
  const cwd = mkdtempSync(join(tmpdir(), 'fairway-place-'));
  t.after(() => rmSync(cwd, { recursive: true }));
  const git = (args: string): string => execFileSync('git', args.split(' '), { cwd, encoding: 'utf8' }).trim();
  writeFileSync(join(cwd, 'rollouts.yml'), 'production: {1-25-2: 100}\n');
  for (const args of ['init -q', 'add .', '-c user.name=x -c user.email=x@example.com commit -qm one']) git(args);
  const from = `${git('rev-parse HEAD')}:rollouts.yml`;
  for (const name of ['rollouts.yml', from]) writeFileSync(join(cwd, name), 'production: {1-26-0: 100}\n');
  writeFileSync(join(cwd, 'HEAD~0'), 'production: {1-26-0: 100}\n');
  for (const old of [from, 'HEAD~0']) assert.equal((await capture(['plan', '--from', old], { cwd })).code, 1);
});

test('a folder that has become a link has its own old version', async (t) => {
  const cwd = mkdtempSync(join(tmpdir(), 'fairway-place-'));
  t.after(() => rmSync(cwd, { recursive: true }));
  for (const [folder, revision] of Object.entries({ prod: '1-25-2', staging: '1-26-0' })) {
    mkdirSync(join(cwd, folder));
    writeFileSync(join(cwd, folder, 'rollouts.yml'), `production: {${revision}: 100}\n`);
  }
  for (const args of ['init -q', 'add .', '-c user.name=x -c user.email=x@example.com commit -qm one'])
    execFileSync('git', args.split(' '), { cwd });
  rmSync(join(cwd, 'prod'), { recursive: true });
  symlinkSync('staging', join(cwd, 'prod'));
  assert.equal((await capture(['plan', '--to', 'prod/rollouts.yml'], { cwd })).code, 1);
});

test('the file of --fleet has an old version too', async (t) => {
  const cwd = mkdtempSync(join(tmpdir(), 'fairway-place-'));
  t.after(() => rmSync(cwd, { recursive: true }));
  writeFileSync(join(cwd, 'rollouts.yml'), 'production: {1-25-2: 50, 1-26-0: 50}\n');
  writeFileSync(join(cwd, 'settings.yml'), 'salt: a\n');
  for (const args of ['init -q', 'add .', '-c user.name=x -c user.email=x@example.com commit -qm one'])
    execFileSync('git', args.split(' '), { cwd });
  for (const name of ['settings.yml', 'new.yml']) writeFileSync(join(cwd, name), 'salt: b\n');
  const planWith = (fleet: string) =>
    capture(['plan', '--fleet', fleet, '--namespaces', '-'], { cwd, stdin: 'a\nb\nc\nd\ne\nf\n' });
  assert.equal((await planWith('settings.yml')).code, 1);
  assert.match((await planWith('new.yml')).stderr, /HEAD has no new\.yml/);
  execFileSync('git', ['clone', '-q', '.', 'other'], { cwd });
  writeFileSync(join(cwd, 'other/settings.yml'), 'salt: b\n');
  assert.equal((await planWith('other/settings.yml')).code, 0);
});

test('Git does not take a folder of a pull request for a repository', async (t) => {
  const cwd = mkdtempSync(join(tmpdir(), 'fairway-place-'));
  t.after(() => rmSync(cwd, { recursive: true }));
  const files = {
    HEAD: 'ref: refs/heads/main\n',
    'refs/heads/main': `${'1'.repeat(40)}\n`,
    'objects/keep': '',
    config: `[core]\nrepositoryformatversion = 1\nworktree = .\nsshCommand = "touch ${cwd}/ran; false #"
[extensions]\npartialClone = origin\n[remote "origin"]\nurl = ssh://nowhere/x\npromisor = true\n`,
    'rollouts.yml': 'production: {1-25-2: 100}\n',
    'pod.yaml': 'apiVersion: v1\nkind: Pod\nmetadata:\n  name: a\n',
  };
  for (const folder of ['refs/heads', 'objects']) mkdirSync(join(cwd, 'fleet', folder), { recursive: true });
  for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, 'fleet', name), text);
  for (const args of ['init -q', 'add .', '-c user.name=x -c user.email=x@example.com commit -qm one'])
    execFileSync('git', args.split(' '), { cwd });
  for (const command of ['plan', 'mutate --revision a --stamp pod.yaml']) {
    const { code, stderr } = await capture(command.split(' '), { cwd: join(cwd, 'fleet') });
    assert.deepEqual([code, existsSync(join(cwd, 'ran'))], [0, false], stderr);
  }
});

test('the time of a signed commit is found with log.showSignature', async (t) => {
  const cwd = mkdtempSync(join(tmpdir(), 'fairway-place-'));
  t.after(() => rmSync(cwd, { recursive: true }));
  const program = 'echo "\n[GNUPG:] SIG_CREATED " >&2; cat >/dev/null; echo "-----BEGIN PGP SIGNATURE-----"';
  writeFileSync(join(cwd, 'sign'), `#!/bin/sh\n${program}\n`, { mode: 0o755 });
  writeFileSync(join(cwd, 'pod.yaml'), 'apiVersion: v1\nkind: Pod\nmetadata:\n  name: a\n');
  const settings = [`gpg.program ${cwd}/sign`, 'log.showSignature true', 'user.name x', 'user.email x@example.com'];
  for (const args of ['init -q', ...settings.map((each) => `config ${each}`), 'add .', 'commit -S -qm one'])
    execFileSync('git', args.split(' '), { cwd });
  const { code, stderr } = await capture(['mutate', '--revision', 'a', '--stamp', 'pod.yaml'], { cwd });
  assert.equal(code, 0, stderr);
});
