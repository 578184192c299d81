import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findDefect, findInPlaceDefect, findTrialDefect, type ReadAdmin } from './proxy-defects.ts';
import { followedBy } from './read-admin.ts';

/** The keys are parts of paths. test/envoy/defects.test.ts uses the answers of a real Envoy. */
function envoy(answers: Readonly<Record<string, string>>): ReadAdmin {
  return (path, onLines) =>
    Promise.resolve(onLines(Object.entries(answers).find(([key]) => path.includes(key))?.[1] ?? ''));
}

const cds = { cds: 'cluster_manager.cds.update_rejected: 1\n' };
const lds = { lds: 'listener_manager.lds.update_rejected: 2\n' };
const named = '  "name": "a"\n';
const host = '  "dns": "a.test"\n';
const list = (field: string, ...items: string[]): string =>
  ` "${field}": [\n${items.map((item) => `  "${item}"`).join(',\n')}\n ],\n "other": [\n  "b.test"\n ]\n`;
const backend = '  "cluster": "outbound|80||web.team"\n';
const withBackend = { route_configs: backend, active_clusters: backend.replace('cluster', 'name') };
const issuers = (keys: Readonly<Record<string, string>>) => ({
  active_state: Object.entries(keys)
    .map(([name, key]) => `  "issuer": "${name}",\n  "inline_string": "{\\"n\\":\\"${key}\\"}"\n`)
    .join(''),
});
const endpoints = (status: string, clusters = backend.replace('cluster', 'service_name')) => ({
  eds_cluster_config: clusters,
  ...withBackend,
  endpoint_configs: `${backend.replace('cluster', 'cluster_name')}  "health_status": "${status}",\n`,
});
const placeholder = 'T6cYL1_1mWHQLtOcbOgWV6HjhS0H';
const silent: ReadAdmin = () => Promise.reject(new Error('no answer'));

