// The instances of one project of Google Compute Engine. Their tags are metadata attributes. Source: the REST reference of Compute Engine v1.
import { setTimeout as sleep } from 'node:timers/promises';
import { TransientError } from '../../core/std/errors.ts';
import { isBusyOrFailing } from '../../core/std/is-busy-or-failing.ts';
import { type CloudMachine, type Tags, tagKeys } from '../../core/vm/updates/index.ts';
import type { Cloud } from '../../ports/cloud.ts';
import { readUpTo } from '../node/read-up-to.ts';

interface Instance {
  readonly name: string;
  /** A URL. */
  readonly zone: string;
  readonly networkInterfaces?: readonly NetworkInterface[];
  readonly metadata: {
    readonly fingerprint: string;
    readonly items?: readonly { readonly key: string; readonly value?: string }[];
  };
}

interface NetworkInterface {
  readonly networkIP?: string;
  readonly ipv6Address?: string;
  readonly ipv6AccessConfigs?: readonly { readonly externalIpv6?: string }[];
}

interface Page {
  readonly items?: Readonly<Record<string, { readonly instances?: readonly Instance[] }>>;
  readonly nextPageToken?: string;
  readonly unreachables?: readonly string[];
}

interface Operation {
  readonly name: string;
  readonly status: string;
  readonly error?: object;
}

type Call = <T>(path: string, signal: AbortSignal, body?: object) => Promise<T>;

/** `env` has the variables of Google's own tools. Without a token there, the metadata server gives that of the pod's account. */
export function gceCloud(project: string, env: Readonly<Record<string, string | undefined>>): Cloud {
  const api = env['CLOUDSDK_API_ENDPOINT_OVERRIDES_COMPUTE'] ?? 'https://compute.googleapis.com/compute/v1/';
  const account = `http://${env['GCE_METADATA_HOST'] ?? 'metadata.google.internal'}/computeMetadata/v1/instance/service-accounts/default`;
  const call: Call = async (path, signal, body) => {
    const token =
      env['CLOUDSDK_AUTH_ACCESS_TOKEN'] ??
      (await send<Tags>(`${account}/token`, { signal, headers: { 'Metadata-Flavor': 'Google' } }))['access_token'];
    const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' };
    const post = body === undefined ? {} : { method: 'POST', body: JSON.stringify(body) };
    return await send(`${api}projects/${project}/${path}`, { signal, headers, ...post });
  };
  return { list: () => listMachines(call), setTags: (id, tags, signal) => setMetadata(call, id, tags, signal) };
}

async function listMachines(call: Call): Promise<readonly CloudMachine[]> {
  const fields = 'nextPageToken,unreachables,items/*/instances(name,zone,metadata,networkInterfaces)';
  const query = new URLSearchParams({ filter: 'status = RUNNING', fields, maxResults: '100' });
  const machines: CloudMachine[] = [];
  for (;;) {
    const { items = {}, nextPageToken, unreachables = [] } = await readPage(call, query);
    if (unreachables.length > 0) throw new TransientError(`no answer from ${unreachables.join(', ')}`);
    machines.push(...Object.values(items).flatMap(({ instances = [] }) => instances.map(machineOf)));
    if (nextPageToken === undefined) return machines.filter(({ tags }) => tagKeys.group in tags);
    query.set('pageToken', nextPageToken);
  }
}

/** A page has all metadata of its instances, up to 3 MB of JSON for each. If it is too long, this lowers `maxResults` in the query. */
async function readPage(call: Call, query: URLSearchParams): Promise<Page> {
  try {
    return await call<Page>(`aggregated/instances?${query}`, AbortSignal.timeout(120_000));
  } catch (error) {
    const fewer = Math.floor(Number(query.get('maxResults')) / 4);
    if (!(error instanceof RangeError) || fewer === 0) throw error;
    query.set('maxResults', String(fewer));
    return await readPage(call, query);
  }
}

