// The port for Prometheus and the kubelet: /metrics, /healthz and /readyz.
import { once, setMaxListeners } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { addAbortSignal } from 'node:stream';
import { setTimeout as wait } from 'node:timers/promises';
import { limitConnections } from '../../core/std/limit-connections.ts';
import { type Answer, answerOnce } from './answer-once.ts';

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

const maxConnections = 100;
const scrapeDelayMs = 50;

export async function serveHealth(address: Address, metrics: Metrics, isReady: () => boolean): Promise<HealthServer> {
  const scrape = shared(() => metrics.scrape());
  const answer = async (path: string): Promise<Answer> => {
    if (path === '/healthz') return { status: 200, text: 'ok\n' };
    if (path === '/readyz') return isReady() ? { status: 200, text: 'ok\n' } : { status: 503, text: 'not ready\n' };
    return path === '/metrics' ? { status: 200, ...(await scrape()) } : { status: 404, text: '' };
  };
  const stopping = new AbortController();
  setMaxListeners(0, stopping.signal);
  const server = createServer({ allowHalfOpen: true }, (socket) =>
    answerOnce(addAbortSignal(stopping.signal, socket), answer),
  );
  limitConnections(server, maxConnections);
  await once(server.listen({ ...address }), 'listening');
  return {
    port: (server.address() as AddressInfo).port,
    stop: async () => {
      stopping.abort();
      await new Promise((closed) => server.close(closed));
    },
  };
}

/**
 * A scrape takes milliseconds of the thread that also answers reviews and probes. So it starts after a delay, and all requests of that time
 * share its result.
 */
function shared<T>(create: () => Promise<T>): () => Promise<T> {
  let running: Promise<T> | undefined;
  return () => {
    running ??= wait(scrapeDelayMs)
      .then(create)
      .finally(() => (running = undefined));
    return running;
  };
}
