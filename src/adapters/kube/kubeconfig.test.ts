import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { after, test } from 'node:test';
import { inspect } from 'node:util';
import { TransientError, UsageError } from '../../core/std/errors.ts';
import { loadKubeconfig } from './kubeconfig.ts';

const folder = mkdtempSync(join(tmpdir(), 'fairway-kubeconfig-'));
after(() => rmSync(folder, { recursive: true }));
const path = (name: string): string => join(folder, name);
const list = (...names: readonly string[]): string => names.map(path).join(delimiter);

function write(name: string, server: string, current = name, user: object = { token: server }): void {
  const config = {
    clusters: [{ name: 'c', cluster: { server: `https://${server}` } }],
    users: [{ name: 'u', user }],
    contexts: [{ name, context: { cluster: 'c', user: 'u' } }],
    'current-context': current,
  };
  writeFileSync(path(name), JSON.stringify(config));
}
write('first', 'one');
write('second', 'two');
write('without', 'three', '');
writeFileSync(path('empty'), '');

const rows: readonly (readonly [what: string, kubeconfigs: string, context: string, server: string])[] = [
  ['the first file wins, as in kubectl', list('first', 'second'), 'first', 'https://one'],
  ['a file that does not exist is skipped', list('missing', 'second'), 'second', 'https://two'],
  ['an empty file is skipped', list('empty', 'second'), 'second', 'https://two'],
  ['the first current context that is set', list('without', 'second'), 'second', 'https://three'],
];
for (const [what, kubeconfigs, context, server] of rows)
  test(`several files in KUBECONFIG: ${what}`, async () => {
    const config = await loadKubeconfig({ kubeconfigs });
    assert.deepEqual([config.getCurrentContext(), config.getCurrentCluster()?.server], [context, server]);
  });

for (const [what, text] of [
  ['a merge key', 'x: &c {server: https://one}\nclusters: [{name: c, cluster: {<<: *c}}]'],
  ['a separator at its end', 'clusters: [{name: c, cluster: {server: https://one}}]\n---\n'],
  ['a duplicate key', 'clusters: [{name: c, cluster: {server: https://two, server: https://one}}]'],
] as const)
  test(`a kubeconfig may have ${what}, as in kubectl`, async () => {
    writeFileSync(path('lenient'), text);
    const config = await loadKubeconfig({ kubeconfig: path('lenient') });
    assert.equal(config.getCluster('c')?.server, 'https://one');
  });

test('--kubeconfig takes precedence over KUBECONFIG', async () => {
  const config = await loadKubeconfig({ kubeconfig: path('second'), kubeconfigs: list('first') });
  assert.equal(config.getCurrentContext(), 'second');
});

test('an error names the file', async () => {
  writeFileSync(path('broken'), '{:');
  const named = (error: unknown): boolean => error instanceof UsageError && error.message.includes(path('broken'));
  await assert.rejects(loadKubeconfig({ kubeconfig: path('broken') }), named);
  await assert.rejects(loadKubeconfig({ kubeconfigs: list('first', 'broken') }), named);
  await assert.rejects(loadKubeconfig({ kubeconfigs: list('missing') }), TransientError);
});

writeFileSync(path('token'), 'from-file\n');
const login = `#!/bin/sh\necho "{\\"status\\": {\\"token\\": \\"$(echo "$KUBERNETES_EXEC_INFO" | tr -d '"')\\"}}"\n`;
writeFileSync(path('login'), login, { mode: 0o755 });

const users: readonly (readonly [what: string, user: object, header: string, expected: RegExp])[] = [
  ['a relative tokenFile', { tokenFile: 'token' }, 'Authorization', /^Bearer from-file$/],
  ['as-groups', { as: 'me', 'as-groups': ['a', 'b'] }, 'Impersonate-Group', /^a,b$/],
  ['as-uid', { as: 'me', 'as-uid': '7' }, 'Impersonate-Uid', /^7$/],
  ['as-user-extra', { as: 'me', 'as-user-extra': { 'a/b': ['c'] } }, 'Impersonate-Extra-a%2Fb', /^c$/],
  [
    'a relative login program that needs the cluster',
    { exec: { apiVersion: 'v', command: './login', provideClusterInfo: true } },
    'Authorization',
    /apiVersion:v,kind:ExecCredential,.*server:https:\/\/one/,
  ],
];
for (const [what, user, header, expected] of users)
  test(`a user can have ${what}`, async () => {
    write('user', 'one', 'user', user);
    const options = { headers: {} as Record<string, string> };
    await (await loadKubeconfig({ kubeconfigs: list('user', 'second') })).applyToHTTPSOptions(options);
    assert.match(String(options.headers[header]), expected);
  });

