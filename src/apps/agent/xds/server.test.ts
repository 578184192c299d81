// The xDS proxy between a simulated Envoy and a simulated control plane, in memory.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { encode, readMessage } from '../../../core/formats/wire/index.ts';
import { nameTableType, proxyConfigType, readResponse } from '../../../core/sidecar/xds/index.ts';
import type { GrpcClientCall, GrpcHandler, GrpcServerCall, GrpcStatus } from '../../../ports/grpc.ts';
import { fakeHost } from '../testing/fake-host.ts';
import { fakeCertificate } from '../testing/fake-keys.ts';
import { serveXdsProxy, type XdsServerOptions } from './server.ts';

const ads = '/envoy.service.discovery.v3.AggregatedDiscoveryService';
const sotw = `${ads}/StreamAggregatedResources`;
const lds = 'type.googleapis.com/envoy.config.listener.v3.Listener';
const cds = 'type.googleapis.com/envoy.config.cluster.v3.Cluster';
const ecds = 'type.googleapis.com/envoy.config.core.v3.TypedExtensionConfig';
const root = './var/run/secrets/istio/root-cert.pem';
const token = './var/run/secrets/tokens/istio-token';
const roots = fakeCertificate('root', 2e12);

const settings = {
  discoveryAddress: 'istiod.istio-system.svc:15012',
  controlPlaneAuthPolicy: 'MUTUAL_TLS',
  xdsRootCa: '',
  provCert: '',
  fileMountedCerts: false,
  pilotCertProvider: 'istiod',
  istiodSan: '',
  clusterId: 'c1',
  proxyMetadata: {},
} as const;

const timeLimit = { timeout: 60_000 };

interface ControlPlane {
  readonly handler: GrpcHandler;
  readonly calls: GrpcServerCall[];
  readonly ends: ((status: GrpcStatus) => void)[];
}

/** A control plane whose streams the test ends. */
function controlPlane(): ControlPlane {
  const calls: GrpcServerCall[] = [];
  const ends: ((status: GrpcStatus) => void)[] = [];
  const handler: GrpcHandler = (call) => {
    calls.push(call);
    const { promise, resolve } = Promise.withResolvers<GrpcStatus>();
    ends.push(resolve);
    return promise;
  };
  return { handler, calls, ends };
}

/** Waits until all pending promises have settled. */
const settle = (): Promise<void> => new Promise((resolve) => void setImmediate(() => setImmediate(resolve)));

/** The messages that one end has received so far, as type, nonce and error. */
function collectMessages(stream: Pick<GrpcClientCall, 'messages'>): readonly string[] {
  const all: string[] = [];
  void (async () => {
    for await (const bytes of stream.messages(1e6)) {
      const message = readMessage(bytes);
      const error = message?.message(6)?.text(2);
      all.push([message?.text(4).split('.').at(-1), message?.text(5), error].filter(Boolean).join(' '));
    }
  })();
  return all;
}

async function scene(
  more: Partial<XdsServerOptions> = {},
  files: Record<string, string> = { [root]: roots, [token]: 'T' },
) {
  const plane = controlPlane();
  const targets: unknown[] = [];
  const host = fakeHost({ files, grpc: (target) => (targets.push(target), plane.handler) });
  const log: string[] = [];
  const proxy = await serveXdsProxy({
    host,
    log: (level, message, fields) => void log.push(`${level} ${message} ${JSON.stringify(fields)}`),
    socketPath: 'XDS',
    upstream: settings,
    keepalive: { everyMs: 30_000, timeoutMs: 10_000 },
    env: { XDS_HEADER_A: 'b' },
    ownTypes: {},
    convert: undefined,
    ...more,
  });
  const channel = host.grpc.connect({ at: { kind: 'unix', path: 'XDS' }, tls: undefined, connectTimeoutMs: 1 });
  return { plane, targets, host, log, proxy, envoy: (method = sotw) => channel.open(method) };
}

const node = encode([1, 'sidecar~10.0.0.7~a.b~b.svc']);
const request = (typeUrl: string): Uint8Array => encode([2, node], [4, typeUrl]);
const response = (typeUrl: string, nonce: string, ...resources: Uint8Array[]): Uint8Array =>
  encode([1, '1'], ...resources.map((each) => [2, each] as const), [4, typeUrl], [5, nonce]);

test('messages are forwarded unchanged, and the control plane gets cluster, headers and token', timeLimit, async () => {
  const { plane, targets, envoy } = await scene();
  const stream = envoy();
  await stream.send(request(cds));
  const upstream = plane.calls[0];
  assert.ok(upstream !== undefined);
  assert.deepEqual(
    [upstream.method, upstream.metadata],
    [sotw, { a: 'b', clusterid: 'c1', authorization: 'Bearer T' }],
  );
  assert.deepEqual(targets, [
    {
      at: { kind: 'tcp', host: 'istiod.istio-system.svc', port: 15_012 },
      tls: { roots, serverName: 'istiod.istio-system.svc' },
      connectTimeoutMs: 20_000,
      keepalive: { everyMs: 30_000, timeoutMs: 10_000 },
    },
  ]);
  const requests = upstream.messages(1e6)[Symbol.asyncIterator]();
  assert.deepEqual((await requests.next()).value, request(cds));
  const odd = encode([99, 'unknown'], [4, cds]);
  void upstream.send(odd);
  assert.deepEqual((await stream.messages(1e6)[Symbol.asyncIterator]().next()).value, odd);
});

