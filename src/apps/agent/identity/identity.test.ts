// The workload's certificate from the CA to Envoy's streams, on a host in virtual time with a configurable CA.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { encode, readMessage } from '../../../core/formats/wire/index.ts';
import { certificateService, crlFile, secretService } from '../../../core/sidecar/identity/index.ts';
import type { GrpcClientCall, GrpcHandler, GrpcServerCall, GrpcTarget } from '../../../ports/grpc.ts';
import { readConfig } from '../config.ts';
import { logTo } from '../log.ts';
import { proxyTable } from '../settings/proxy.ts';
import { readTable } from '../settings/table.ts';
import { fakeHost } from '../testing/fake-host.ts';
import { fakeCertificate } from '../testing/fake-keys.ts';
import { createIdentity, type Identity } from './identity.ts';

type Fake = ReturnType<typeof fakeHost>;

const ownSocket = './var/run/secrets/workload-spiffe-uds/socket';
const rootFile = './var/run/secrets/istio/root-cert.pem';
const tokenFile = './var/run/secrets/tokens/istio-token';
const minute = 60_000;
/** Wall time of the fake host at its start. */
const beginMs = 1_000_000_000_000;
const ca1 = fakeCertificate('ca-1', 2e12);
const base = {
  PROXY_CONFIG: '{"customConfigFile":"/b.json"}',
  POD_NAMESPACE: 'shop',
  SERVICE_ACCOUNT: 'cart',
  SECRET_GRACE_PERIOD_RATIO_JITTER: '0',
};

interface Order {
  readonly atMs: number;
  readonly target: GrpcTarget;
  readonly metadata: GrpcServerCall['metadata'];
  readonly csr: string;
}

interface Ca {
  readonly orders: Order[];
  root: string;
  answer: 'issue' | 'wrong-key' | 'no-chain' | 'UNAVAILABLE' | 'UNAUTHENTICATED';
}

/** A CA that issues certificates for one hour; the n-th key of the host is called n. */
function scene({
  env = {},
  files = {},
}: {
  readonly env?: Record<string, string>;
  readonly files?: Record<string, string>;
} = {}): {
  readonly host: Fake;
  readonly ca: Ca;
  /** Returns the identity and why it could not start. */
  readonly start: () => Promise<{ readonly identity: Identity; readonly problem: string | undefined }>;
} {
  const ca: Ca = { orders: [], root: ca1, answer: 'issue' };
  const handler =
    (target: GrpcTarget): GrpcHandler =>
    async (call) => {
      assert.equal(call.method, `/${certificateService}/CreateCertificate`);
      for await (const bytes of call.messages(2 ** 20)) {
        const csr = readMessage(bytes)?.text(1) ?? '';
        ca.orders.push({ atMs: host.clock.nowMs(), target, metadata: call.metadata, csr });
        if (ca.answer === 'UNAVAILABLE' || ca.answer === 'UNAUTHENTICATED') return { code: ca.answer, message: 'no' };
        const key = ca.answer === 'wrong-key' ? 'other' : String(new Set(ca.orders.map((order) => order.csr)).size);
        const leaf = fakeCertificate(key, host.clock.wallMs() + 60 * minute);
        void call.send(ca.answer === 'no-chain' ? encode([1, leaf]) : encode([1, leaf], [1, ca.root]));
      }
      return { code: 'OK', message: '' };
    };
  const host: Fake = fakeHost({ files: { [tokenFile]: 'token-1\n', ...files }, grpc: handler });
  const start: ReturnType<typeof scene>['start'] = async () => {
    const { values: settings } = readTable(proxyTable, [], { ...base, ...env });
    const { config } = await readConfig({ settings, role: 'sidecar', env: { ...base, ...env } }, host);
    assert.ok(config !== undefined);
    const identity = createIdentity(config.identity, { host, log: logTo(host, { json: false, level: 'debug' }) });
    return { identity, problem: await identity.start() };
  };
  return { host, ca, start };
}

/**
 * Opens a stream as Envoy does. `sent` has an entry for each received secret: its name, and the owners of its
 * certificates.
 */
function open(
  host: Fake,
  path: string,
  method = 'StreamSecrets',
): { readonly call: GrpcClientCall; readonly sent: string[] } {
  const channel = host.grpc.connect({ at: { kind: 'unix', path }, tls: undefined, connectTimeoutMs: 1 });
  const call = channel.open(`/${secretService}/${method}`);
  const sent: string[] = [];
  const read = async (): Promise<void> => {
    for await (const bytes of call.messages(2 ** 20)) sent.push(...secretsIn(bytes));
  };
  void read();
  return { call, sent };
}

