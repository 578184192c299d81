// Asks a cloud's metadata server about the machine, if the firmware or a setting says that the machine is in a cloud.
// Each request has a short time-out, because a server that does not answer must not delay the start; missing answers
// are left out.
import {
  awsPlatform,
  azurePlatform,
  azureVersion,
  detectCloud,
  gcpFromEnvironment,
  gcpPaths,
  gcpPlatform,
  gcpZoneIn,
  noPlatform,
  type Platform,
} from '../../../core/sidecar/bootstrap/index.ts';
import { hostPort } from '../../../core/std/host-port.ts';
import type { Host } from '../../../ports/host.ts';
import { isIpv6Only, metadataIpv4, metadataIpv6 } from '../addresses.ts';

type Env = Readonly<Record<string, string | undefined>>;

interface PlatformSources {
  readonly host: Host;
  readonly env: Env;
  /** CLOUD_PLATFORM. */
  readonly cloud: string;
  readonly addresses: readonly string[];
}

/** Usually an answer takes milliseconds. Busy machines, GKE's server (a pod) and Azure's server need more. */
const timeoutMs = 500;
/**
 * By default the response with AWS' token has a hop limit of 1 and does not reach a container, which must not wait for
 * it long.
 */
const tokenTimeoutMs = 200;

/** Sends no request if the machine is not in a cloud. */
export async function discoverPlatform(sources: PlatformSources): Promise<Platform> {
  const { host, env } = sources;
  const cloud = detectCloud({
    configured: sources.cloud,
    hasGcpSettings: (env['GCP_METADATA'] ?? env['GCE_METADATA_HOST'] ?? '') !== '',
    vendor: host.files.read('/sys/class/dmi/id/sys_vendor'),
    hypervisor: host.files.read('/sys/hypervisor/uuid'),
  });
  switch (cloud) {
    case 'aws':
      return askAws(sources);
    case 'azure':
      return askAzure(sources);
    case 'gcp':
      return askGcp(sources);
    case undefined:
      return noPlatform;
  }
}

interface MetadataRequest {
  readonly method?: 'GET' | 'PUT';
  readonly address: string;
  readonly port?: number;
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly timeoutMs: number;
  /** Azure's server lists its versions in an error response. */
  readonly acceptsErrors?: boolean;
}

/** Undefined: no response, or an error. */
async function request({ net }: Host, options: MetadataRequest): Promise<string | undefined> {
  const { method = 'GET', address, port = 80, acceptsErrors = false, ...rest } = options;
  const response = await net.fetch({ ...rest, method, host: address, port, maxBytes: 1 << 20 });
  if (response.kind === 'failed' || (response.status !== 200 && !acceptsErrors)) return undefined;
  return new TextDecoder().decode(response.body).trim();
}

/**
 * Uses a session token if there is one. Its response may not reach a container; then the requests are sent without a
 * token.
 */
async function askAws({ host, addresses }: PlatformSources): Promise<Platform> {
  const server = { address: isIpv6Only(addresses) ? metadataIpv6.ec2 : metadataIpv4, timeoutMs };
  const token = await request(host, {
    ...server,
    method: 'PUT',
    path: '/latest/api/token',
    headers: { 'X-aws-ec2-metadata-token-ttl-seconds': '60' },
    timeoutMs: tokenTimeoutMs,
  });
  const headers: Record<string, string> = token === undefined ? {} : { 'X-aws-ec2-metadata-token': token };
  const get = (path: string): Promise<string | undefined> =>
    request(host, { ...server, path: `/latest/meta-data/${path}`, headers });
  const paths = ['placement/region', 'placement/availability-zone', 'instance-id'];
  const [region, zone, instance] = await Promise.all(paths.map(get));
  return awsPlatform({ region, zone, instance });
}

async function askAzure({ host }: PlatformSources): Promise<Platform> {
  const server = { address: metadataIpv4, timeoutMs, headers: { Metadata: 'True' } };
  const versions = await request(host, { ...server, path: '/metadata/instance?', acceptsErrors: true });
  const query = `api-version=${azureVersion(versions)}`;
  return azurePlatform(await request(host, { ...server, path: `/metadata/instance?${query}` }));
}

async function askGcp({ host, env }: PlatformSources): Promise<Platform> {
  const zone = gcpZoneIn(host.files.read('/etc/resolv.conf') ?? '');
  const configured = gcpFromEnvironment(env, zone);
  if (configured !== undefined) return configured;
  const { address, port } = gcpServer(env['GCE_METADATA_HOST']);
  const headers = { 'Metadata-Flavor': 'Google' };
  const answers = await Promise.all(
    Object.entries(gcpPaths).map(async ([name, path]) => {
      const options = { address, port, path: `/computeMetadata/v1/${path}`, headers, timeoutMs };
      return [name, await request(host, options)] as const;
    }),
  );
  return gcpPlatform(Object.fromEntries(answers), zone);
}

/** Parses `HOST` or `HOST:PORT`, as Google's libraries do. */
function gcpServer(address = ''): { readonly address: string; readonly port: number } {
  return hostPort(address) ?? { address: address === '' ? metadataIpv4 : address, port: 80 };
}