test('a login program that fails silently is named in the error', async () => {
  write('silent', 'one', 'silent', { exec: { apiVersion: 'v', command: 'false' } });
  const config = await loadKubeconfig({ kubeconfig: path('silent') });
  await assert.rejects(config.applyToHTTPSOptions({}), /login program of the kubeconfig failed/);
});

const idToken = (exp: number): string => `e30.${Buffer.from(JSON.stringify({ exp })).toString('base64url')}.`;
const [expired, current] = [idToken(1), idToken(2 ** 33)];
const renewal = `/bin/cp ${path('renewed')} ${path('oidc')}`;

/** Writes a kubeconfig with the token, and a kubectl that records its calls and runs the script. */
function prepareOidc(token: string | undefined, script: string): void {
  for (const [name, value] of Object.entries({ oidc: token, renewed: current }))
    write(name, 'one', name, { 'auth-provider': { name: 'oidc', config: { 'id-token': value } } });
  writeFileSync(path('calls'), '');
  writeFileSync(path('kubectl'), `#!/bin/sh\necho "$KUBECONFIG $3" >>${path('calls')}\n${script}\n`, { mode: 0o755 });
}

async function oidcHeader(env = { PATH: folder }): Promise<string | undefined> {
  const config = await loadKubeconfig({ kubeconfigs: list('oidc', 'second'), env });
  config.setCurrentContext('second');
  const options = { headers: {} as Record<string, string> };
  await config.applyToHTTPSOptions(options);
  return options.headers['Authorization'];
}

for (const [what, token, script, calls] of [
  ['a current ID token needs no kubectl', current, renewal, 0],
  ['kubectl renews an expired ID token once for all connections', expired, renewal, 1],
  ['kubectl fetches a missing ID token', undefined, renewal, 1],
  ['a new ID token is used even if the request of kubectl fails', expired, `${renewal}; exit 1`, 1],
] as const)
  test(what, async () => {
    prepareOidc(token, script);
    assert.deepEqual(await Promise.all([oidcHeader(), oidcHeader()]), [`Bearer ${current}`, `Bearer ${current}`]);
    assert.equal(readFileSync(path('calls'), 'utf8'), `${list('oidc', 'second')} --context=second\n`.repeat(calls));
  });

test('an error says why an ID token was not renewed', async () => {
  prepareOidc(expired, 'echo invalid_grant >&2; exit 1');
  await assert.rejects(oidcHeader(), /ID token of the kubeconfig has expired.*: invalid_grant/);
  await assert.rejects(oidcHeader({ PATH: path('missing') }), /kubectl is not in PATH/);
});

test('the prompt of a login program that waits is shown', async (t) => {
  const script = `echo 'enter ABC' >&2; for i in $(seq 600); do [ -e ${path('entered')} ] && exit 1; sleep 0.1; done`;
  write('waits', 'one', 'waits', { exec: { apiVersion: 'v', command: 'sh', args: ['-c', script] } });
  t.mock.method(process.stderr, 'write', (text: string) => text.includes('ABC') && writeFileSync(path('entered'), ''));
  const config = await loadKubeconfig({ kubeconfig: path('waits') });
  await assert.rejects(config.applyToHTTPSOptions({}), /enter ABC/);
});

test('a login program that reads its input fails instead of waiting', async () => {
  const script = 'timeout 20 cat && echo no input >&2; exit 1';
  write('reads', 'one', 'reads', { exec: { apiVersion: 'v', command: 'sh', args: ['-c', script] } });
  const config = await loadKubeconfig({ kubeconfig: path('reads') });
  await assert.rejects(config.applyToHTTPSOptions({}), /no input/);
});

test('an error does not quote the output of a login program', async () => {
  write('bare', 'one', 'bare', { exec: { apiVersion: 'v', command: 'echo', args: ['secret'] } });
  const config = await loadKubeconfig({ kubeconfig: path('bare') });
  await assert.rejects(config.applyToHTTPSOptions({}), (error) =>
    /^(?![^]*secret).*login program/.test(inspect(error)),
  );
});
