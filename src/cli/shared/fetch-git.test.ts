import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { gitIn, readBlob } from './fetch-git.ts';

test('a link without a target is an error, but a missing file in a linked folder is not', async (t) => {
  const cwd = mkdtempSync(join(tmpdir(), 'fairway-links-'));
  t.after(() => rmSync(cwd, { recursive: true }));
  mkdirSync(join(cwd, 'real'));
  writeFileSync(join(cwd, 'real/file'), 'text');
  for (const [link, target] of Object.entries({ linked: 'real', broken: 'gone', 'real/broken': 'file/below' }))
    symlinkSync(target, join(cwd, link));
  const git = gitIn({ cwd, env: { PATH: process.env['PATH'] ?? '' } });
  await git(['init', '--quiet']);
  await git(['add', '.']);
  const tree = (await git(['write-tree'])).trim();
  const read = (path: string) => readBlob(git, `${tree}:${path}`);
  assert.deepEqual([await read('linked/file'), await read('linked/missing')], ['text', undefined]);
  for (const path of ['broken', 'real/broken', 'linked/broken'])
    await assert.rejects(read(path), /is a link to no file/);
  for (const path of ['real', 'linked']) await assert.rejects(read(path), /is a folder/);
});

for (const mayKill of [true, false])
  test(`the time-out ${mayKill ? 'also ends the helper for SSH' : 'works if a helper belongs to another user'}`, async (t) => {
    const server = createServer().listen(0, '127.0.0.1');
    t.after(() => server.close());
    await once(server, 'listening');
    const { port } = server.address() as AddressInfo;
    const helper = `"${process.execPath}" -e "net.connect(${port}, '127.0.0.1')"; :`;
    const env = { PATH: process.env['PATH'] ?? '', GIT_SSH_COMMAND: helper, GIT_SSH_VARIANT: 'simple' };
    t.mock.timers.enable({ apis: ['setTimeout'] });
    const listing = gitIn({ cwd: tmpdir(), env })(['ls-remote', 'git@silent.test:fleet']);
    const [socket] = (await once(server, 'connection')) as [Socket];
    if (!mayKill) t.mock.method(process, 'kill', () => assert.fail('EPERM'));
    t.mock.timers.tick(60_000);
    if (!mayKill) socket.end();
    await Promise.all([assert.rejects(listing, { killed: true }), once(socket.resume(), 'close')]);
  });
