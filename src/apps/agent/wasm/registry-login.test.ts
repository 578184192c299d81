import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { FetchResult, HttpRequest } from '../../../ports/host.ts';
import { answer, fakeHost } from '../testing/fake-host.ts';
import { download } from './download.ts';
import { pullManifest } from './registry.ts';

const limits = { isInsecure: () => false, requestTimeoutMs: 15_000, maxAttempts: 1, maxBytes: 1000 };
const bearer = 'Bearer realm="https://auth.test/token",service="r"';
const layer = { mediaType: 'application/vnd.module.wasm.content.layer.v1+wasm', digest: `sha256:${'0'.repeat(64)}` };
const password = { auth: 'dTpw' };
const token = answer(200, '{"token":"T"}');
const withPassword = ({ headers }: HttpRequest) => (headers?.['authorization'] === 'Basic dTpw' ? token : answer(401));

interface Registry {
  readonly challenge?: string;
  readonly isHidden?: boolean;
  readonly tokenServer?: (request: HttpRequest) => FetchResult;
}

async function pull(credential: object, { challenge = bearer, isHidden, tokenServer = withPassword }: Registry) {
  const fetch = (request: HttpRequest): FetchResult => {
    if (request.host !== 'r.test') return tokenServer(request);
    if (request.headers?.['authorization'] === 'Bearer T') return answer(200, JSON.stringify({ layers: [layer] }));
    return isHidden && request.path !== '/v2/' ? answer(404) : answer(401, '', { 'www-authenticate': challenge });
  };
  const pullSecret = JSON.stringify({ auths: { 'r.test': credential } });
  const downloads = { ...limits, host: fakeHost({ fetch }) };
  return (await pullManifest(downloads, { image: 'r.test/a', pullSecret, untilMs: 60_000 })).kind;
}

const refresh = /^service=r&scope=repository%3Aa%3Apull&.*grant_type=refresh_token&refresh_token=R$/;
const rows: readonly (readonly [what: string, credential: object, registry: Registry])[] = [
  [
    'an identity token',
    { identitytoken: 'R' },
    { tokenServer: ({ body = '' }) => (refresh.test(body) ? token : answer(401)) },
  ],
  [
    'an identity token and a server without OAuth',
    { ...password, identitytoken: 'R' },
    { tokenServer: (request) => (request.method === 'POST' ? answer(404) : withPassword(request)) },
  ],
  ['a registry token', { registrytoken: 'T' }, {}],
  ['an empty entry', {}, { tokenServer: ({ headers = {} }) => ('authorization' in headers ? answer(401) : token) }],
  ['an unknown challenge before a known one', password, { challenge: `Negotiate realm="x", ${bearer}` }],
  ['a registry that asks for credentials only at /v2/', password, { isHidden: true }],
  ['an empty token beside an access token', {}, { tokenServer: () => answer(200, '{"token":"","access_token":"T"}') }],
];
for (const [what, credential, registry] of rows)
  test(`an image is pulled with ${what}`, async () => {
    assert.equal(await pull(credential, registry), 'manifest');
  });

test('a redirect does not take an identity token to another host', async () => {
  const bodies: (string | undefined)[] = [];
  const tokenServer = ({ host, body }: HttpRequest): FetchResult => {
    if (host === 'auth.test') return answer(307, '', { location: 'https://other.test/token' });
    bodies.push(body);
    return answer(401);
  };
  assert.deepEqual([await pull({ identitytoken: 'R' }, { tokenServer }), bodies], ['failed', [undefined]]);
});

for (const redirected of ['/v2/', '/v2/a/manifests/latest'])
  test(`after a redirect of ${redirected}, another host cannot name the token server`, async () => {
    const hosts = new Set<string>();
    const fetch = ({ host, path }: HttpRequest): FetchResult => {
      hosts.add(host);
      if (host !== 'r.test') return answer(401, '', { 'www-authenticate': bearer });
      return path === redirected ? answer(307, '', { location: 'https://cdn.test/x' }) : answer(404);
    };
    const pullSecret = JSON.stringify({ auths: { 'r.test': password } });
    await pullManifest({ ...limits, host: fakeHost({ fetch }) }, { image: 'r.test/a', pullSecret, untilMs: 60_000 });
    assert.deepEqual([...hosts], ['r.test', 'cdn.test']);
  });

test('a body that ends at the time-out is not complete', async () => {
  let nowMs = 0;
  const fetch = ({ timeoutMs = 0 }: HttpRequest): FetchResult => {
    nowMs += timeoutMs;
    return answer(200, 'the first part');
  };
  const fake = fakeHost({ fetch });
  const host = { ...fake, clock: { ...fake.clock, nowMs: () => nowMs } };
  assert.equal((await download({ ...limits, host }, { url: 'https://a.test/m', untilMs: 60_000 })).kind, 'failed');
});
