// Starts Istio's pilot-agent or ours with the real Envoy, in the same environment and with the same configuration of
// the test xDS server. A proxy between the agent and Envoy's admin port records the agent's requests, and can delay or
// replace the answers.
import { readFileSync } from 'node:fs';
import { createServer, get, type IncomingMessage, request, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { freePorts, type Scene, until } from '../envoy/scene.ts';
import { newMesh, startPlane, startXdsScene } from '../envoy/xds-scene.ts';
import { cluster, endpoints, listener, routes } from '../xds/resources.ts';
import { type AgentVariant, istioAgent, sendRequest } from './agent-scene.ts';

export interface RealOptions {
  readonly args?: readonly string[];
  readonly env?: (ports: { readonly app: number }) => Readonly<Record<string, string>>;
  /** Fields of ProxyConfig. */
  readonly config?: Readonly<Record<string, string>>;
  /** The answers to the first polls of active connections; Envoy answers the later ones. */
  readonly counts?: readonly CountAnswer[];
}

/**
 * `late`: after the time-out of both agents. `nothing`: as if the bootstrap did not emit the counter. `zero`: as if
 * nothing were active.
 */
type CountAnswer = 'late' | 'nothing' | 'zero' | 'envoy';

export interface RealAgent extends Scene {
  readonly app: HeldApp;
  readonly recorder: Recorder;
  /** The status of an answer of the agent; 0: no answer. */
  readonly status: (path: string, method?: 'GET' | 'POST') => Promise<number>;
  readonly hasEnded: () => boolean;
  /** Waits until the agent exits or `holds` returns true. */
  readonly exitsOr: (what: string, holds: () => boolean) => Promise<'ended' | 'goes on'>;
  /** The exit code, after the agent has exited. */
  readonly code: () => Promise<number | null>;
  /** Whether Envoy's access log has a request for this path. */
  readonly logged: (path: string) => boolean;
}

/** Long enough for slow machines. */
export const maxWaitMs = 180_000;

/** Starts an agent, and waits until it is ready and Envoy forwards requests in both directions. */
export async function startRealAgent(t: TestContext, who: AgentVariant, options: RealOptions = {}): Promise<RealAgent> {
  const app = await startHeldApp(t);
  const recorder = await startRecorder(t, options.counts ?? []);
  const mesh = await newMesh();
  const plane = await startPlane(t, mesh);
  const scene = await startXdsScene(t, {
    mesh,
    port: plane.port,
    ...(who === 'istio' ? { agent: istioAgent() } : {}),
    ...(options.args === undefined ? {} : { args: options.args }),
    config: { proxyAdminPort: recorder.port, ...options.config },
    env: {
      POD_NAME: 'pod',
      POD_NAMESPACE: 'shop',
      INSTANCE_IP: '127.0.0.1',
      MINIMUM_DRAIN_DURATION: '0s',
      ...(who === 'ours, compat istio' ? { FAIRWAY_COMPAT: 'istio' } : {}),
      ...options.env?.({ app: app.port }),
    },
  });
  recorder.setAdmin(scene.ports.admin);
  const log = join(scene.folder, 'access.log');
  plane.set(...resourcesOf(scene, app.port, log));
  const hasEnded = (): boolean => scene.agent.process.exitCode !== null || scene.agent.process.signalCode !== null;
  const running: RealAgent = {
    ...scene,
    app,
    recorder,
    status: async (path, method = 'GET') => (await sendRequest(scene.ports.status, path, { method })).status,
    hasEnded,
    exitsOr: async (what, holds) => {
      await until(`the end, or ${what}`, () => hasEnded() || holds(), maxWaitMs);
      return hasEnded() ? 'ended' : 'goes on';
    },
    code: async () => {
      await until('the end', hasEnded, maxWaitMs);
      return (await scene.agent.ended).code;
    },
    logged: (path) => readFileSync(log, 'utf8').includes(`GET ${path} `),
  };
  await until('the agent is ready', () => isUp(running), maxWaitMs);
  return running;
}

async function isUp(running: RealAgent): Promise<boolean> {
  if (running.hasEnded()) throw new Error(`the agent exited:\n${running.agent.output()}`);
  if ((await running.status('/healthz/ready')) !== 200) return false;
  return (
    (await requestThrough(running.ports.inbound)) === '200 ' &&
    (await requestThrough(running.ports.outbound)) === '200 '
  );
}

/**
 * Inbound and outbound listeners to the application, and Envoy's status listener to the agent on IPv6's wildcard
 * address.
 */
function resourcesOf({ ports }: Scene, app: number, accessLog: string) {
  return [
    cluster('app'),
    endpoints('app', [app]),
    cluster('agent'),
    endpoints('agent', [ports.status]),
    listener('in', { port: ports.inbound, routes: 'app', direction: 'inbound', accessLog }),
    listener('out', { port: ports.outbound, routes: 'app', direction: 'outbound' }),
    listener('status', { host: '::', port: ports.envoyStatus, routes: 'agent', direction: 'outbound' }),
    routes('app', 'app'),
    routes('agent', 'agent'),
  ];
}

/** Sends a request with `connection: keep-alive`, and returns the status and the response's connection header. */
export function requestThrough(port: number, path = '/'): Promise<string> {
  return new Promise((resolve) => {
    const options = { host: '127.0.0.1', port, path, agent: false, headers: { connection: 'keep-alive' } } as const;
    const clientRequest = get(options, (response) => {
      response.on('error', () => resolve('lost'));
      response.on('end', () => resolve(`${response.statusCode} ${response.headers.connection ?? ''}`));
      response.resume();
    });
    clientRequest.on('error', () => resolve('lost'));
    clientRequest.setTimeout(maxWaitMs, () => clientRequest.destroy());
  });
}

interface HeldApp {
  readonly port: number;
  /** The number of unfinished requests for `/hold`. */
  readonly unfinished: () => number;
  /** Finishes them. */
  readonly release: () => void;
  /** The number of connections from the agent's address for dialling. */
  readonly dials: () => number;
  readonly close: () => void;
}

async function startHeldApp(t: TestContext): Promise<HeldApp> {
  const held = new Set<ServerResponse>();
  let dials = 0;
  const server = createServer(({ url }, response) => {
    if (url === '/large') return void response.end(Buffer.alloc(600_000));
    if (url !== '/hold') return void response.end('done');
    response.write('.');
    held.add(response);
    response.on('close', () => held.delete(response));
  });
  server.on('connection', ({ remoteAddress }) => {
    if (remoteAddress === '127.0.0.6') dials++;
  });
  const [port = 0] = await freePorts(1);
  await new Promise<void>((resolve) => server.listen(port, '127.0.0.1', resolve));
  const close = (): void => {
    server.close();
    server.closeAllConnections();
  };
  t.after(close);
  return {
    port,
    unfinished: () => held.size,
    release: () => held.forEach((response) => response.end('.')),
    dials: () => dials,
    close,
  };
}

interface Recorder {
  readonly port: number;
  readonly setAdmin: (port: number) => void;
  /** POST requests of the agent to Envoy. */
  readonly posts: readonly string[];
  /** The changes of the health port's limit. They are not among `posts`, because every scenario has them. */
  readonly limits: readonly string[];
  /** Polls of active connections and requests. */
  readonly counts: readonly string[];
}

const lateMs = 3000;

async function startRecorder(t: TestContext, answers: readonly CountAnswer[]): Promise<Recorder> {
  const [posts, limits]: [string[], string[]] = [[], []];
  const counts: string[] = [];
  let admin = 0;
  const answer = (asked: IncomingMessage, response: ServerResponse): void => {
    const url = decodeURIComponent(asked.url ?? '');
    if (asked.method === 'POST') (url.includes('health_limit') ? limits : posts).push(url);
    const isCount = url.includes('_active');
    if (isCount) counts.push(url);
    const how = isCount ? answers[counts.length - 1] : 'envoy';
    if (how === 'nothing') response.end();
    else if (how === 'zero') response.end('listener.0.0.0.0_15006.downstream_cx_active: 0\n');
    else if (how === 'late') setTimeout(() => response.destroy(), lateMs);
    else forward(admin, asked, response);
  };
  const server = createServer(answer);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  t.after(() => {
    server.close();
    server.closeAllConnections();
  });
  const { port } = server.address() as AddressInfo;
  return { port, posts, limits, counts, setAdmin: (to) => void (admin = to) };
}

function forward(port: number, { method, url, headers }: IncomingMessage, response: ServerResponse): void {
  const passed = request({ host: '127.0.0.1', port, method, path: url, headers, agent: false }, (answered) => {
    answered.on('error', () => response.destroy());
    response.writeHead(answered.statusCode ?? 502, answered.headers);
    answered.pipe(response);
  });
  passed.on('error', () => response.destroy());
  passed.end();
}