for (const [what, old, fresh, expected] of [
  ['only the new proxy has rejected a cluster', {}, cds, /rejected its configuration/],
  ['the old one has rejected only a listener', lds, cds, /rejected its configuration/],
  ['both have rejected one, and have the same', { ...cds, clusters: named }, { ...cds, clusters: named }, /^none$/],
  [
    'both have rejected one, and the new one lacks it',
    { ...cds, clusters: named },
    { ...cds, dynamic_listeners: named },
    /lacks the cluster a,/,
  ],
  ['both have rejected one, and the new one does not need it', { ...cds, clusters: named }, cds, /^none$/],
  ['the new one does not need a cluster', { clusters: named }, {}, /^none$/],
  ['the new one does not need a route', { route_configs: named }, {}, /^none$/],
  ['the new one waits for a secret', { active_secrets: named }, { warming_secrets: named }, /lacks the secret a,/],
  [
    'the new one has rejected a secret',
    { active_secrets: named, certs: host },
    { active_secrets: named },
    /certificate for a.test,/,
  ],
  ['the new one does not need a secret', { active_secrets: named, certs: host }, {}, /^none$/],
  [
    'the new one does not need a secret, and has rejected another',
    { active_secrets: named, certs: host },
    { dynamic_listeners: '  "a.test"\n' },
    /certificate for a.test,/,
  ],
  ['the new gateway lacks a port', { '/listeners': 'a::0.0.0.0:8080\n' }, {}, /does not listen on the port 8080,/],
  [
    'the new gateway has another name for it',
    { '/listeners': 'a::0.0.0.0:80\n' },
    { '/listeners': '[::]_80::[::]:80\n' },
    /^none$/,
  ],
  [
    'the new gateway lacks a server on a shared port',
    { active_state: list('server_names', 'a.test', 'b.test') },
    { active_state: list('server_names', 'a.test') },
    /does not serve b\.test,/,
  ],
  [
    'the old gateway has no routes',
    { route_configs: list('domains', '*') },
    { route_configs: list('domains', 'a') },
    /^none$/,
  ],
  [
    'the new gateway lacks the routes without a hostname',
    { route_configs: '  "name": "*:80",\n' },
    { route_configs: '  "name": "blackhole:80",\n' },
    /does not serve \*:80,/,
  ],
  ['the new gateway lacks a route', withBackend, { ...withBackend, route_configs: '' }, /no requests to .*web\.team,/],
  ['the new gateway lacks its backend', withBackend, { route_configs: backend }, /no requests to .*web\.team,/],
  ['the new gateway lacks its endpoints', endpoints('HEALTHY'), endpoints(''), /no endpoints for .*web\.team,/],
  ['the old gateway has only unhealthy endpoints', endpoints('UNHEALTHY'), endpoints(''), /^none$/],
  ['the endpoints do not come from istiod', endpoints('HEALTHY', ''), endpoints('', ''), /^none$/],
  ['both gateways lack its backend', { route_configs: backend }, { route_configs: backend }, /^none$/],
  ['the new gateway lacks an unused backend', { ...withBackend, route_configs: '' }, {}, /^none$/],
  ['the new sidecar lacks a port', { '/listeners': 'virtualInbound::0.0.0.0:15006\na::0.0.0.0:80\n' }, {}, /^none$/],
  [
    'the new one lacks the keys of one more issuer',
    issuers({ a: placeholder, b: 'key', c: 'key' }),
    issuers({ a: placeholder, b: 'other', c: placeholder }),
    /keys of the JWT issuer c,/,
  ],
  [
    'the new one lacks the keys of a rule without an issuer',
    { active_state: `${issuers({ a: 'key' }).active_state}  "origins-1": {\n  "inline_string": "key"\n` },
    { active_state: `${issuers({ a: 'key' }).active_state}  "origins-1": {\n${placeholder}\n` },
    /keys of the JWT issuer origins-1,/,
  ],
  [
    'a new rule has neither issuer nor keys',
    { active_state: `  "origins-0": {\n${issuers({ a: 'key' }).active_state}` },
    { active_state: `  "origins-0": {\n${placeholder}\n` },
    /^none$/,
  ],
  [
    'the new one lacks the keys of one more rule of an issuer',
    { active_state: [placeholder, 'key'].map((a) => issuers({ a }).active_state).join('') },
    { active_state: issuers({ a: placeholder }).active_state.repeat(2) },
    /keys of the JWT issuer a,/,
  ],
  [
    'the new one only repeats a rule without keys',
    issuers({ a: placeholder }),
    { active_state: issuers({ a: placeholder }).active_state.repeat(2) },
    /^none$/,
  ],
  ['only the new one has an issuer, without keys', {}, issuers({ a: placeholder }), /^none$/],
  ['both wait for a secret', { warming_secrets: named }, { warming_secrets: named }, /^none$/],
] as const)
  test(`findDefect if ${what}: ${expected.source}`, async () =>
    assert.match((await findDefect({ old: envoy(old), fresh: envoy(fresh) })) ?? 'none', expected));

test('the names of a hostile proxy are kept only up to a total length', async () => {
  const names = Array.from({ length: 3000 }, (_, index) => `  "name": "${String(index).padEnd(256, 'x')}"\n`);
  const defectWithout = (index: number) =>
    findDefect({
      old: envoy({ active_secrets: names.join('') }),
      fresh: envoy({ active_secrets: names.toSpliced(index, 1).join(''), warming_secrets: names[index] ?? '' }),
    });
  assert.deepEqual([(await defectWithout(0))?.includes('secret 0x'), await defectWithout(2999)], [true, undefined]);
});

test('a gateway may lose a host and its certificate on its way back if the user allows it', async () => {
  const routes = { route_configs: list('domains', 'a.test') };
  const proxies = { old: envoy(routes), fresh: envoy({ active_secrets: named }), isRescue: true };
  assert.match((await findDefect(proxies)) ?? '', /--allow-config-loss$/);
  const old = envoy({ ...routes, active_secrets: named, certs: host });
  assert.equal(await findDefect({ ...proxies, old, mayLoseHosts: true }), undefined);
});

test('a gateway may go back without a deleted Secret if the user allows it', async () => {
  const proxies = { old: envoy({ active_secrets: named }), fresh: envoy({ warming_secrets: named }), isRescue: true };
  assert.match((await findDefect(proxies)) ?? '', /lacks the secret .* --allow-config-loss$/);
  assert.equal(await findDefect({ ...proxies, mayLoseHosts: true }), undefined);
});

test('a sidecar must keep its certificates even if gateways may lose hosts', async () => {
  const answers = { '/listeners': 'virtualInbound::0.0.0.0:15006\n', active_secrets: named };
  const proxies = { old: envoy({ ...answers, certs: host }), fresh: envoy(answers), isRescue: true };
  assert.match((await findDefect({ ...proxies, mayLoseHosts: true })) ?? '', /certificate for a\.test,/);
});

