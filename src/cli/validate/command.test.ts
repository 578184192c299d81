import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { capture } from '../testing/capture.ts';

const cwd = mkdtempSync(join(tmpdir(), 'fairway-validate-'));
after(() => rmSync(cwd, { recursive: true }));

const pod = 'apiVersion: v1\nkind: Pod\nmetadata: {name: web, namespace: shop}\n';

for (const command of ['validate', 'plan --from none', 'mutate', 'mutate --revision 1-24-5'])
  test(`${command}: a retired revision gets no workload`, async () => {
    writeFileSync(join(cwd, 'fairway.yml'), 'revisions:\n  1-24-5: {retired: true}\n  1-26-0: {}\n');
    writeFileSync(join(cwd, 'rollouts.yml'), 'production:\n  1-24-5: 50\n  1-26-0: 50\n');
    const { code, stdout, stderr } = await capture(command.split(' '), { cwd, stdin: pod });
    assert.deepEqual([code, stdout], [2, '']);
    const place = command.includes('--revision') ? '' : 'rollouts.yml:2:3: ';
    assert.ok(stderr.includes(`${place}error: revision "1-24-5" is retired`), stderr);
  });

test('validate: the files of all clusters are checked, and problems of fairway.yml are reported once', async () => {
  const folder = join(cwd, 'clusters');
  mkdirSync(folder);
  const write = (name: string, text: string) => writeFileSync(join(folder, name), text);
  write('rollouts.yml', 'production: {a-1: 100}\n');
  write('eu.yml', 'production: {a-1: 100}\nweb: {b-2: 100}\n');
  write(
    'fairway.yml',
    'buckets: {web: {}, wep: {}}\nclusters: {eu: {rollouts: eu.yml}, eu2: {rollouts: eu.yml}, us: {}}\n',
  );
  const valid = await capture(['validate'], { cwd: folder });
  assert.equal(valid.code, 0);
  assert.match(valid.stderr, /^fairway\.yml:1:20: warning: .*"wep"/);
  assert.match(valid.stderr, /\nrollouts\.yml: 1 bucket, 1 warning\neu\.yml: 2 buckets, no problems\n$/);
  write('eu.yml', 'production: {a-1: 99}\n');
  write('fairway.yml', 'clusters: {eu: {rollouts: eu.yml}, us: {rollouts: us.yml}}\n');
  const invalid = await capture(['validate'], { cwd: folder });
  assert.equal(invalid.code, 2);
  assert.match(invalid.stderr, /^eu\.yml:1:.*add up to 99[^]*there is no us\.yml, which is .* cluster us/);
});

test('validate: files that end in .yaml are not read, and the hint is to rename them', async () => {
  const folder = join(cwd, 'endings');
  mkdirSync(folder);
  writeFileSync(join(folder, 'rollouts.yaml'), 'production: {1-24-5: 100}\n');
  writeFileSync(join(folder, 'fairway.yaml'), 'exclude: [shop]\n');
  const missing = await capture(['validate'], { cwd: folder });
  assert.match(missing.stderr, /there is no rollouts\.yml\n {2}hint: there is rollouts\.yaml: rename it, or name/);
  const manifests = await capture(['mover', 'manifests', '--config=.', '--image=fairway:1'], { cwd: folder });
  assert.match(manifests.stderr, /there is no \S*rollouts\.yml \(only rollouts\.yaml, which is not read\)/);
  const named = await capture(['validate', 'rollouts.yaml', '--strict'], { cwd: folder });
  assert.deepEqual([missing.code, named.code], [2, 1]);
  assert.match(named.stderr, /^fairway\.yaml: warning: this file is not read/);
});

for (const [revision, lifecycle, warns] of [
  ['1-26-0', '{}', true],
  ['stable', '{}', true],
  ['1-27-0', '{}', false],
  ['1-26-0', '{terminationDrainDuration: 20s}', false],
] as const)
  test(`validate ${warns ? 'warns' : 'does not warn'} of the shutdown guard with ${revision} and ${lifecycle}`, async () => {
    const folder = mkdtempSync(join(cwd, 'guard-'));
    writeFileSync(join(folder, 'rollouts.yml'), `production: {${revision}: 100}\n`);
    writeFileSync(join(folder, 'fairway.yml'), `mutators: {shutdown-guard: {}}\nlifecycle: ${lifecycle}\n`);
    const { code, stderr } = await capture(['validate', '--strict'], { cwd: folder });
    assert.deepEqual([code, stderr.includes('[proxy-stops-first]')], [warns ? 1 : 0, warns], stderr);
  });
