// Where the machine's tag comes from: a file, or the metadata server of EC2 or Google Cloud.
import type { FetchResult, Host, HttpRequest } from '../../../ports/host.ts';
import { isIpv6Only, metadataIpv4, metadataIpv6 } from '../addresses.ts';
import type { Context } from '../part.ts';

/** Reads the tag. Undefined if it is missing or cannot be read. */
export type ReadTag = () => Promise<string | undefined>;

export const tagSources = ['file', 'ec2', 'gce'] as const;

export interface TagOptions {
  readonly source: (typeof tagSources)[number];
  readonly file: string;
  /** The key of the tag or of the metadata attribute. */
  readonly key: string;
}

/** The reader logs when the tag goes missing, because the machine then ignores every change. */
export function tagReader(options: TagOptions, { host, log }: Context): ReadTag {
  const read = sourceReader(options, host);
  const { source, file, key } = options;
  let wasMissing = false;
  return async () => {
    const tag = await read();
    if (tag === undefined && !wasMissing)
      log('warn', 'the tag is missing or cannot be read', source === 'file' ? { file } : { source, key });
    wasMissing = tag === undefined;
    return tag;
  };
}

function sourceReader({ source, file, key }: TagOptions, host: Host): ReadTag {
  if (source === 'file') return () => Promise.resolve(host.files.read(file));
  const ask: Ask = (request) => askServer(host, metadataIpv6[source], request);
  return source === 'ec2' ? () => readEc2(key, ask) : gceReader(key, ask);
}

const timeoutMs = 5000;

/**
 * IMDSv2: a token, then the tag. The instance's metadata options must include tags (`InstanceMetadataTags`), whose keys then
 * contain no `/` and no blank. Source: "View tags for your EC2 instances using instance metadata".
 */
async function readEc2(key: string, ask: Ask): Promise<string | undefined> {
  const lifetime = { 'X-aws-ec2-metadata-token-ttl-seconds': '60' };
  const token = await ask({ method: 'PUT', path: '/latest/api/token', headers: lifetime, timeoutMs });
  if (token === undefined) return undefined;
  const path = `/latest/meta-data/tags/instance/${encodeURIComponent(key)}`;
  const answer = await ask({
    method: 'GET',
    path,
    headers: { 'X-aws-ec2-metadata-token': token.text },
    timeoutMs,
  });
  return answer?.text;
}

/** Short enough to notice a pin. */
const waitSeconds = 10;

/** From the second request on, the server answers when the value changes. Source: "View and query VM metadata". */
function gceReader(key: string, ask: Ask): ReadTag {
  const attribute = `/computeMetadata/v1/instance/attributes/${encodeURIComponent(key)}`;
  const headers = { 'Metadata-Flavor': 'Google' };
  let query = '';
  return async () => {
    const waitMs = query === '' ? 0 : waitSeconds * 1000;
    const path = `${attribute}${query}`;
    const answer = await ask({ method: 'GET', path, headers, timeoutMs: timeoutMs + waitMs });
    const etag = encodeURIComponent(String(answer?.headers['etag'] ?? ''));
    query = etag === '' ? '' : `?wait_for_change=true&last_etag=${etag}&timeout_sec=${waitSeconds}`;
    return answer?.text;
  };
}

type Answer = Pick<Extract<FetchResult, { kind: 'answer' }>, 'headers'> & { readonly text: string };

type Request = Pick<HttpRequest, 'method' | 'path' | 'headers' | 'timeoutMs'>;

type Ask = (request: Request) => Promise<Answer | undefined>;

/** Always tries IPv4 first. A machine with only IPv6 can still have a link-local IPv4 address, and EC2's IPv6 endpoint is optional. */
async function askServer({ net }: Host, ipv6: string, request: Request): Promise<Answer | undefined> {
  const fetchFrom = (host: string) => net.fetch({ ...request, host, port: 80, maxBytes: 1024 });
  let response = await fetchFrom(metadataIpv4);
  if (response.kind === 'failed' && isIpv6Only(net.addresses())) response = await fetchFrom(ipv6);
  if (response.kind === 'failed' || response.status !== 200) return undefined;
  return { headers: response.headers, text: new TextDecoder().decode(response.body) };
}