test('the certificate of a new pod may have another name, but none may be missing', async () => {
  const proxyWith = (...hosts: string[]) =>
    envoy({ active_secrets: named, certs: hosts.map((each) => host.replace('a.test', each)).join('') });
  const isDefect = async (fresh: ReadAdmin, areOfTwoPods: boolean) =>
    (await findDefect({ old: proxyWith('a.test', 'web-1.shop'), fresh, areOfTwoPods })) !== undefined;
  assert.equal(await isDefect(proxyWith('a.test', 'web-2.shop'), true), false);
  assert.equal(await isDefect(proxyWith('web-2.shop'), true), true);
  assert.equal(await isDefect(proxyWith('a.test', 'web-2.shop'), false), true);
});

test('a line is passed once, even if many markers follow it', async () => {
  const lines: string[] = [];
  await followedBy(envoy({ '/': 'a\n! ! !\nb\nc\n!\n' }), /^\w$/, /!/)('/', (line) => lines.push(line));
  assert.deepEqual(lines, ['a', 'c']);
});

test('only the new proxy has to answer', async () => {
  assert.equal(await findDefect({ old: silent, fresh: envoy({}) }), undefined);
  await assert.rejects(findDefect({ old: envoy({}), fresh: silent }), /no answer/);
});

test('a network filter whose Wasm module is not loaded is a defect', async () => {
  const ecds_filters = '{\n"@type": "type.googleapis.com/envoy.extensions.filters.network.wasm.v3.Wasm",\n';
  const old = envoy({ ecds_filters, v8: 'wasm.envoy.wasm.runtime.v8.active: 3\n', vm_reload: 'wasm.a.vm_reload: 0\n' });
  assert.match((await findDefect({ old, fresh: envoy({ ecds_filters }) })) ?? '', /Wasm module/);
  assert.equal(await findDefect({ old, fresh: old }), undefined);
});

const filters = (...types: readonly string[]): string =>
  `{\n${types.map((type) => `"@type": "envoy.extensions.filters.http.${type}"\n`).join('')}`;
const withModules = (types: readonly string[], prefixes: readonly string[]): ReadAdmin =>
  envoy({
    ecds_filters: filters(...types),
    v8: 'wasm.envoy.wasm.runtime.v8.active: 3\n',
    vm_reload: prefixes.map((prefix) => `${prefix}.vm_reload: 0\n`).join(''),
  });
const [wasm, rbac] = ['wasm.v3.Wasm', 'rbac.v3.RBAC'];

for (const [what, before, second] of [
  ['without a name is not downloaded', ['wasm.a', 'wasm'], rbac],
  ['without a name is not loaded', ['wasm.a', 'wasm'], wasm],
  ['with the name of another is not downloaded', ['wasm.a'], rbac],
] as const)
  test(`it is a defect if a Wasm module ${what}`, async () => {
    const [old, fresh] = [withModules([wasm, wasm], before), withModules([wasm, second], ['wasm.a'])];
    assert.match((await findDefect({ old, fresh })) ?? '', /Wasm module/);
    assert.equal(await findDefect({ old, fresh: old }), undefined);
  });

const standIn = (action: 'allow' | 'deny'): string => `${rbac}",\n"rules_stat_prefix": "wasm-default-${action}`;
const listening = { '/listeners': 'virtualInbound::0.0.0.0:15006\n' };
const oneLoaded = { v8: 'wasm.envoy.wasm.runtime.v8.active: 3\n', vm_reload: 'wasm.a.vm_reload: 0\n' };

for (const [what, answers, isDefect] of [
  ['is not downloaded', { ecds_filters: filters(standIn('deny')) }, true],
  ['is not loaded', { ecds_filters: filters(wasm) }, true],
  ['is optional and not downloaded', { ecds_filters: filters(standIn('allow')) }, false],
  ['has FAIL_OPEN and is not loaded', { ecds_filters: `${filters(wasm)}"failure_policy": "FAIL_OPEN"\n` }, true],
  ['has fail_open and is not loaded', { ecds_filters: `${filters(wasm)}"fail_open": true\n` }, false],
  ['has the name of another', { ecds_filters: filters(wasm, wasm), ...oneLoaded }, false],
] as const)
  test(`a Wasm module that only the new proxy has, and that ${what}, is ${isDefect ? 'a' : 'no'} defect`, async () => {
    const fresh = envoy({ ...listening, ...answers });
    assert.equal((await findDefect({ old: envoy(listening), fresh }))?.includes('Wasm module') ?? false, isDefect);
    const withoutDumps: ReadAdmin = (path, onLines) =>
      (path.includes('dump') ? silent : envoy(listening))(path, onLines);
    for (const old of [fresh, withoutDumps, envoy({})]) assert.equal(await findDefect({ old, fresh }), undefined);
  });