function secretsIn(bytes: Uint8Array): readonly string[] {
  const resources = readMessage(bytes)?.all(2) ?? [];
  return resources.map((resource) => {
    const secret = readMessage(resource)?.message(2);
    const content = secret?.bytes(2) === undefined ? secret?.message(4) : secret.message(2);
    const certificate = content?.message(1)?.text(2) ?? '';
    const crl = content?.bytes(7) === undefined ? '' : ' and a CRL';
    return `${secret?.text(1)}: ${[...certificate.matchAll(/of (\S+) until/g)].map(([, of]) => of).join(' ')}${crl}`;
  });
}

const ask = (...names: readonly string[]): Uint8Array => encode(...names.map((name) => [3, name] as const));

test('the first certificate is sent to waiting streams, and written to OUTPUT_CERTS', async () => {
  const { host, ca, start } = scene({
    env: { OUTPUT_CERTS: '/out', CA_HEADER_X_Tenant: 'blue', ISTIO_META_CLUSTER_ID: 'east' },
  });
  assert.equal((await start()).problem, undefined);
  const envoy = open(host, ownSocket);
  void envoy.call.send(ask('default', 'ROOTCA'));
  await host.advance(0);
  await host.advance(0);
  assert.deepEqual(envoy.sent.toSorted(), ['ROOTCA: ca-1', 'default: 1 ca-1']);
  const [order] = ca.orders;
  assert.deepEqual(order?.metadata, { authorization: 'Bearer token-1', clusterid: 'east', x_tenant: 'blue' });
  assert.deepEqual(order.target.tls, { roots: fakeCertificate('root', 2e12), serverName: 'istiod.istio-system.svc' });
  assert.equal(host.written.get('/out/key.pem'), '1');
  assert.equal(host.written.get('/out/root-cert.pem'), ca1);
  assert.match(host.written.get('/out/cert-chain.pem') ?? '', /of 1 until .*\n.*\n.*\nof ca-1/s);
});

test('at half of its lifetime a certificate is replaced with a new key; token and root are read again for the request', async () => {
  const { host, ca, start } = scene();
  await start();
  const envoy = open(host, ownSocket);
  void envoy.call.send(ask('default'));
  await host.advance(0);
  host.written.set(tokenFile, 'token-2');
  const nextRoot = fakeCertificate('root-2', 2e12);
  host.written.set(rootFile, nextRoot);
  await host.advance(30 * minute);
  assert.deepEqual(envoy.sent, ['default: 1 ca-1', 'default: 2 ca-1']);
  const order = ca.orders[1];
  assert.deepEqual(
    [order?.atMs, order?.metadata['authorization'], order?.target.tls?.roots],
    [30 * minute, 'Bearer token-2', nextRoot],
  );
});

test('a new root is sent to streams that subscribe to roots, together with trust anchors of the control plane', async () => {
  const { host, ca, start } = scene();
  const { identity } = await start();
  const envoy = open(host, ownSocket);
  void envoy.call.send(ask('ROOTCA'));
  await host.advance(0);
  ca.root = fakeCertificate('ca-2', 2e12);
  await host.advance(30 * minute);
  identity.setAnchors(fakeCertificate('anchor', 2e12));
  await host.advance(0);
  assert.deepEqual(envoy.sent, ['ROOTCA: ca-1', 'ROOTCA: ca-2', 'ROOTCA: anchor ca-2']);
  assert.equal(ca.orders.length, 3, 'new trust anchors cause a renewal');
});

test('while the CA is unreachable the request is repeated with the same key and growing delays, and the certificate is served until it expires', async () => {
  const { host, ca, start } = scene();
  await start();
  await host.advance(minute);
  ca.answer = 'UNAVAILABLE';
  await host.advance(40 * minute);
  const envoy = open(host, ownSocket);
  void envoy.call.send(ask('default', 'ROOTCA'));
  await host.advance(0);
  assert.deepEqual(envoy.sent.toSorted(), ['ROOTCA: ca-1', 'default: 1 ca-1']);
  const repeated = ca.orders.slice(1);
  assert.equal(new Set(repeated.map(({ csr }) => csr)).size, 1);
  assert.ok(repeated.length > 15 && repeated.length < 60, `${repeated.length} orders in 11 minutes`);
  await host.advance(20 * minute);
  const late = open(host, ownSocket);
  void late.call.send(ask('default', 'ROOTCA'));
  await host.advance(0);
  assert.deepEqual(late.sent, ['ROOTCA: ca-1']);
  ca.answer = 'issue';
  await host.advance(2 * minute);
  assert.deepEqual(late.sent.slice(1), ['default: 2 ca-1']);
});

