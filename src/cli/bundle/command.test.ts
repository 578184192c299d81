// A fleet's files in a bundle, in a Git repository and in a folder give the same revisions, also while the server does not answer.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { capture } from '../testing/capture.ts';

const top = mkdtempSync(join(tmpdir(), 'fairway-bundle-'));
const fleet = join(top, 'fleet/prod');
const files = {
  'rollouts.yml': 'everything: {1-24-5: 50, 1-25-2: 50}\n',
  'rollouts.lock': 'fairway-lock 1\n\nbucket "everything"\n  slots 1-25-2*5000 1-24-5*5000\n',
  'fairway.yml': 'defaultBucket: everything\nclusters: {eu: {rollouts: clusters/eu.yml}, us: {}}\n',
  'clusters/eu.yml': 'everything: {1-26-0: 100}\n',
  'web.yaml': 'apiVersion: v1\nkind: Pod\nmetadata: {name: web, namespace: web}\n',
};
mkdirSync(join(fleet, 'clusters'), { recursive: true });
for (const [name, text] of Object.entries(files)) writeFileSync(join(fleet, name), text);

let answer: RequestListener = (_, response) => response.end();
const server = createServer((request, response) => answer(request, response));
let address = '';
before(async () => {
  await new Promise<void>((listening) => void server.listen(0, '127.0.0.1', listening));
  address = `http://127.0.0.1:${(server.address() as AddressInfo).port}/bundle.json`;
});
after(() => {
  server.close();
  rmSync(top, { recursive: true });
});

let runs = 0;
const newHome = () => join(top, `home-${runs++}`);
const run = (args: readonly string[], home = newHome(), nowMs = Date.now()) =>
  capture(args, { cwd: top, env: { PATH: process.env['PATH'] ?? '', XDG_CACHE_HOME: home }, nowMs });
const resolveWeb = (config: string, home?: string, nowMs?: number) =>
  run(['resolve', 'web', '--config', config, '--cluster', 'us'], home, nowMs);

async function serveBundle(): Promise<string> {
  const { code, stdout, stderr } = await run(['bundle', '--config', fleet]);
  assert.equal(code, 0, stderr);
  answer = (_, response) => response.end(stdout);
  return /bundle of 4 files, sha256=([0-9a-f]{64})\n$/.exec(stderr)?.[1] ?? '';
}

const refuse: RequestListener = (_, response) => response.writeHead(503).end();