/** Other attributes can be large, such as startup scripts. */
function machineOf({ name, zone: url, networkInterfaces, metadata: { items = [] } }: Instance): CloudMachine {
  const zone = url.slice(url.lastIndexOf('/') + 1);
  const own = items.filter(({ key }) => Object.values<string>(tagKeys).includes(key));
  const tags = Object.fromEntries(own.map(({ key, value = '' }) => [key, value]));
  return { id: `${zone}/${name}`, zone, address: addressOf(networkInterfaces?.[0]), tags };
}

/** Compute Engine writes all zeros of an IPv6 address, and WorkloadEntries have the short form. */
function addressOf({ networkIP, ipv6Address, ipv6AccessConfigs }: NetworkInterface = {}): string {
  const ipv6 = ipv6Address ?? ipv6AccessConfigs?.[0]?.externalIpv6;
  return networkIP ?? URL.parse(`http://[${ipv6}]`)?.hostname.slice(1, -1) ?? '';
}

/** setMetadata replaces all attributes, also SSH keys. With the fingerprint it fails if they have changed since they were read. */
async function setMetadata(call: Call, id: string, tags: Tags, signal: AbortSignal): Promise<void> {
  const [zone, name] = id.split('/');
  const path = `zones/${zone}/instances/${name}`;
  const { fingerprint, items = [] } = (await call<Instance>(path, signal).catch(unchanged)).metadata;
  const changed = [
    ...items.filter(({ key }) => !Object.hasOwn(tags, key)),
    ...Object.entries(tags).map(([key, value]) => ({ key, value })),
  ];
  let operation = await call<Operation>(`${path}/setMetadata`, signal, { fingerprint, items: changed }).catch(
    (error: unknown) =>
      error instanceof TransientError && error.httpStatus !== undefined ? Promise.reject(error) : unconfirmed(error),
  );
  // `wait` returns at once if the server is overloaded.
  for (let pauseMs = 0; operation.status !== 'DONE'; pauseMs = Math.min(pauseMs + 1000, 5000)) {
    await sleep(pauseMs, undefined, { signal }).catch(unconfirmed);
    operation = await call<Operation>(`zones/${zone}/operations/${operation.name}/wait`, signal, {}).catch(unconfirmed);
  }
  if (operation.error !== undefined) throw new TransientError(JSON.stringify(operation.error));
}

/** Nothing has been written, so a time-out must not look like an unconfirmed change. */
function unchanged(cause: unknown): never {
  throw new TransientError(`cannot read the instance: ${cause instanceof Error ? cause.message : String(cause)}`, {
    cause,
  });
}

function unconfirmed(error: unknown): never {
  throw new DOMException(`the result of the operation is not known: ${String(error)}`, 'TimeoutError');
}

/** Compute Engine reports an exceeded rate limit with the status 403 or 429. */
async function send<T>(url: string, request: RequestInit & { readonly signal: AbortSignal }): Promise<T> {
  for (let pauseMs = 250; ; pauseMs *= 2) {
    const response = await fetch(url, request).catch(rethrowWithHost(url));
    const text = await textOf(response);
    if (response.ok) return JSON.parse(text) as T;
    const mayRetry = isBusyOrFailing(response.status) || text.includes('rateLimitExceeded');
    if (!mayRetry || pauseMs > 8000)
      throw new TransientError(`HTTP ${response.status}: ${text.slice(0, 300)}`, { httpStatus: response.status });
    await sleep(pauseMs, undefined, { signal: request.signal });
  }
}

const maxAnswerBytes = 16 * 2 ** 20;

/** @throws RangeError if the answer is too long */
async function textOf({ body }: Response): Promise<string> {
  const chunks = body === null ? [] : await readUpTo(body, maxAnswerBytes);
  if (chunks === undefined) throw new RangeError(`the answer is longer than ${maxAnswerBytes} bytes`);
  return Buffer.concat(chunks).toString('utf8');
}

/** A failed connection is a TypeError that says only "fetch failed". Other errors, such as a time-out, keep their class. */
function rethrowWithHost(url: string): (error: unknown) => never {
  return (error) => {
    if (!(error instanceof TypeError && error.cause instanceof Error)) throw error;
    throw new TransientError(`${new URL(url).host}: ${error.cause.message || error.message}`, { cause: error });
  };
}