test('pings show whether a slow CA is still there, as often as the mesh allows', async () => {
  const { host, ca, start } = scene({ env: { GRPC_KEEPALIVE_INTERVAL: '2m' } });
  await start();
  await host.advance(0);
  assert.deepEqual(ca.orders[0]?.target.keepalive, { everyMs: 120_000, timeoutMs: 10_000 });
});

test('with --compat istio the old certificate is not served while a new one is requested', async () => {
  const { host, ca, start } = scene({ env: { FAIRWAY_COMPAT: 'istio' } });
  await start();
  await host.advance(minute);
  ca.answer = 'UNAVAILABLE';
  await host.advance(40 * minute);
  const envoy = open(host, ownSocket);
  void envoy.call.send(ask('default'));
  await host.advance(0);
  assert.deepEqual(envoy.sent, []);
});

const bad: readonly (readonly [answer: Ca['answer'], problem: string])[] = [
  ['wrong-key', 'the private key does not match the certificate'],
  ['no-chain', 'the response contains no certificate chain'],
  ['UNAUTHENTICATED', 'UNAUTHENTICATED: no'],
];
for (const [answer, problem] of bad)
  test(`${answer}: no certificate is served, the reason is logged, and the request is repeated`, async () => {
    const { host, ca, start } = scene();
    ca.answer = answer;
    await start();
    await host.advance(10_000);
    assert.ok(
      host.lines.some((line) => line.includes('cannot get a workload certificate') && line.includes(problem)),
      host.lines.join('\n'),
    );
    assert.ok(ca.orders.length > 2);
    ca.answer = 'issue';
    await host.advance(10_000);
    assert.ok(host.lines.some((line) => line.includes('workload certificate issued')));
  });

test('a VM authenticates with the certificate in PROV_CERT until it expires', async () => {
  const files = {
    './etc/certs/cert-chain.pem': fakeCertificate('vm', beginMs + minute),
    './etc/certs/key.pem': 'vm',
    './etc/certs/root-cert.pem': fakeCertificate('vm-root', 2e12),
  };
  const { host, ca, start } = scene({ env: { PROV_CERT: './etc/certs' }, files });
  host.written.delete(tokenFile);
  for (const path of Object.keys(files).slice(0, 1)) assert.ok(host.written.has(path));
  await start();
  await host.advance(0);
  assert.equal(ca.orders.length, 0, 'certificates in ./etc/certs are used');
  const writing = scene({ env: { PROV_CERT: './etc/certs', OUTPUT_CERTS: './etc/certs' }, files });
  writing.host.written.delete(tokenFile);
  await writing.start();
  await writing.host.advance(0);
  assert.deepEqual(writing.ca.orders[0]?.target.tls?.client, { chain: files['./etc/certs/cert-chain.pem'], key: 'vm' });
  assert.equal(writing.ca.orders[0].metadata['authorization'], undefined);
  assert.equal(writing.host.written.get('./etc/certs/key.pem'), '1', 'the new key is there for the next start');
  writing.host.written.set('./etc/certs/cert-chain.pem', fakeCertificate('vm', beginMs));
  await writing.host.advance(30 * minute);
  assert.equal(writing.ca.orders[1]?.target.tls?.client, undefined);
});

test('with FILE_MOUNTED_CERTS no certificate is requested', async () => {
  const pair = { './etc/certs/cert-chain.pem': fakeCertificate('f', 1e13), './etc/certs/key.pem': 'f' };
  const files = {
    ...pair,
    './etc/certs/root-cert.pem': fakeCertificate('r', 1e13),
    '/var/run/secrets/istio/crl/ca-crl.pem': 'x',
  };
  const { host, ca, start } = scene({ env: { FILE_MOUNTED_CERTS: 'true' }, files });
  await start();
  const envoy = open(host, ownSocket, 'DeltaSecrets');
  void envoy.call.send(ask('default', 'ROOTCA'));
  await host.advance(0);
  assert.deepEqual(envoy.sent.length, 2);
  assert.deepEqual(ca.orders, []);
});

