// Downloads of Wasm modules in virtual time, from simulated servers.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { RemoteModule } from '../../../core/sidecar/wasm/index.ts';
import { sha256Hex } from '../../../core/std/sha256.ts';
import { encodeUtf8 } from '../../../core/std/utf8.ts';
import type { FetchResult, HttpRequest } from '../../../ports/host.ts';
import { answer, fakeHost, refused } from '../testing/fake-host.ts';
import { createModuleCache, type Module, type ModuleCache } from './modules.ts';

const timeLimit = { timeout: 60_000 };
const module = Uint8Array.of(0, 0x61, 0x73, 0x6d, 1, 0, 0, 0);
const sha256 = sha256Hex(module);
const minute = 60_000;
const served = (body: Uint8Array, status = 200, headers: Record<string, string> = {}): FetchResult => ({
  kind: 'answer',
  status,
  headers,
  body,
  cut: false,
});
const folderOf = (name: string): string => `/data/${sha256Hex(encodeUtf8(name))}`;

function scene(fetch: (request: HttpRequest) => FetchResult) {
  const requests: HttpRequest[] = [];
  const host = fakeHost({ fetch: (request) => (requests.push(request), fetch(request)) });
  const downloads = {
    isInsecure: (name: string) => name === 'self-signed.test',
    requestTimeoutMs: 15_000,
    maxAttempts: 5,
    maxBytes: 1000,
  };
  const options = { downloads, folder: '/data', expiryMs: 60 * minute, purgeEveryMs: 10 * minute };
  const modules = createModuleCache(options, host);
  modules.start();
  return {
    host,
    modules,
    requests,
    paths: () => requests.map(({ method, host: name, path }) => `${method} ${name}${path}`),
  };
}

const remoteModule = (url: string, more: Partial<RemoteModule> = {}): RemoteModule => ({
  url,
  sha256: '',
  timeoutMs: 30_000,
  pullSecret: undefined,
  pullPolicy: 'unspecified',
  resourceName: 'ns.plugin',
  resourceVersion: '1',
  ...more,
});

/** Requests a module while this time passes. */
async function getModule(
  { modules, host }: { readonly modules: ModuleCache; readonly host: ReturnType<typeof fakeHost> },
  requested: RemoteModule,
  ms = 0,
): Promise<Module> {
  const promise = modules.get(requested);
  await host.advance(ms);
  return promise;
}

const problemOf = (found: Module): string => (found.kind === 'failed' ? found.problem : 'none');

test(
  'a module by HTTPS is downloaded once, stored by its checksum, and removed when it was not requested for an hour',
  timeLimit,
  async () => {
    const it = scene(() => served(module));
    const url = 'https://modules.test/a.wasm?v=1';
    const path = `${folderOf(url)}/${sha256}.wasm`;
    assert.deepEqual(await getModule(it, remoteModule(url)), { kind: 'file', path });
    assert.deepEqual(await getModule(it, remoteModule(url, { resourceVersion: '2' })), { kind: 'file', path });
    assert.deepEqual(await getModule(it, remoteModule(url, { sha256 })), { kind: 'file', path });
    assert.deepEqual(it.paths(), ['GET modules.test/a.wasm?v=1']);
    assert.partialDeepStrictEqual(it.requests[0], {
      port: 443,
      tls: true,
      verify: true,
      timeoutMs: 15_000,
      maxBytes: 1000,
    });
    await it.host.advance(50 * minute);
    assert.equal((await getModule(it, remoteModule(url))).kind, 'file');
    await it.host.advance(50 * minute);
    assert.equal(it.host.files.exists(path), true);
    await it.host.advance(30 * minute);
    assert.equal(it.host.files.exists(path), false);
    await getModule(it, remoteModule(url));
    assert.equal(it.requests.length, 2);
  },
);

test(
  'a wrong checksum, other content, a large file, an unknown scheme and a missing pull secret are problems',
  timeLimit,
  async () => {
    const it = scene(({ path }) =>
      path === '/cut' ? { ...served(module), cut: true } : path === '/a' ? served(module) : answer(200, 'text'),
    );
    const other = '0'.repeat(64);
    assert.equal(
      problemOf(await getModule(it, remoteModule('http://m.test/a', { sha256: other }))),
      `http://m.test/a has SHA-256 ${sha256} instead of ${other}`,
    );
    assert.equal(
      problemOf(await getModule(it, remoteModule('http://m.test/b'))),
      'http://m.test/b is not a Wasm module',
    );
    assert.match(problemOf(await getModule(it, remoteModule('http://m.test/cut'), minute)), /more than 1000 bytes/);
    assert.match(problemOf(await getModule(it, remoteModule('ftp://m.test/a'), minute)), /is not an HTTP URL/);
    assert.match(problemOf(await getModule(it, remoteModule('', { pullSecret: '' }))), /pull secret/);
  },
);

