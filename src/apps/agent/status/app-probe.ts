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
import { followRedirects } from '../redirects.ts';
import { limitClients } from './limit-clients.ts';
import type { ProbeOptions } from './options.ts';

type HttpProbe = Extract<AppProbe, { kind: 'http' }>;

const maxBodyBytes = 10 * 1024;
/** As in Go's server. Applications copy this header into redirects, so with `/` a client could read any path without mutual TLS. */
const validHost = /^[\w!$%&'()*+,.:;=[\]~-]*$/;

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
    if (!validHost.test(String(request.headers['host']))) return { status: 400, body: 'malformed Host header\n' };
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
  const first: HttpRequest = {
    ...targetOf(options, probe.port, probe.timeoutMs),
    method: 'GET',
    path: probe.path,
    headers: headersFor(probe, options.statusPort, request),
    tls: probe.tls,
    maxBytes: maxBodyBytes,
    http2: options.http2,
  };
  // Headers such as Host and X-Forwarded-Prefix let any client choose the target of a redirect.
  // The client could then read that page without mutual TLS.
  const send = (each: HttpRequest) => (each === first ? host.net.fetch(each) : host.net.fetch(each).then(withoutBody));
  return responseOf(await followRedirects(send, first));
}

function withoutBody(response: FetchResult): FetchResult {
  return response.kind === 'failed' ? response : { ...response, body: new Uint8Array() };
}

function responseOf(response: FetchResult): ServerResponse {
  if (response.kind === 'failed') return { status: 500, body: `${response.problem}\n` };
  if (response.status >= 300 && response.status < 400) return { status: 200, body: '' };
  const type = response.headers['content-type'];
  return {
    status: response.status,
    body: response.body,
    headers: typeof type === 'string' ? { 'content-type': type } : {},
  };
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