/** Envoy has had a stream, and has not yet noticed the request to connect again. */
async function afterReconnect() {
  const all = await scene({ ownTypes: { [nameTableType]: () => undefined } });
  const pass = async (ms: number): Promise<void> => {
    await settle();
    await all.host.advance(ms);
    await settle();
  };
  await all.envoy().send(request(cds));
  await pass(60_000);
  all.proxy.reconnect();
  await pass(0);
  const ended = new Set<GrpcServerCall>();
  const openAfter = async (ms: number): Promise<readonly number[]> => {
    await pass(ms);
    for (const call of all.plane.calls) void call.ended.then(() => ended.add(call));
    await settle();
    return all.plane.calls.flatMap((call, index) => (ended.has(call) ? [] : [index]));
  };
  const [, waiting] = all.plane.calls;
  assert.ok(waiting !== undefined);
  return { ...all, waiting, pass, openAfter };
}

test('the agent connects again without Envoy, and only then ends the earlier stream', timeLimit, async () => {
  const { waiting, openAfter } = await afterReconnect();
  assert.deepEqual((await waiting.messages(1e6)[Symbol.asyncIterator]().next()).value, request(proxyConfigType));
  assert.deepEqual([await openAfter(999), await openAfter(1)], [[0, 1], [1]]);
});

test('the agent uses a stream that waits, and Envoy takes it over', timeLimit, async () => {
  const { plane, waiting, proxy, envoy, pass } = await afterReconnect();
  const up = collectMessages(waiting);
  proxy.setHealth({ kind: 'unhealthy', message: 'down' });
  await pass(60_000);
  void waiting.send(response(proxyConfigType, 'p1', encode([1, proxyConfigType])));
  await settle();
  const stream = envoy();
  const down = collectMessages(stream);
  await stream.send(request(lds));
  void waiting.send(response(lds, 'l1'));
  await settle();
  const health = 'HealthInformation down';
  assert.deepEqual(up, ['ProxyConfig', health, health, 'ProxyConfig p1', 'Listener', 'NameTable', health]);
  assert.deepEqual([down, plane.calls.length], [['Listener l1'], 2]);
});

test('further requests to connect again open one stream, 2 s after the last', timeLimit, async () => {
  const { proxy, openAfter } = await afterReconnect();
  proxy.reconnect();
  proxy.reconnect();
  assert.deepEqual([await openAfter(1999), await openAfter(1), await openAfter(60_000)], [[1], [1, 2], [2]]);
  proxy.stop();
  assert.deepEqual(await openAfter(60_000), []);
});

test('if a stream that waits fails, the agent logs it and opens another until Envoy connects', timeLimit, async () => {
  const { plane, host, log, envoy, openAfter } = await afterReconnect();
  const conflict = { code: 'UNKNOWN', message: 'failed updating WorkloadEntry' } as const;
  plane.ends[1]?.(conflict);
  host.files.remove(root);
  assert.deepEqual(await openAfter(2000), []);
  host.files.write(root, roots);
  assert.deepEqual(await openAfter(2000), [2]);
  plane.ends[2]?.(conflict);
  await settle();
  await envoy().send(request(cds));
  assert.deepEqual(await openAfter(60_000), [3]);
  assert.match(log.join(), /warn .*failed updating WorkloadEntry/);
});

test('the agent subscribes to its own types after listeners, and Envoy does not see them', timeLimit, async () => {
  const tables: string[] = [];
  const take = (value: Uint8Array): string | undefined => {
    tables.push(new TextDecoder().decode(value));
    return value.length === 0 ? 'empty' : undefined;
  };
  const { plane, envoy } = await scene({ ownTypes: { [nameTableType]: take } });
  const stream = envoy();
  const down = collectMessages(stream);
  await stream.send(request(cds));
  const up = collectMessages(plane.calls[0] as GrpcServerCall);
  await stream.send(request(lds));
  await settle();
  const table = encode([1, nameTableType], [2, new TextEncoder().encode('table')]);
  void plane.calls[0]?.send(response(nameTableType, 'n1', table));
  void plane.calls[0]?.send(response(nameTableType, 'n2', encode([1, nameTableType])));
  void plane.calls[0]?.send(response(nameTableType, 'n3'));
  void plane.calls[0]?.send(response(cds, 'n4'));
  await settle();
  assert.deepEqual(up, ['Cluster', 'Listener', 'NameTable', 'NameTable n1', 'NameTable n2 empty']);
  assert.deepEqual(tables, ['table', '']);
  assert.deepEqual(down, ['Cluster n4']);
});

