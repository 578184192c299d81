// A trial of mxagent binds the path of a Unix socket on which another proxy serves.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, mkdirSync, mkdtempSync, readdirSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { coverScript } from '../../src/apps/agent/vm/hide-sockets.ts';

const staging = mkdtempSync(join(tmpdir(), 'cover-'));
after(() => rmSync(staging, { recursive: true }));

test('a trial sees the other entries of the folder, and does not replace the socket', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'hide sockets-'));
  const socket = join(folder, 'egress.sock');
  const server = createServer().listen(socket);
  t.after(() => server.close(() => rmSync(folder, { recursive: true })));
  await once(server, 'listening');
  mkdirSync(join(folder, '-certs'));
  writeFileSync(join(folder, '-certs/root'), 'root\n');
  writeFileSync(join(folder, '.token'), 'token\n');
  symlinkSync('.token', join(folder, 'link'));
  chmodSync(folder, 0o770);
  const { ino } = statSync(socket);
  const trial =
    'sh -ec "$1" "$0" "$0/run/cover"; cd "$0"; cat ./-certs/root link; stat -c %a .; test ! -e egress.sock; touch egress.sock';
  const { status, stdout, stderr } = spawnSync('unshare', ['--mount', 'sh', '-ec', trial, folder, coverScript], {
    encoding: 'utf8',
  });
  assert.deepEqual([status, stdout, stderr], [0, 'root\ntoken\n770\n', '']);
  assert.equal(statSync(socket).ino, ino);
});

test('a temporary folder keeps only its folders, and one that disappears is not an error', (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'hide-sockets-'));
  t.after(() => rmSync(folder, { recursive: true }));
  for (const name of ['kept', 'gone']) mkdirSync(join(folder, name));
  for (const name of ['kept/file', 'upload']) writeFileSync(join(folder, name), '');
  chmodSync(folder, 0o1777);
  const script = `mkdir() { command mkdir "$@"; [ "$name" != gone ] || rmdir gone; }${coverScript}; cd "$0"; find . -type f`;
  const { status, stdout } = spawnSync('unshare', ['--mount', 'sh', '-ec', script, folder, staging], {
    encoding: 'utf8',
  });
  assert.deepEqual([status, stdout], [0, './kept/file\n']);
});

test('nothing is written into the target of a link that replaces the folder meanwhile', (t) => {
  const root = mkdtempSync(join(tmpdir(), 'hide-sockets-'));
  t.after(() => rmSync(root, { recursive: true }));
  for (const name of ['app/sockets/first', 'private/sockets']) mkdirSync(join(root, name), { recursive: true });
  symlinkSync('anything', join(root, 'app/sockets/link'));
  const swap = `mv ${root}/app ${root}/old; ln -s private ${root}/app`;
  const script = `mount() { command mount "$@"; [ "$name" != first ] || { ${swap}; }; }${coverScript}`;
  const { status } = spawnSync('unshare', ['--mount', 'sh', '-ec', script, join(root, 'app/sockets'), staging]);
  assert.deepEqual([status, readdirSync(join(root, 'private/sockets'))], [0, []]);
});

for (const [kind, create, target] of [
  ['folder', 'mkdir', 'private'],
  ['file', 'touch', 'private/key'],
])
  test(`a trial does not see the target of a link that replaces a ${kind} meanwhile`, (t) => {
    const root = mkdtempSync(join(tmpdir(), 'hide-sockets-'));
    t.after(() => rmSync(root, { recursive: true }));
    for (const name of ['sockets', 'private']) mkdirSync(join(root, name));
    writeFileSync(join(root, 'private/key'), 'secret');
    const swap = `[ "$2" != --rbind ] || { rm -r entry; ln -s ../${target} entry; }`;
    const script = `${create} "$0/entry"; mount() { ${swap}; command mount "$@"; }${coverScript}; find "$0" -type f -exec cat {} +`;
    const args = ['--mount', 'sh', '-ec', script, join(root, 'sockets'), staging];
    const { status, stdout } = spawnSync('unshare', args, { encoding: 'utf8' });
    assert.deepEqual([status, stdout], [0, '']);
  });