test(
  'temporary failures are repeated with growing delays until the time-out, final ones are not',
  timeLimit,
  async () => {
    let failures = 3;
    const it = scene(({ path }) =>
      path === '/404' ? answer(404) : failures-- > 0 ? (failures === 2 ? refused : answer(503)) : served(module),
    );
    assert.equal((await getModule(it, remoteModule('http://m.test/a'), minute)).kind, 'file');
    assert.deepEqual(
      it.host.requests.map((line) => Number(line.split(' ')[0])),
      [0, 500, 1500, 3500],
    );
    assert.match(problemOf(await getModule(it, remoteModule('http://m.test/404'))), /status 404/);
    assert.equal(it.requests.length, 5);
    failures = 100;
    assert.match(
      problemOf(await getModule(it, remoteModule('http://m.test/b', { timeoutMs: 2000 }), minute)),
      /status 503/,
    );
    assert.equal(it.requests.length, 8, 'at 0, 0.5 and 1.5 s of two');
  },
);

test('a problem does not show the password in the address', timeLimit, async () => {
  const it = scene(() => answer(404));
  const fetched = await getModule(it, remoteModule('http://me:secret@m.test/a'));
  assert.match(problemOf(fetched), /^http:\/\/m.test\/a: status 404/);
});

test('at most ten redirects are followed', timeLimit, async () => {
  const it = scene(({ host, path }) => {
    if (path === '/loop') return served(module, 302, { location: '/loop' });
    if (host === 'a.test') return served(module, 307, { location: 'https://b.test/x' });
    return served(module);
  });
  assert.equal((await getModule(it, remoteModule('https://a.test/m'))).kind, 'file');
  assert.deepEqual(it.paths(), ['GET a.test/m', 'GET b.test/x']);
  assert.match(problemOf(await getModule(it, remoteModule('https://a.test/loop'), minute)), /more than 10 redirects/);
});

const archive = Uint8Array.of(0x1f, 0x8b, ...module); // the fake host's gzip is two bytes before the content
const layerDigest = `sha256:${sha256Hex(module)}`;
const manifest = JSON.stringify({
  layers: [{ mediaType: 'application/vnd.module.wasm.content.layer.v1+wasm', digest: layerDigest }],
});
const manifestSha = sha256Hex(encodeUtf8(manifest));

function registry({ path, headers }: HttpRequest): FetchResult {
  if (path.startsWith('/token')) {
    const isKnown = headers?.['authorization'] === 'Basic dTpw';
    return isKnown ? answer(200, '{"token":"T"}') : answer(401);
  }
  if (headers?.['authorization'] !== 'Bearer T') {
    const challenge = 'Bearer realm="https://auth.test/token",service="r",scope="repository:team/filter:pull"';
    return answer(401, '', { 'www-authenticate': challenge });
  }
  if (path.includes('/manifests/')) return answer(200, manifest);
  return served(module);
}

const pullSecret = '{"auths":{"self-signed.test":{"auth":"dTpw"}}}';

test(
  'an image needs a token, the manifest and the layer; later only the manifest, if the pull policy says so',
  timeLimit,
  async () => {
    const it = scene(registry);
    const url = 'oci://self-signed.test/team/filter:latest';
    const path = `${folderOf('oci://self-signed.test/team/filter')}/${manifestSha}.wasm`;
    assert.deepEqual(await getModule(it, remoteModule(url, { pullSecret })), { kind: 'file', path });
    assert.deepEqual(it.paths(), [
      'GET self-signed.test/v2/team/filter/manifests/latest',
      'GET auth.test/token?service=r&scope=repository%3Ateam%2Ffilter%3Apull',
      'GET self-signed.test/v2/team/filter/manifests/latest',
      `GET self-signed.test/v2/team/filter/blobs/${layerDigest}`,
    ]);
    assert.deepEqual(
      it.requests.map(({ verify }) => verify),
      [false, false, false, false],
    );
    await getModule(it, remoteModule(url, { pullSecret }));
    assert.equal(it.requests.length, 4, 'the same version of the extension');
    await getModule(it, remoteModule(url, { pullSecret, resourceVersion: '2' }));
    assert.equal(it.requests.length, 7, 'for another version the layer is not downloaded again');
    await getModule(it, remoteModule(url, { pullSecret, resourceVersion: '3', pullPolicy: 'if-not-present' }));
    await getModule(it, remoteModule(`oci://self-signed.test/team/filter@sha256:${manifestSha}`));
    assert.equal(it.requests.length, 7, 'a stored module is found by its digest without a request');
  },
);

