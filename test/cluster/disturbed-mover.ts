// `fairway mover serve` behind a proxy that gives the requests for a namespace to its schedule. If the schedule fails a request, the
// connection breaks or the process gets SIGKILL, which also interrupts the moves of all other namespaces.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer, request as forward, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';
import { holdConfigMap } from '../../src/core/rollout/hold/index.ts';
import type { ApiServer, ClusterRequest } from '../../src/ports/cluster.ts';
import { cli, environment, kubeconfigOf } from './kube.ts';
import type { Driver } from './replace-schedule.ts';

const lease = '/apis/coordination.k8s.io/v1/namespaces/fairway-system/leases/fairway-mover';
/** If each of twenty schedules killed the process, it would never get to its first write. */
const failuresPerKill = 6;
/** The mover lists many types before each move. Failures of these reads would only delay the writes that the schedules test. */
const pagedList = /(?<!\/pods)\?.*\blimit=/;

export class DisturbedMover {
  kills = 0;
  readonly #schedules = new Map<string | undefined, ApiServer & { readonly errors: unknown[] }>();
  readonly #folder: string;
  readonly #cluster: ApiServer;
  #failures = 0;
  #kill = (): boolean => false;

  /** `folder` has the rules. */
  constructor(cluster: ApiServer, folder: string) {
    this.#cluster = cluster;
    this.#folder = folder;
  }

  readonly drive: Driver = async ({ cluster: { send } }, { namespace }) => {
    if (!this.#schedules.has(namespace)) {
      this.#schedules.set(namespace, { send, errors: [] });
      const body = holdConfigMap({ namespace, revision: 'b', untilMs: Date.now() + 7_200_000, because: 'a test' });
      await this.#cluster.send({ method: 'POST', path: `/api/v1/namespaces/${namespace}/configmaps`, body });
    }
    await delay(2000);
    const error = this.#schedules.get(namespace)?.errors.shift();
    if (error !== undefined) throw error;
  };

  /** Restarts the mover until the signal aborts. Each one gets the Lease at once. */
  async run(signal: AbortSignal): Promise<void> {
    const env = { ...environment(), KUBECONFIG: await this.#startProxy(signal) };
    const args = [cli, 'mover', 'serve', '--metrics-port', '0', '--config', this.#folder];
    signal.addEventListener('abort', () => this.#kill());
    for (; ; this.kills++) {
      await this.#cluster.send({ method: 'DELETE', path: lease });
      if (signal.aborted) return;
      const child = spawn(process.execPath, args, { env });
      this.#kill = () => child.kill('SIGKILL');
      const [log] = await Promise.all([text(child.stderr), once(child, 'exit')]);
      assert.equal(child.signalCode, 'SIGKILL', log);
    }
  }

  /** Returns the path of a kubeconfig. */
  async #startProxy(signal: AbortSignal): Promise<string> {
    const env = { ...environment(), KUBECONFIG: kubeconfigOf('fairway-system', 'fairway-mover') };
    const upstream = spawn('kubectl', ['proxy', '--port', '0'], { env, stdio: ['ignore', 'pipe', 'ignore'] });
    signal.addEventListener('abort', () => upstream.kill());
    const port = Number(String(await once(upstream.stdout, 'data')).split(':')[1]);
    const server = createServer((request, response) => void this.#answer(request, response, port));
    await once(server.listen({ host: '127.0.0.1', port: 0, signal }), 'listening');
    const file = join(this.#folder, 'kubeconfig');
    writeFileSync(file, kubeconfigFor(`http://127.0.0.1:${(server.address() as AddressInfo).port}`));
    return file;
  }

  async #answer(request: IncomingMessage, response: ServerResponse, port: number): Promise<void> {
    const schedule = this.#schedules.get(/\/namespaces\/([^/]+)\/(?!events)/.exec(request.url ?? '')?.[1]);
    if (schedule === undefined || pagedList.test(request.url ?? '')) return passOn(request, response, port);
    const kill = this.#kill;
    const parsed = await parseRequest(request).catch(() => undefined);
    if (parsed === undefined) return;
    try {
      const { status, body } = await schedule.send(parsed);
      response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
    } catch (error) {
      schedule.errors.push(error);
      if (this.#failures++ % failuresPerKill === 0) kill();
      response.destroy();
    }
  }
}

async function parseRequest(request: IncomingMessage): Promise<ClusterRequest> {
  const { method, url: path, headers } = request;
  const content = await text(request);
  const body: unknown = content === '' ? undefined : JSON.parse(content);
  return { method, path, body, contentType: headers['content-type'], accept: headers.accept } as ClusterRequest;
}

function passOn(request: IncomingMessage, response: ServerResponse, port: number): void {
  const { method, url: path, headers } = request;
  const outgoing = forward({ host: '127.0.0.1', port, method, path, headers }, (answer) => {
    response.writeHead(answer.statusCode ?? 502, answer.headers).flushHeaders();
    answer.pipe(response);
  });
  request.pipe(outgoing).on('error', () => response.destroy());
  response.on('close', () => outgoing.destroy());
}

function kubeconfigFor(server: string): string {
  return JSON.stringify({
    clusters: [{ name: 'proxy', cluster: { server, 'insecure-skip-tls-verify': true } }],
    users: [{ name: 'proxy', user: {} }],
    contexts: [{ name: 'proxy', context: { cluster: 'proxy', user: 'proxy' } }],
    'current-context': 'proxy',
  });
}
