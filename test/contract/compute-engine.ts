// A server that follows the reference of Compute Engine, with the project `p`.
import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { basename } from 'node:path';
import { text } from 'node:stream/consumers';
import type { TestContext } from 'node:test';
import { gceCloud } from '../../src/adapters/cloud/gce.ts';
import type { CloudUnderTest } from './cloud.ts';

interface Metadata {
  fingerprint: string;
  readonly items: readonly { readonly key: string; readonly value: string }[];
}

export class ComputeEngine {
  /** By the name of the instance, which is a number. */
  readonly metadata: Metadata[] = [];
  /** Whether another client changes the metadata just before each write. */
  hasOtherWriter = false;
  network: object = { networkIP: '127.0.0.1' };
  #requests = 0;
  #finishOperation = (): void => {};

  answer({ url = '', headers }: IncomingMessage, body: string): readonly [number, object] {
    const { pathname, searchParams } = new URL(url, 'http://server');
    if (pathname.endsWith('/token') && headers['metadata-flavor'] === 'Google') return [200, { ['access_token']: 't' }];
    if (headers.authorization !== 'Bearer t') return [401, {}];
    if (++this.#requests === 2) return [403, { error: { errors: [{ reason: 'rateLimitExceeded' }] } }];
    if (pathname === '/projects/p/aggregated/instances')
      return [200, this.#page(Number(searchParams.get('pageToken')))];
    if (pathname === '/projects/p/zones/a/operations/o/wait') {
      this.#finishOperation();
      return [200, { status: 'DONE' }];
    }
    const name = Number(/^\/projects\/p\/zones\/a\/instances\/(\d+)/.exec(pathname)?.[1]);
    const metadata = this.metadata[name];
    if (metadata === undefined) return [404, {}];
    if (!pathname.endsWith('/setMetadata')) return [200, { metadata }];
    if (this.hasOtherWriter) metadata.fingerprint += '+';
    const { fingerprint, items } = JSON.parse(body) as Metadata;
    if (fingerprint !== metadata.fingerprint) return [412, {}];
    this.#finishOperation = () => (this.metadata[name] = { items, fingerprint: `${fingerprint}+` });
    return [200, { name: 'o', status: 'RUNNING' }];
  }

  #page(from: number): object {
    const common = { zone: 'projects/p/zones/a', networkInterfaces: [this.network] };
    const all = this.metadata.map((metadata, i) => ({ ...common, name: String(i), metadata }));
    const items = { 'zones/a': { instances: all.slice(from, from + 5) }, 'zones/b': {} };
    return { items, nextPageToken: from + 5 < all.length ? String(from + 5) : undefined };
  }
}

/** `env` has the variables with which another process uses the server. */
export async function startComputeEngine(
  t: TestContext,
  engine = new ComputeEngine(),
): Promise<CloudUnderTest & { readonly env: NodeJS.ProcessEnv }> {
  const server = createServer((request, response) => {
    void text(request).then((body) => {
      const [status, answer] = engine.answer(request, body);
      return response.writeHead(status, { connection: 'close' }).end(JSON.stringify(answer));
    });
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.after(() => server.close());
  const host = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const env = { GCE_METADATA_HOST: host, CLOUDSDK_API_ENDPOINT_OVERRIDES_COMPUTE: `http://${host}/` };
  return {
    env,
    cloud: gceCloud('p', env),
    create: async (tags) => {
      const items = Object.entries(tags).map(([key, value]) => ({ key, value }));
      return `a/${engine.metadata.push({ fingerprint: 'f', items }) - 1}`;
    },
    tagsOf: async (id) =>
      Object.fromEntries(engine.metadata[Number(basename(id))]?.items.map(({ key, value }) => [key, value]) ?? []),
  };
}
