// Forwards the kubelet's probes and hooks to the application, from an address whose connections are not intercepted.
// Behaves towards the application as the kubelet does. Source: Istio's pilot/cmd/pilot-agent/status/server.go.
import type { AppProbe } from '../../../core/sidecar/proxy/index.ts';
import type {
  FetchResult,
  Host,
  HttpRequest,
  RequestHandler,
  ServerRequest,
  ServerResponse,
} from '../../../ports/host.ts';
import { probeSource } from '../addresses.ts';
import { limitClients } from './limit-clients.ts';
import type { ProbeOptions } from './options.ts';

type HttpProbe = Extract<AppProbe, { kind: 'http' }>;

const maxBodyBytes = 10 * 1024;
const maxRedirects = 10;
/** As in Go's HTTP client. */
const followedStatuses: ReadonlySet<number> = new Set([301, 302, 303, 307, 308]);

/**
 * For each probe, the kubelet sends one request at a time. The agent may still work on earlier ones, for which the kubelet no longer waits.
 */
const mostPerProbe = 4;

/** Answers `/app-health/…` and `/app-lifecycle/…`. */
export function appProbeHandler(options: ProbeOptions, host: Host): RequestHandler {
  return limitClients(probeHandler(options, host), mostPerProbe * Math.max(1, options.probes.size));
}

function probeHandler(options: ProbeOptions, host: Host): RequestHandler {
  return async (request) => {
    const probe = options.probes.get(request.path);
    if (probe === undefined)
      return { status: 400, body: `the application has no probe with this path: ${request.path}\n` };
    switch (probe.kind) {
      case 'http':
        return probeHttp(options, host, probe, request);
      case 'tcp':
        return resultOf(await host.net.dial(targetOf(options, probe.port, probe.timeoutMs)));
      case 'grpc': {
        const { port, service, timeoutMs } = probe;
        return resultOf(await host.net.grpcHealth(targetOf(options, port, timeoutMs), service));
      }
    }
  };
}

function targetOf(
  { appHost }: ProbeOptions,
  port: number,
  timeoutMs: number | undefined,
): Parameters<Host['net']['dial']>[0] {
  return { host: appHost, port, timeoutMs, localAddress: probeSource(appHost) };
}

function resultOf({ kind }: { readonly kind: string }): ServerResponse {
  return kind === 'open' ? { status: 200, body: '' } : { status: 500, body: `${kind}\n` };
}

async function probeHttp(
  options: ProbeOptions,
  host: Host,
  probe: HttpProbe,
  request: ServerRequest,
): Promise<ServerResponse> {
  const response = await fetchFollowing(host, maxRedirects, {
    ...targetOf(options, probe.port, probe.timeoutMs),
    method: 'GET',
    path: probe.path,
    headers: headersFor(probe, options.statusPort, request),
    tls: probe.tls,
    maxBytes: maxBodyBytes,
    http2: options.http2,
  });
  if (response.kind === 'failed') return { status: 500, body: `${response.problem}\n` };
  if (response.status >= 300 && response.status < 400) return { status: 200, body: '' };
  const type = response.headers['content-type'];
  return {
    status: response.status,
    body: response.body,
    headers: typeof type === 'string' ? { 'content-type': type } : {},
  };
}

/** Follows redirects to the same host, as the kubelet does. A redirect to another host is the result. */
async function fetchFollowing(host: Host, redirectsLeft: number, request: HttpRequest): Promise<FetchResult> {
  const response = await host.net.fetch(request);
  if (response.kind === 'failed' || !followedStatuses.has(response.status)) return response;
  const header = response.headers['location'];
  if (typeof header !== 'string') return response;
  const location = Buffer.from(header, 'latin1').toString(); // Node returns each byte as one character
  const name = request.host.includes(':') ? `[${request.host}]` : request.host;
  const base = `${request.tls === true ? 'https' : 'http'}://${name}:${request.port}${request.path}`;
  if (!URL.canParse(location, base)) return response;
  const to = new URL(location, base);
  if (to.hostname !== new URL(base).hostname) return response;
  if (redirectsLeft === 0) return { kind: 'failed', problem: `more than ${maxRedirects} redirects` };
  const tls = to.protocol === 'https:';
  const port = to.port === '' ? (tls ? 443 : 80) : Number(to.port);
  return fetchFollowing(host, redirectsLeft - 1, { ...request, tls, port, path: `${to.pathname}${to.search}` });
}

/** The kubelet's headers, with the application's port in `host` instead of the status port. */
function headersFor(
  probe: HttpProbe,
  statusPort: number,
  { headers }: ServerRequest,
): NonNullable<HttpRequest['headers']> {
  const forwarded = Object.entries(headers).filter(([name, value]) => value !== undefined && !hopByHop.has(name));
  const result = Object.fromEntries(forwarded) as Record<string, string | readonly string[]>;
  const { host } = result;
  return typeof host === 'string'
    ? { ...result, host: host.replace(new RegExp(`:${statusPort}$`), `:${probe.port}`) }
    : result;
}

const hopByHop: ReadonlySet<string> = new Set([
  'connection',
  'keep-alive',
  'proxy-connection',
  'http2-settings',
  'transfer-encoding',
  'te',
  'trailer',
  'upgrade',
  'content-length',
]);