for (const [what, env] of [
  ['all certificates', { FILE_MOUNTED_CERTS: 'true' }],
  ['only the root', {}],
] as const)
  test(`with ${what} in files, Envoy also gets the trust anchors of the control plane`, async () => {
    const { host, start } = scene({ env, files: { './etc/certs/root-cert.pem': fakeCertificate('r', 1e13) } });
    const { identity } = await start();
    const envoy = open(host, ownSocket);
    void envoy.call.send(ask('ROOTCA'));
    for (const anchors of ['', fakeCertificate('anchor', 2e12), fakeCertificate('anchor', 2e12), '']) {
      identity.setAnchors(anchors);
      await host.advance(0);
    }
    assert.deepEqual(envoy.sent, ['ROOTCA: r', 'ROOTCA: anchor r', 'ROOTCA: r']);
  });

test('if another program serves the workload certificate, the agent serves only files, on a separate socket', async () => {
  const files = { '/r.pem': fakeCertificate('r', 1e13), [ownSocket]: '' };
  const { host, ca, start } = scene({ files });
  await host.grpc.serve(ownSocket, () => Promise.resolve({ code: 'UNIMPLEMENTED', message: '' }));
  await start();
  const envoy = open(host, './var/run/secrets/credential-uds/files-socket');
  void envoy.call.send(ask('file-root:/r.pem', 'default', 'ROOTCA'));
  await host.advance(minute);
  assert.deepEqual(envoy.sent, ['file-root:/r.pem: r']);
  assert.deepEqual(ca.orders, []);
});

test('the files of a secret are watched until its last stream ends', async () => {
  const { host, start } = scene({ files: { '/r.pem': fakeCertificate('1', 1e13) } });
  await start();
  const streams = [open(host, ownSocket), open(host, ownSocket)];
  for (const { call } of streams) void call.send(ask('file-root:/r.pem'));
  await host.advance(2000);
  for (const [i, { call }] of streams.entries()) {
    call.cancel();
    await host.advance(2000);
    host.written.set('/r.pem', fakeCertificate(String(i + 2), 1e13));
    await host.advance(2000);
  }
  assert.equal(host.lines.filter((line) => line.includes('read certificate files')).length, 2);
});

test('a socket file without a listener is removed', async () => {
  const { host, start } = scene({ files: { [ownSocket]: '' } });
  assert.equal((await start()).problem, undefined);
  assert.equal(host.written.has(ownSocket), false);
});

test('all invalid settings are reported together, and nothing is started', async () => {
  const { host, start } = scene({ env: { CA_ADDR: 'nowhere', WORKLOAD_IDENTITY_SOCKET_FILE: 'a/b' } });
  const { problem = '' } = await start();
  assert.match(problem, /WORKLOAD_IDENTITY_SOCKET_FILE.*CA_ADDR "nowhere" is not host:port/);
  await host.advance(minute);
});

test('an unknown method or an invalid message ends only its own call', async () => {
  const { host, start } = scene();
  await start();
  assert.equal((await open(host, ownSocket, 'FetchSecrets').call.ended).code, 'UNIMPLEMENTED');
  const broken = open(host, ownSocket);
  void broken.call.send(Uint8Array.of(0x0a, 9));
  assert.equal((await broken.call.ended).code, 'INVALID_ARGUMENT');
  const envoy = open(host, ownSocket);
  void envoy.call.send(encode([3, 'file-cert:a'], [6, encode([2, 'bad key'])]));
  await host.advance(0);
  assert.ok(host.lines.some((line) => line.includes('Envoy rejected a secret') && line.includes('bad key')));
  assert.ok(host.lines.some((line) => line.includes('invalid name of a secret')));
});

for (const [value, expected] of [
  ['true', 'ROOTCA: r and a CRL'],
  ['false', 'ROOTCA: r'],
] as const)
  test(`with PILOT_ENABLE_CA_CRL=${value}, Envoy gets ${expected}`, async () => {
    const files = { './etc/certs/root-cert.pem': fakeCertificate('r', 1e13), [crlFile]: 'x' };
    const { host, start } = scene({ env: { PILOT_ENABLE_CA_CRL: value }, files });
    await start();
    const envoy = open(host, ownSocket);
    void envoy.call.send(ask('ROOTCA'));
    await host.advance(0);
    assert.deepEqual(envoy.sent, [expected]);
  });