test('a bundle has the files of all clusters, and every command reads it', async () => {
  await serveBundle();
  const config = ['--config', address];
  const { stdout } = await resolveWeb(address);
  assert.match(stdout, /web +1-25-2 .*from the lock/);
  assert.match((await run(['explain', 'web', '--cluster', 'eu', ...config])).stdout, /1-26-0/);
  assert.match((await run(['mutate', join(fleet, 'web.yaml'), ...config])).stdout, /istio\.io\/rev: "?1-25-2/);
  assert.match((await run(['validate', ...config])).stderr, /bundle\.json\/\/rollouts\.yml: 1 bucket, no problems/);
  const manifests = await run(['admission', 'manifests', '--image', 'x', '--cluster', 'eu', ...config]);
  assert.match(manifests.stderr, /clusters\/eu\.yml cannot be a key of a ConfigMap/);
});

test('without an answer, the copy is used, and the warning names its age and digest', async () => {
  const digest = await serveBundle();
  const home = newHome();
  await resolveWeb(address, home);
  answer = refuse;
  const { code, stdout, stderr } = await resolveWeb(address, home, Date.now() + 7_200_500);
  assert.deepEqual([code, /web +1-25-2/.test(stdout)], [0, true]);
  assert.match(stderr, new RegExp(`HTTP 503; the copy of 2h(0m\\ds)? ago is used, sha256:${digest} \\[config-copy\\]`));
});

test('the mover does not use a copy, which could undo a rollback', async () => {
  await serveBundle();
  const home = newHome();
  await resolveWeb(address, home);
  answer = refuse;
  const { code, stderr } = await run(['mover', 'serve', '--config', address, '--cluster', 'us'], home);
  assert.equal(code, 69);
  assert.match(stderr, /^error: cannot read http:\S+: HTTP 503\n/);
});

test('without an answer and a copy, the exit code is 69', async () => {
  answer = refuse;
  const { code, stderr } = await resolveWeb(address);
  assert.equal(code, 69);
  assert.match(stderr, /cannot read http:\S+bundle\.json: HTTP 503\n {2}hint: .*no earlier copy/);
});

test('a digest in the address must be that of the bundle; its copy needs no server', async () => {
  const digest = await serveBundle();
  const home = newHome();
  const wrong = await resolveWeb(`${address}#sha256=${'0'.repeat(64)}`, home);
  assert.deepEqual([wrong.code, wrong.stdout], [2, '']);
  assert.match(wrong.stderr, new RegExp(`has the digest sha256:${digest}`));
  assert.equal((await resolveWeb(`${address}#sha256=${digest}`, home)).code, 0);
  answer = refuse;
  const { code, stderr } = await resolveWeb(`${address}#sha256=${digest}`, home);
  assert.deepEqual([code, stderr], [0, '']);
});

test('a copy with changed content is not used for an address with a digest', async () => {
  const config = `${address}#sha256=${await serveBundle()}`;
  const home = newHome();
  await resolveWeb(config, home);
  const folder = join(home, 'fairway');
  for (const name of readdirSync(folder)) {
    const text = readFileSync(join(folder, name), 'utf8');
    writeFileSync(join(folder, name), text.replaceAll('1-25-2', '1-66-6'));
  }
  assert.match((await resolveWeb(config, home)).stdout, /web +1-25-2/);
});

const answers: readonly (readonly [title: string, answer: RequestListener, code: number, stderr: RegExp])[] = [
  ['a page', (_, response) => response.end('<html>'), 69, /the answer is not a bundle/],
  ['17 MB', (_, response) => response.end(Buffer.alloc(17e6)), 69, /longer than 16777216 bytes/],
  ['endless redirects', (_, response) => response.writeHead(302, { location: '/' }).end(), 69, /more than 5 redirects/],
  [
    'a redirect to an address without TLS',
    (_, response) => response.writeHead(302, { location: 'http://a.example/' }).end(),
    2,
    /does not use TLS/,
  ],
];
for (const [title, listener, expected, message] of answers)
  test(`the server answers with ${title}: ${expected}`, async () => {
    answer = listener;
    const { code, stderr } = await resolveWeb(address);
    assert.equal(code, expected);
    assert.match(stderr, message);
  });

test('a Git address names a folder and a ref; a whole commit id needs no server the second time', async () => {
  const repository = join(top, 'fleet');
  const git = (...args: string[]) =>
    execFileSync('git', ['-c', 'user.name=x', '-c', 'user.email=x@example.com', ...args], {
      cwd: repository,
    }).toString();
  git('init', '--quiet', '--initial-branch=main');
  git('add', '.');
  git('commit', '--quiet', '-m', 'one');
  git('tag', 'v1');
  git('tag', 'v1+b');
  const commit = git('rev-parse', 'HEAD').trim();
  const home = newHome();
  for (const ref of ['', '?ref=main', '?ref=v1', '?ref=v1+b', `?ref=${commit}`])
    assert.match((await resolveWeb(`git::file://${repository}//prod${ref}`, home)).stdout, /web +1-25-2/, ref);
  assert.match(
    (await resolveWeb(`git::file://${repository}//prod?ref=v2`)).stderr,
    /git: .*couldn't find remote ref v2/,
  );
  assert.match((await resolveWeb(`git::file://${repository}//none`)).stderr, /\/none has no rollouts\.yml/);
  rmSync(join(repository, '.git'), { recursive: true });
  assert.equal((await resolveWeb(`git::file://${repository}//prod?ref=${commit}`, home)).stderr, '');
  assert.match((await resolveWeb(`git::file://${repository}//prod?ref=v1`, home)).stderr, /\[config-copy\]/);
});

test('no message contains the password of an address', async () => {
  for (const scheme of ['https', 'git::https', 'htps'])
    for (const login of ['me@a.example:SECRET', 'u:a/SECRET', 'u:SECRET?a', 'u:1#SECRET', 'u:a SECRET', 'u:a@SECRET']) {
      const { code, stderr } = await resolveWeb(`${scheme}://${login}@127.0.0.1:9/b.json`);
      assert.notEqual(code, 0);
      assert.doesNotMatch(stderr, /SECRET/i);
    }
});

const mutateWeb = ['mutate', join(fleet, 'web.yaml')];
for (const command of [['validate'], mutateWeb, [...mutateWeb, '--revision=1-25-2']])
  test(`${command.toSpliced(1, 1).join(' ')} --strict fails with a copy`, async () => {
    await serveBundle();
    const home = newHome();
    const args = [...command, '--strict', '--cluster=eu', '--config', address];
    assert.equal((await run(args, home)).code, 0);
    answer = refuse;
    assert.partialDeepStrictEqual(await run(args, home), { code: 1, stdout: '' });
  });

test('mutate --strict fails with a warning about the rules', async () => {
  const folder = mkdtempSync(join(top, 'warning-'));
  writeFileSync(join(folder, 'rollouts.yml'), 'production: {1-25-2: 100}\n');
  writeFileSync(join(folder, 'fairway.yaml'), '');
  assert.equal((await run([...mutateWeb, '--strict', '--config', folder])).code, 1);
});

test('the error for a missing repository has the reason', async () => {
  assert.match((await resolveWeb(`file://${top}/none`)).stderr, /does not appear to be a git repository/);
});

test('links are followed only within a Git repository', async () => {
  const cwd = mkdtempSync(join(top, 'links-'));
  writeFileSync(join(cwd, 'real.yml'), 'production: {1-25-2: 100}\n');
  symlinkSync('real.yml', join(cwd, 'rollouts.yml'));
  symlinkSync(fleet, join(cwd, 'outside'));
  for (const args of ['init -q', 'add .', '-c user.name=x -c user.email=x@example.com commit -qm one'])
    execFileSync('git', args.split(' '), { cwd });
  assert.match((await resolveWeb(`file://${cwd}`)).stdout, /web +1-25-2/);
  assert.match((await resolveWeb(`file://${cwd}//outside`)).stderr, /is a link to no file of the repository/);
});