test('an optional Wasm module that only the new proxy runs does not hide the loss of a required one', async () => {
  const [old, fresh] = [filters(standIn('allow'), wasm), filters(wasm, standIn('deny'))].map((ecds_filters) =>
    envoy({ ...listening, ...oneLoaded, ecds_filters }),
  ) as [ReadAdmin, ReadAdmin];
  assert.match((await findDefect({ old, fresh })) ?? '', /Wasm module/);
});

test('it is a defect if Envoy has downloaded a Wasm module, but runs none', async () => {
  const downloaded = { fetch_successes: 'wasm.remote_load_fetch_successes: 1\n' };
  const old = envoy({ ...downloaded, v8: 'wasm.envoy.wasm.runtime.v8.active: 3\n' });
  assert.match((await findDefect({ old, fresh: envoy(downloaded) })) ?? '', /Wasm module/);
  assert.equal(await findDefect({ old, fresh: old }), undefined);
});

const sidecar = (istiod: string, ...addresses: readonly string[]): ReadAdmin =>
  envoy({
    '/listeners': ['virtualInbound::0.0.0.0:15006', ...addresses.map((each) => `a::${each}:5432`)].join('\n'),
    '/server_info': `  "discoveryAddress": "${istiod}",\n`,
  });

for (const [before, after, isLost] of [
  [['240.240.109.147'], ['240.240.0.3'], true],
  [['[2001:2::f0f0:9]'], ['[2001:2::3]'], true],
  [['0.0.0.0'], ['240.240.0.3'], true],
  [['240.240.0.3'], ['0.0.0.0'], false],
  [['240.240.0.3'], [], false],
  [['0.0.0.0'], ['0.0.0.0', '240.240.0.3'], false],
  [['10.96.0.7'], ['240.240.0.3'], false],
] as const)
  test(`listeners on [${after.join()}] instead of [${before.join()}] are ${isLost ? 'a' : 'no'} defect in the same pod`, async () => {
    const [old, fresh] = [sidecar('a', ...before), sidecar('b', ...after)];
    assert.equal((await findInPlaceDefect({ old, fresh }))?.includes(`${after.at(-1)}:5432`) === true, isLost);
    assert.equal(await findInPlaceDefect({ old, fresh }, sidecar('b')), undefined, "it has the agent's istiod");
    assert.equal((await findTrialDefect({ old, fresh }))?.endsWith('the machine') === true, isLost);
    assert.equal(await findDefect({ old, fresh }), undefined, 'a new pod has its own agent');
  });

/** A sidecar with listeners on port 443 and the hosts that they lead to. Its counters do not show any call. */
function withListeners(listeners: Readonly<Record<string, string>>, otherHosts: readonly string[] = []): ReadAdmin {
  const entries = Object.entries(listeners);
  const dump = (isWildcard: boolean): string =>
    entries
      .filter(([address]) => (address === '0.0.0.0') === isWildcard)
      .map(([address, name]) => `"name": "${address}_443",\n"cluster": "outbound|443||${name}"`)
      .join('\n');
  const hosts = [...Object.values(listeners), ...otherHosts];
  return envoy({
    '/listeners': ['virtualInbound::0.0.0.0:15006', ...entries.map(([address]) => `a::${address}:443`)].join('\n'),
    active_clusters: hosts.map((name) => `  "name": "outbound|443||${name}"\n`).join(''),
    'name_regex=(240': dump(false),
    'name_regex=(0': dump(true),
  });
}

