// Starts Istio's pilot-agent or ours in the same environment, with envoy-stub.ts instead of Envoy.
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { type IncomingHttpHeaders, request } from 'node:http';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { fileURLToPath } from 'node:url';
import { type Scene, type SceneOptions, startScene, until } from '../envoy/scene.ts';
import { goTools } from '../rig/build.ts';
import type { Stub } from './envoy-stub.ts';

export type AgentVariant = 'istio' | 'ours' | 'ours, compat istio';

export interface RequestOptions {
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
  /** The address to connect to. */
  readonly host?: string;
}

/** Status 0: there was no answer. */
export interface Answer {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: Buffer;
}

export interface RunningAgent extends Scene {
  readonly stubLog: () => readonly string[];
  /** Sends a request to the status port, on a new connection. */
  readonly request: (path: string, how?: RequestOptions) => Promise<Answer>;
  /** The exit code, after the agent has exited. */
  readonly code: () => Promise<number | null>;
}

const stubProgram = fileURLToPath(new URL('envoy-stub.ts', import.meta.url));
const usual: Omit<Stub, 'admin' | 'prometheus'> = { counts: [0], ready: 'at-once', endsWith: 0 };

export interface AgentOptions extends Pick<SceneOptions, 'env' | 'config' | 'args'> {
  readonly stub?: Partial<Stub>;
}

/** The path of Istio's agent. It is built if it is missing. */
export function istioAgent(): string {
  return join(goTools('istio'), 'pilot-agent');
}

/** Starts an agent and waits until its proxy is ready. */
export async function startAgent(t: TestContext, who: AgentVariant, options: AgentOptions = {}): Promise<RunningAgent> {
  const scene = await startScene(t, {
    ...(who === 'istio' ? { agent: istioAgent() } : {}),
    ...(options.args === undefined ? {} : { args: options.args }),
    env: {
      POD_NAME: 'pod',
      POD_NAMESPACE: 'shop',
      INSTANCE_IP: '127.0.0.1',
      // istiod is not used here, but Istio's agent needs a root for it.
      XDS_ROOT_CA: 'SYSTEM',
      ...(who === 'ours, compat istio' ? { FAIRWAY_COMPAT: 'istio' } : {}),
      ...options.env,
    },
    // A shell script that starts the stub.
    config: { discoveryAddress: '127.0.0.1:15010', binaryPath: './envoy', ...options.config },
    prepare: ({ folder, ports }) => {
      writeFileSync(join(folder, 'stub.json'), JSON.stringify({ ...usual, ...ports, ...options.stub }));
      const script = `#!/bin/sh\nexec ${process.execPath} ${stubProgram} "$@"\n`;
      writeFileSync(join(folder, 'envoy'), script, { mode: 0o755 });
    },
  });
  const log = join(scene.folder, 'stub.log');
  const running: RunningAgent = {
    ...scene,
    stubLog: () => (existsSync(log) ? readFileSync(log, 'utf8').split('\n').filter(Boolean) : []),
    request: (path, how) => sendRequest(scene.ports.status, path, how),
    code: async () => (await scene.agent.ended).code,
  };
  await until('the agent is ready', () => isReady(running), 60_000);
  return running;
}

async function isReady({ request: askStatus, agent }: RunningAgent): Promise<boolean> {
  if (agent.process.exitCode !== null) throw new Error(`the agent exited:\n${agent.output()}`);
  return (await askStatus('/healthz/ready')).status === 200;
}

export function sendRequest(
  port: number,
  path: string,
  { method = 'GET', headers = {}, host = '127.0.0.1' }: RequestOptions = {},
): Promise<Answer> {
  const { promise, resolve } = Promise.withResolvers<Answer>();
  const noAnswer = { status: 0, headers: {}, body: Buffer.alloc(0) };
  const outgoing = request({ host, port, path, method, headers, agent: false, timeout: 30_000 }, (response) => {
    const chunks: Buffer[] = [];
    response.on('data', (chunk: Buffer) => chunks.push(chunk));
    response.on('error', () => resolve(noAnswer));
    response.on('end', () =>
      resolve({ status: response.statusCode ?? 0, headers: response.headers, body: Buffer.concat(chunks) }),
    );
  });
  outgoing.on('error', () => resolve(noAnswer));
  outgoing.on('timeout', () => outgoing.destroy());
  outgoing.end();
  return promise;
}
