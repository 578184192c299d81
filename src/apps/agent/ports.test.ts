// When an agent listens on shared ports. test/vm hands them over between real agents.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Host, RequestHandler, ServerRequest } from '../../ports/host.ts';
import type { MessageHandler, MessageResult } from '../../ports/messages.ts';
import { createDnsProxy } from './dns/dns.ts';
import { createPorts } from './ports.ts';
import { fakeHost } from './testing/fake-host.ts';

function startAgent(...dnsProblems: string[]) {
  const fake = fakeHost();
  const handlers = new Map<number, RequestHandler>();
  const open = new Set<number>();
  const serve: Host['net']['serve'] = (port, handler) => {
    handlers.set(port, handler);
    open.add(port);
    return Promise.resolve({ port, close: () => open.delete(port), end: () => open.delete(port) });
  };
  const proxy = { isReady: false, readiness: () => Promise.resolve({ ready: proxy.isReady, reason: 'not ready' }) };
  const dns = {
    start: () => Promise.resolve(dnsProblems.shift() ?? void open.add(15_053)),
    close: () => open.delete(15_053),
  };
  const options = { port: 15_020, privatePort: 15_201, probes: { probes: new Map() }, metrics: { targets: [] } };
  const context = { host: { ...fake, net: { ...fake.net, serve } }, log: () => undefined };
  const ports = createPorts(options as never, context, { proxy, dns, xds: {} } as never);
  void ports.status.start();
  const check = async (port: number) =>
    (await handlers.get(port)?.({ path: '/healthz/ready' } as ServerRequest))?.status;
  return { fake, ports, proxy, open, check };
}

test('shared ports are open from the first successful check until the handover', async () => {
  const { ports, proxy, open, check } = startAgent();
  assert.deepEqual([await check(15_201), ports.early, ...open], [503, undefined, 15_201]);
  proxy.isReady = true;
  assert.deepEqual([await check(15_201), ...open], [200, 15_201, 15_020, 15_053]);
  ports.handOver();
  proxy.isReady = false;
  assert.deepEqual([await check(15_201), ...open], [503, 15_201]);
  assert.equal(await check(15_020), 200, 'a request that was accepted before');
});

test('an agent that cannot share a port gets ready only when that port is free', async () => {
  const { fake, proxy, open, check } = startAgent('the port is in use');
  proxy.isReady = true;
  const [status] = await Promise.all([check(15_201), fake.advance(1000)]);
  assert.deepEqual([status, ...open], [503, 15_201]);
  assert.deepEqual([await check(15_201), ...open], [200, 15_201, 15_020, 15_053]);
});

test('a check that ends after the handover opens no port', async () => {
  const { ports, proxy, open, check } = startAgent();
  proxy.isReady = true;
  const checked = check(15_201);
  ports.handOver();
  await checked;
  assert.deepEqual([...open], [15_201]);
});

test('the DNS port closes only after forwarded queries have their answers', async () => {
  const fake = fakeHost({ files: { '/etc/resolv.conf': 'nameserver 10.0.0.2' } });
  const upstream = Promise.withResolvers<MessageResult>();
  const open = new Map<string, MessageHandler>();
  const messages: Host['messages'] = {
    ask: () => upstream.promise,
    serve: (transport, { port }, handler) => {
      open.set(transport, handler);
      return Promise.resolve({ port, end: () => open.delete(transport) });
    },
  };
  const options = { address: '', namespace: 'shop', domain: '', forwardParallel: false, forwardTimeoutMs: 5000 };
  const dns = createDnsProxy(options, { host: { ...fake, messages }, log: () => undefined });
  await dns.start();
  dns.setTable(new Uint8Array());
  const addressOfA = Uint8Array.of(0, 1, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 1, 97, 0, 0, 1, 0, 1);
  void open.get('udp')?.(addressOfA);
  dns.close();
  await fake.advance(100);
  assert.equal(open.size, 2);
  upstream.resolve({ kind: 'failed', problem: 'no answer' });
  await fake.advance(100);
  assert.equal(open.size, 0);
});