test('health is reported on each stream after listeners, and at each change', timeLimit, async () => {
  const { plane, envoy, proxy } = await scene();
  proxy.setHealth({ kind: 'unhealthy', message: 'refused' });
  const stream = envoy();
  await stream.send(request(cds));
  const up = collectMessages(plane.calls[0] as GrpcServerCall);
  await stream.send(request(lds));
  await settle();
  proxy.setHealth({ kind: 'healthy' });
  await settle();
  assert.deepEqual(up, ['Cluster', 'Listener', 'HealthInformation refused', 'HealthInformation']);
});

test(
  'extensions are converted in their order while other types are forwarded, and rejected with the reason',
  timeLimit,
  async () => {
    const conversions: ((problem?: string) => void)[] = [];
    const convert: XdsServerOptions['convert'] = (variant, message) =>
      new Promise((resolve) => {
        const nonce = readResponse(variant, message)?.nonce;
        conversions.push((problem) =>
          resolve(
            problem === undefined
              ? { kind: 'converted', message: response(ecds, `${nonce}-local`) }
              : { kind: 'problem', problem },
          ),
        );
      });
    const { plane, envoy } = await scene({ convert });
    const stream = envoy();
    const down = collectMessages(stream);
    await stream.send(request(lds));
    const up = collectMessages(plane.calls[0] as GrpcServerCall);
    for (const message of [response(ecds, 'n1'), response(cds, 'n2'), response(ecds, 'n3')])
      void plane.calls[0]?.send(message);
    await settle();
    assert.deepEqual([down, conversions.length], [['Cluster n2'], 1]);
    conversions[0]?.();
    await settle();
    conversions[1]?.('no such module');
    await settle();
    assert.deepEqual(down, ['Cluster n2', 'TypedExtensionConfig n1-local']);
    assert.deepEqual(up, ['Listener', 'TypedExtensionConfig n3 no such module']);
  },
);

test('an extension is rejected if its conversion throws', timeLimit, async () => {
  const { plane, envoy } = await scene({ convert: () => Promise.reject(new Error('broken')) });
  const stream = envoy();
  await stream.send(request(lds));
  const up = collectMessages(plane.calls[0] as GrpcServerCall);
  void plane.calls[0]?.send(response(ecds, 'n1'));
  await settle();
  assert.deepEqual(up, ['Listener', 'TypedExtensionConfig n1 Error: broken']);
});

test('when the control plane ends a stream, so does the agent, and Envoy can connect again', timeLimit, async () => {
  const { plane, envoy, log } = await scene();
  const first = envoy();
  await first.send(request(cds));
  plane.ends[0]?.({ code: 'UNAVAILABLE', message: 'restart' });
  assert.deepEqual(await first.ended, { code: 'UNAVAILABLE', message: 'restart' });
  await envoy().send(request(cds));
  await settle();
  assert.equal(plane.calls.length, 2);
  assert.match(log.join('\n'), /warn the stream to the control plane ended .*restart/);
});

test('when Envoy disconnects, the stream to the control plane is cancelled', timeLimit, async () => {
  const { plane, envoy } = await scene();
  const stream = envoy();
  await stream.send(request(cds));
  stream.cancel();
  assert.equal((await plane.calls[0]?.ended)?.code, 'CANCELLED');
});

test('when the agent stops, both streams end', timeLimit, async () => {
  const { plane, envoy, proxy } = await scene();
  const stream = envoy();
  await stream.send(request(cds));
  proxy.stop();
  assert.equal((await stream.ended).code, 'UNAVAILABLE');
  assert.equal((await plane.calls[0]?.ended)?.code, 'CANCELLED');
});

test(
  'a missing root and an unknown method end the stream with a reason; files are read again for each stream',
  timeLimit,
  async () => {
    const { host, log, envoy, targets } = await scene();
    host.files.remove(root);
    assert.deepEqual(await envoy().ended, {
      code: 'UNAVAILABLE',
      message: `the root certificate for xDS is missing: ${root}`,
    });
    assert.match(log[0] ?? '', /^error cannot connect to the control plane/);
    assert.equal((await envoy('/x/y').ended).code, 'UNIMPLEMENTED');
    const next = fakeCertificate('next root', 2e12);
    host.written.set(root, next);
    await envoy().send(request(cds));
    assert.partialDeepStrictEqual(targets, [{ tls: { roots: next } }]);
  },
);

test('an invalid token is logged, and a new one is used for the next stream', timeLimit, async () => {
  const { host, log, envoy, plane } = await scene();
  const open = host.grpc.connect;
  const strict: typeof open = (target) => {
    const channel = open(target);
    const refused = (): never => {
      throw new Error('the metadata "authorization" contains characters that HTTP headers cannot contain');
    };
    return {
      ...channel,
      open: (method, options) =>
        options?.metadata?.['authorization'] === 'Bearer T' ? refused() : channel.open(method, options),
    };
  };
  Object.assign(host.grpc, { connect: strict });
  assert.equal((await envoy().ended).code, 'UNAVAILABLE');
  assert.match(log[0] ?? '', /^error cannot connect to the control plane.*authorization/);
  host.written.set(token, 'T2');
  await envoy().send(request(cds));
  assert.equal(plane.calls.length, 1);
});