test('an image with the digest of an index can have that checksum, or the one of its manifest', async () => {
  const platform = { os: 'linux', architecture: 'amd64' };
  const index = JSON.stringify({ manifests: [{ digest: `sha256:${manifestSha}`, platform }] });
  const indexSha = sha256Hex(encodeUtf8(index));
  for (const [checksum, expected] of [
    [indexSha, 'file'],
    [manifestSha, 'file'],
    ['0'.repeat(64), 'failed'],
  ] as const) {
    const it = scene(({ path }) =>
      path.includes('/blobs/') ? served(module) : answer(200, path.endsWith(indexSha) ? index : manifest),
    );
    assert.equal(
      (await getModule(it, remoteModule(`oci://m.test/a@sha256:${indexSha}`, { sha256: checksum }))).kind,
      expected,
    );
  }
});

test('a host that is listed as insecure without a port is verified on other ports', timeLimit, async () => {
  const it = scene(() => answer(404));
  await getModule(it, remoteModule('https://self-signed.test:8443/a.wasm'));
  assert.deepEqual(new Set(it.requests.map(({ verify }) => verify)), new Set([true]));
});

test('an insecure host in the query does not switch verification off', timeLimit, async () => {
  const it = scene(() => answer(404));
  await getModule(it, remoteModule('https://m.test?a@self-signed.test'));
  assert.deepEqual(new Set(it.requests.map(({ verify }) => verify)), new Set([true]));
});

test('a password may have characters outside of ASCII', timeLimit, async () => {
  const it = scene(({ headers }) => {
    if (headers?.['authorization'] === undefined) return answer(401, '', { 'www-authenticate': 'Basic realm="r"' });
    return answer(404);
  });
  const secret = '{"auths":{"m.test":{"username":"u","password":"pässwörd"}}}';
  await getModule(it, remoteModule('oci://m.test/a', { pullSecret: secret }));
  const shown = `Basic ${Buffer.from('u:pässwörd').toString('base64')}`;
  assert.deepEqual(
    it.requests.map(({ headers }) => headers?.['authorization']),
    [undefined, shown],
  );
});

test('missing tokens, invalid references, wrong digests and unsafe realms are problems', timeLimit, async () => {
  const it = scene(registry);
  assert.match(
    problemOf(await getModule(it, remoteModule('oci://self-signed.test/team/filter:v1'))),
    /status 401, and no token/,
  );
  assert.match(problemOf(await getModule(it, remoteModule('oci://Bad/..'))), /is not an image reference/);
  const other = `oci://self-signed.test/team/filter@sha256:${'0'.repeat(64)}`;
  assert.match(problemOf(await getModule(it, remoteModule(other, { pullSecret }))), /the manifest has digest/);
  const inside = scene(() => answer(401, '', { 'www-authenticate': 'Bearer realm="http://169.254.169.254/"' }));
  assert.match(problemOf(await getModule(inside, remoteModule('oci://evil.test/a'))), /not followed/);
  assert.equal(inside.requests.length, 1);
  const swapped = scene((request) => (request.path.includes('/manifests/') ? answer(200, manifest) : served(archive)));
  assert.match(problemOf(await getModule(swapped, remoteModule('oci://m.test/a'))), /the layer .* has digest/);
});

for (const [host, realm, location, requests] of [
  ['10.0.0.5:5000', 'https://10.0.0.5:5000/token', undefined, ['10.0.0.5']],
  ['10.0.0.5:5000', 'https://10.0.0.5:6000/token', undefined, []],
  ['evil.test', 'https://2130706433:15000/token', undefined, []],
  ['evil.test', 'https://auth.test/token', 'https://127.0.0.1:15000/token', ['auth.test']],
  ['secure.test', 'https://<your-domain>/token', undefined, []],
  ['secure.test', 'http://auth.test/token', undefined, []],
  ['self-signed.test', 'http://auth.test/token', undefined, ['auth.test']],
] as const)
  test(`${host} with the realm ${realm}: a token is requested from [${requests.join()}]`, timeLimit, async () => {
    const challenge = answer(401, '', { 'www-authenticate': `Bearer realm="${realm}"` });
    const token = location === undefined ? answer(403) : answer(302, '', { location });
    const it = scene(({ path }) => (path.startsWith('/token') ? token : challenge));
    await getModule(it, remoteModule(`oci://${host}/a`));
    const asked = it.requests.flatMap((each) => (each.path.startsWith('/token') ? each.host : []));
    assert.deepEqual([...new Set(asked)], requests);
  });

