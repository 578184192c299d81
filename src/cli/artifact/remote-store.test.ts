// Commands that write to a web server or an S3 bucket, while the server is at fault or another command writes too.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { cpSync, globSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { after, beforeEach, describe, test } from 'node:test';
import { promisify } from 'node:util';
import { cli } from '../../../test/rig/fairway-command.ts';
import { capture } from '../testing/capture.ts';
import { artifact, writeArtifactFiles } from './testing/published.ts';
import { type Intercept, serveFolder } from './testing/serve-folder.ts';

const top = mkdtempSync(join(tmpdir(), 'fairway-artifact-'));
let intercept: Intercept | undefined;
const server = await serveFolder(top, /^$|^AWS4-HMAC-SHA256 Credential=id\//, (...both) => intercept?.(...both));
const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
const aws = {
  AWS_ENDPOINT_URL: origin,
  AWS_REGION: 'eu-central-1',
  AWS_ACCESS_KEY_ID: 'id',
  AWS_SECRET_ACCESS_KEY: 'secret',
  AWS_MAX_ATTEMPTS: '1',
  AWS_EC2_METADATA_DISABLED: 'true',
  AWS_CONFIG_FILE: join(top, 'none'),
  AWS_SHARED_CREDENTIALS_FILE: join(top, 'none'),
};
writeArtifactFiles(join(top, 'files'));
const archive = join(top, (await artifact('build --revision 1-25-2 --platform linux-x64 --from files', top)).trim());
const installed = '1-25-2/linux-x64.tar.zst ok\n';
let [cwd, store] = ['', ''];

after(() => {
  server.closeAllConnections();
  server.close();
  rmSync(top, { recursive: true });
});

function useStore(prefix: string): void {
  Object.assign(process.env, aws);
  intercept = undefined;
  cwd = mkdtempSync(join(top, 'test-'));
  store = `${prefix}/${basename(cwd)}`;
}

/** Asserts the exit code, and returns both outputs. */
async function run(line: string, code = 0, keys = 'keys'): Promise<string> {
  const trust = line === 'verify' ? ['--root', 'keys/root.json'] : ['--keys', keys];
  const result = await capture(['artifact', ...line.split(' '), '--store', store, ...trust], {
    cwd,
    nowMs: Date.now(),
  });
  assert.equal(result.code, code, `${line}: ${result.stderr}`);
  return result.stdout + result.stderr;
}

/** Intercepts the next request whose method and path match. */
function once(pattern: RegExp, action: Intercept): void {
  intercept = (request, response) => {
    if (!pattern.test(`${request.method} ${request.url}`)) return undefined;
    intercept = undefined;
    return action(request, response);
  };
}

const answerWith =
  (status: number): Intercept =>
  (_, response) =>
    response.writeHead(status, { location: '/login' }).end();
const breakBody: Intercept = (_, response) =>
  response.writeHead(200, { 'content-length': 1000 }).write('{', () => response.destroy());

for (const [kind, prefix] of Object.entries({ 'a web server': `${origin}/web`, 'an S3 bucket': 's3://bucket' })) {
  describe(`a store on ${kind}`, () => {
    beforeEach(async () => {
      useStore(prefix);
      await run('init');
      cpSync(join(cwd, 'keys'), join(cwd, 'job'), { recursive: true });
    });

    for (const [moment, code] of [
      [/PUT .*\/timestamp/, 69],
      [/PUT .*snapshot/, 69],
      [/GET .*2.snapshot/, 0],
      [/GET .*2.root/, 69],
    ] as const) {
      test(`a renewal does not hide an artifact that is published before its ${moment}`, async () => {
        once(moment, () => run(`publish ${archive}`));
        await run('publish', code);
        assert.equal(await run('verify'), installed);
      });

      test(`a renewal does not undo a change of the online key before its ${moment}`, async () => {
        once(moment, () => run('rotate online'));
        await run('publish', moment.source.startsWith('GET') ? 2 : 69, 'job');
        await run('verify');
        await run('publish');
      });
    }

    for (const role of ['targets', 'online'])
      test(`publish completes a change of the ${role} key that was interrupted`, async () => {
        const [key] = globSync(`${role}-*.pem`, { cwd: join(cwd, 'keys') });
        once(/PUT .*2.(?:targets|snapshot)/, answerWith(503));
        await run(`rotate ${key}`, 69);
        assert.match(await run(`rotate ${key}`, 2), /run `fairway artifact publish`/);
        await run('publish');
        await run('verify');
      });

    test('a renewal with the old key during rotate online is not signed again, because a thief could have made it', async () => {
      once(/PUT .*2.root/, () => run('publish', 0, 'job'));
      await run('rotate online', 69);
      for (const line of ['publish', 'rotate online'])
        assert.match(await run(line, 2), /not signed by the keys .*\n.* backup/);
    });

    for (const [fault, action, code] of [
      ['a broken body', breakBody, 69],
      ['HTTP 503', answerWith(503), 69],
      ['HTTP 429', answerWith(429), 69],
      ['HTTP 401', answerWith(401), 2],
    ] as const)
      test(`${fault} for a file gives exit code ${code} and its address`, async () => {
        await run(`publish ${archive}`);
        for (const file of [/timestamp.json/, /snapshot.json/, /targets.json/, /linux-x64.tar.zst/])
          for (const line of [`publish ${archive}`, 'verify']) {
            once(file, action);
            assert.match(await run(line, code), new RegExp(`${store}/.*${file.source}`));
          }
      });

    for (const [status, code] of [
      [303, 2],
      [307, 2],
      [200, 69],
      [429, 69],
      [409, prefix.startsWith('s3') ? 69 : 2],
    ] as const)
      test(`publish can be repeated after HTTP ${status} for a file that was not written`, async () => {
        once(/PUT .*targets.json/, (request, response) => {
          once(/login/, answerWith(200));
          answerWith(status)(request, response);
        });
        await run(`publish ${archive}`, code);
        await run(`publish ${archive}`);
        assert.equal(await run('verify'), installed);
      });

    for (const file of ['linux-x64.tar.zst', '/timestamp.json'])
      test(`publish fails if the server accepts ${file} and does not store it`, async () => {
        once(new RegExp(`PUT .*${file}`), answerWith(200));
        assert.match(await run(`publish ${archive}`, 69), new RegExp(`has accepted \\S*${file}, but`));
        await run(`publish ${archive}`);
        assert.equal(await run('verify'), installed);
      });

    test('publish ends if the server answers with a page for each missing file', async () => {
      intercept = ({ url = '' }, response) => !/\/(?:1\.\w+|timestamp)\.json/.test(url) && response.end('<html>');
      assert.match(await run('publish', 2), /HTTP 200 for a file that does not exist/);
    });
  });

  describe(`init on ${kind}`, () => {
    beforeEach(() => useStore(prefix));

    for (const file of ['1.root', '1.targets', '1.snapshot', 'timestamp'])
      test(`continues with the same keys after it could not write ${file}.json`, async () => {
        once(new RegExp(`PUT .*/${file}`), answerWith(503));
        await run('init', 69);
        await run('init');
        assert.equal(readdirSync(join(cwd, 'keys')).filter((name) => name.endsWith('.pem')).length, 5);
        await run(`publish ${archive}`);
        assert.equal(await run('verify'), installed);
      });

    test('does not continue in a store of other keys', async () => {
      once(/PUT/, answerWith(401));
      await run('init', 2);
      await run('init', 0, 'other');
      assert.match(await run('init', 2), /already is a store/);
    });

    test('rejects a server that ignores If-None-Match', async () => {
      intercept = ({ headers }) => delete headers['if-none-match'];
      assert.match(await run('init', 2), /ignores `If-None-Match: \*`/);
    });
  });
}

for (const name of ['AWS_REGION', 'AWS_ACCESS_KEY_ID'])
  test(`a missing ${name} is a usage error`, async () => {
    useStore('s3://bucket');
    delete process.env[name];
    assert.match(await run('init', 2), /hint: set AWS_REGION and the credentials/);
  });

for (const [kind, prefix, status, hint] of [
  ['a web server', origin, 403, /that you may read the store/],
  ['S3', 's3://bucket', 403, /hint: allow .*s3:ListBucket/],
  ['S3', 's3://bucket', 301, /hint: set AWS_REGION to the region of the bucket/],
] as const)
  test(`the hint for HTTP ${status} from ${kind} names the remedy`, async () => {
    useStore(prefix);
    await run('init');
    intercept = answerWith(status);
    assert.match(await run('publish', 2), hint);
  });

for (const prefix of ['http://store.invalid/web', 's3://bucket'])
  test(`the commands reach ${prefix} through the proxy in HTTP_PROXY`, async (t) => {
    useStore(prefix);
    // The server is also the proxy.
    server.on('connect', (_, socket) =>
      socket.write('HTTP/1.1 200 OK\r\n\r\n', () => server.emit('connection', socket)),
    );
    const env = { ...aws, AWS_ENDPOINT_URL: 'http://store.invalid', HTTP_PROXY: origin };
    // In a process of its own, because the proxy applies to the whole process.
    const runAlone = (line: string) => {
      const args = [cli, 'artifact', ...line.split(' '), '--store', store];
      return promisify(execFile)(process.execPath, args, { cwd, env });
    };
    t.after(() => server.removeAllListeners('connect'));
    await runAlone('init --keys keys');
    // AWS's library sends an upload of 2 MB or more in another way.
    writeArtifactFiles(join(cwd, 'files'), 3_000_000);
    const large = await artifact('build --revision 1-25-2 --platform linux-x64 --from files', cwd);
    await runAlone(`publish ${large.trim()} --keys keys`);
    assert.equal((await runAlone('verify --root keys/root.json')).stdout, installed);
  });