const [any, db] = [{ '0.0.0.0': '*.test' }, { '240.240.0.3': 'db.test' }];
for (const [what, old, fresh, isLost] of [
  ['gets another address', withListeners({ '240.240.9.9': 'db.test' }), withListeners(db), true],
  [
    'gets an address, while another keeps the wildcard',
    withListeners(any, ['db.test']),
    withListeners({ ...any, ...db }),
    true,
  ],
  [
    'loses its address, while another has the wildcard',
    withListeners({ ...any, ...db }),
    withListeners(any, ['db.test']),
    true,
  ],
  ['loses its address, and gets the wildcard', withListeners(db), withListeners({ '0.0.0.0': 'db.test' }), false],
  ['is new', withListeners(any), withListeners({ ...any, ...db }), false],
  ['is deleted', withListeners({ ...any, ...db }), withListeners(any), false],
] as const)
  test(`a ServiceEntry that ${what} ${isLost ? 'stops' : 'does not stop'} a rollback`, async () => {
    for (const find of [findTrialDefect, findInPlaceDefect])
      assert.match(
        (await find({ old, fresh, isRescue: true })) ?? 'none',
        isLost ? /0\.3:443, which leads to db\.test;/ : /^none$/,
      );
  });

test('an unanswered request of the old proxy does not look like a changed address', async () => {
  for (const unanswered of [1, 2, 3]) {
    let count = 0;
    const old: ReadAdmin = (path, onLines) =>
      (path === '/listeners' && ++count === unanswered ? silent : withListeners(db))(path, onLines);
    assert.equal(await findInPlaceDefect({ old, fresh: withListeners(db), isRescue: true }), undefined);
  }
});

test('another address fails a trial even if the dump of the listeners takes too long', async () => {
  const fresh: ReadAdmin = (path, onLines) => (path.includes('(240') ? silent : withListeners(db))(path, onLines);
  const old = withListeners({ '240.240.9.9': 'db.test' });
  assert.match((await findTrialDefect({ old, fresh })) ?? '', /240\.240\.0\.3:443;/);
});

test('a lost backend does not stop the way back of a gateway', async () => {
  assert.equal(await findInPlaceDefect({ old: envoy(withBackend), fresh: envoy({}), isRescue: true }), undefined);
});

test('a Wasm module that only the new Envoy cannot download is a defect', async () => {
  const [v8, fetch_failures] = ['wasm.envoy.wasm.runtime.v8.active: 3\n', 'wasm.remote_load_fetch_failures: 1\n'];
  const defect = (old: Record<string, string>, fresh: Record<string, string>) =>
    findDefect({ old: envoy(old), fresh: envoy(fresh) });
  assert.match((await defect({ v8 }, { v8, fetch_failures })) ?? '', /Wasm module/);
  assert.match(
    (await defect({ v8, fetch_failures }, { v8: v8.replace('3', '2'), fetch_failures })) ?? '',
    /Wasm module/,
  );
  assert.equal(await defect({ v8, fetch_failures }, { v8, fetch_failures }), undefined);
});

test('a pod that accepts HBONE must continue to, but its successor need not', async () => {
  const plain = 'virtualInbound::0.0.0.0:15006\n';
  const [old, fresh] = [
    envoy({ '/listeners': `${plain}connect_terminate::0.0.0.0:15008\n` }),
    envoy({ '/listeners': plain }),
  ];
  assert.match((await findInPlaceDefect({ old, fresh })) ?? '', /does not accept HBONE/);
  assert.equal(await findInPlaceDefect({ old, fresh: old }), undefined);
  assert.equal(await findInPlaceDefect({ old: fresh, fresh: old }), undefined);
  assert.equal(await findDefect({ old, fresh }), undefined);
});

for (const [secret, isDefect] of [
  ['default', false],
  ['kubernetes://shop', true],
] as const)
  test(`if servers use the secret ${secret}, fewer uses of a certificate are ${isDefect ? 'a' : 'no'} defect`, async () => {
    const server = `"@type": "tls.v3.DownstreamTlsContext",\n"name": "${secret}",\n`;
    const proxyWith =
      (uses: number): ReadAdmin =>
      async (path, onLines) => {
        if (path === '/certs') onLines('"cert_chain": [\n"dns": "shop.example"\n'.repeat(uses));
        if (path.includes('dynamic_active_secrets')) onLines('   "name": "file-cert:client",\n');
        if (path.endsWith('resource=dynamic_listeners')) onLines(server.repeat(2));
      };
    const defect = await findDefect({ old: proxyWith(2), fresh: proxyWith(1) });
    assert.equal(defect?.includes('certificate of a server') === true, isDefect);
  });