test('a request that throws is a problem of its module', timeLimit, async () => {
  const it = scene(() => assert.fail('invalid header'));
  assert.match(problemOf(await getModule(it, remoteModule('oci://m.test/a'))), /invalid header/);
});

test('the image of an index is found', timeLimit, async () => {
  const attestation = { digest: `sha256:${'1'.repeat(64)}`, platform: { architecture: 'unknown' } };
  const index = JSON.stringify({ manifests: [attestation, { digest: `sha256:${manifestSha}` }] });
  const it = scene(({ path }) => {
    if (path.endsWith('/manifests/v1')) return answer(200, index);
    return path.endsWith(manifestSha) ? answer(200, manifest) : served(module);
  });
  assert.equal(problemOf(await getModule(it, remoteModule('oci://m.test:5000/a:v1'))), 'none');
});

test('a registry may throttle a pull, and take its whole time', timeLimit, async () => {
  const answers = [answer(429), answer(200, manifest), answer(408), served(module)];
  const it = scene(() => answers.shift() ?? refused);
  assert.equal(problemOf(await getModule(it, remoteModule('oci://m.test/a'), minute)), 'none');
  assert.equal(it.requests.at(-1)?.timeoutMs, 29_000);
});

test("the login in a module's URL is sent", timeLimit, async () => {
  const it = scene(({ headers }) =>
    headers?.['authorization'] === `Basic ${btoa('ci:a@b')}` ? served(module) : answer(401),
  );
  assert.equal(problemOf(await getModule(it, remoteModule('https://ci:a%40b@m.test/a.wasm'))), 'none');
});

for (const [host, verify] of [
  ['self-signed.test', false],
  ['other.test', true],
] as const)
  test(`the token service of ${host} is ${verify ? '' : 'not '}verified`, async () => {
    const it = scene(() => answer(401, '', { 'www-authenticate': 'Bearer realm="https://auth.test/token"' }));
    const wrapped = JSON.stringify({ auths: { [host]: { auth: 'YTpi\nYw==' } } });
    await getModule(it, remoteModule(`oci://${host}/a`, { pullSecret: wrapped }));
    assert.partialDeepStrictEqual(it.requests[1], {
      host: 'auth.test',
      verify,
      headers: { authorization: 'Basic YTpiYw==' },
    });
  });

test('all requests name a user agent, and a token is requested for the repository if the registry names no scope', async () => {
  const it = scene((request) => {
    const response = registry(request);
    if (response.kind === 'failed' || response.status !== 401) return response;
    return answer(401, '', { 'www-authenticate': 'Bearer realm="https://auth.test/token"' });
  });
  assert.equal((await getModule(it, remoteModule('oci://self-signed.test/team/filter', { pullSecret }))).kind, 'file');
  assert.equal(it.paths()[1], 'GET auth.test/token?scope=repository%3Ateam%2Ffilter%3Apull');
  assert.deepEqual(new Set(it.requests.map(({ headers }) => headers?.['user-agent'])), new Set(['fairway-agent']));
});

test('on a full disk, the file of an earlier agent is used', async () => {
  const url = 'https://modules.test/a.wasm';
  const { host } = scene(() => served(module));
  const full = { ...host, files: { ...host.files, write: () => 'ENOSPC' } };
  const downloads = { isInsecure: () => false, requestTimeoutMs: 1000, maxAttempts: 1, maxBytes: 1000 };
  const modules = createModuleCache({ downloads, folder: '/data', expiryMs: minute, purgeEveryMs: minute }, full);
  assert.equal(problemOf(await getModule({ modules, host }, remoteModule(url))), 'ENOSPC');
  const path = `${folderOf(url)}/${sha256}.wasm`;
  host.files.write(path, module);
  assert.deepEqual(await getModule({ modules, host }, remoteModule(url)), { kind: 'file', path });
});
