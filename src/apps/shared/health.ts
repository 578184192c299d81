// The port for Prometheus and the kubelet: /metrics, /healthz and /readyz.
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { limitConnections } from '../../core/std/limit-connections.ts';
import { limitPipelining } from '../../core/std/limit-pipelining.ts';

interface Metrics {
  readonly scrape: () => Promise<{ readonly type: string; readonly text: string }>;
}

export interface Address {
  /** Absent: every address of the machine. */
  readonly host?: string;
  /** 0: any free port. */
  readonly port: number;
}

export interface HealthServer {
  readonly port: number;
  readonly stop: () => Promise<void>;
}

const timeLimits = { headersTimeout: 5000, requestTimeout: 5000, connectionsCheckingInterval: 1000 };
const maxConnections = 100;

export async function serveHealth(address: Address, metrics: Metrics, isReady: () => boolean): Promise<HealthServer> {
  const scrape = shared(() => metrics.scrape());
  const answer: RequestListener = (request, response) => {
    const path = (request.url ?? '').split('?')[0];
    if (path === '/healthz') return void response.end('ok\n');
    if (path === '/readyz')
      return void response.writeHead(isReady() ? 200 : 503).end(isReady() ? 'ok\n' : 'not ready\n');
    if (path !== '/metrics') return void response.writeHead(404).end();
    return void scrape().then(({ type, text }) => response.writeHead(200, { 'content-type': type }).end(text));
  };
  const server = createServer(timeLimits, limitPipelining(answer));
  limitConnections(server, maxConnections);
  const { promise, resolve, reject } = Promise.withResolvers<void>();
  server.once('error', reject);
  server.listen({ ...address }, resolve);
  await promise;
  return {
    port: (server.address() as AddressInfo).port,
    stop: async () => {
      server.closeAllConnections();
      await new Promise((closed) => server.close(closed));
    },
  };
}

/** Requests that arrive together share one result, because a scrape takes milliseconds of the thread that also answers reviews. */
function shared<T>(create: () => Promise<T>): () => Promise<T> {
  let running: Promise<T> | undefined;
  return () => {
    running ??= new Promise<void>((resolve) => setImmediate(resolve)).then(create).finally(() => (running = undefined));
    return running;
  };
}
