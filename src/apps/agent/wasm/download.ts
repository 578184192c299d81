// Downloads one file by HTTP: follows redirects, verifies certificates unless the host is configured as insecure, and
// repeats requests whose failure may be temporary. Bytes and time are limited.
import { basicLogin } from '../../../core/std/basic-login.ts';
import { withoutCredentials } from '../../../core/std/without-credentials.ts';
import type { FetchResult, Host } from '../../../ports/host.ts';
import type { DownloadOptions } from './options.ts';

export interface Downloads extends DownloadOptions {
  readonly host: Pick<Host, 'net' | 'clock' | 'files'>;
}

export interface DownloadRequest {
  readonly url: string;
  readonly headers?: Readonly<Record<string, string>>;
  /** No request is started after this time of the host's clock. */
  readonly untilMs: number;
  /** Limits the targets of redirects. A redirect that is not followed is the last response. */
  readonly mayFollow?: (url: URL) => boolean;
}

export type Response = Extract<FetchResult, { readonly kind: 'answer' }>;
export type Downloaded = Response | Failed;

export interface Failed {
  readonly kind: 'failed';
  readonly problem: string;
}

const maxRedirects = 10;
const firstRetryMs = 500;

/** Returns the last response, whatever its status. */
export async function download(downloads: Downloads, request: DownloadRequest): Promise<Downloaded> {
  const { clock } = downloads.host;
  let retryMs = firstRetryMs;
  for (let attempt = 1; ; attempt++) {
    const response = await fetchFollowing(downloads, request);
    const isLast = attempt >= downloads.maxAttempts || clock.nowMs() + retryMs >= request.untilMs;
    if (!isTemporary(response) || isLast) return response;
    await new Promise<void>((resolve) => void clock.after(retryMs, resolve));
    retryMs *= 2;
  }
}

/** 408, 429, 499, and server errors except 501, 505 and 511. Istio's agent retries the first three only for registries. */
function isTemporary(response: Downloaded): boolean {
  if (response.kind === 'failed' || [408, 429, 499].includes(response.status)) return true;
  return response.status >= 500 && ![501, 505, 511].includes(response.status);
}

async function fetchFollowing(downloads: Downloads, request: DownloadRequest): Promise<Downloaded> {
  let { url, headers = {} } = request;
  for (let redirects = 0; redirects <= maxRedirects; redirects++) {
    const response = await fetchOnce(downloads, { ...request, url, headers });
    const location =
      response.kind === 'answer' && response.status >= 300 && response.status < 400 && response.headers['location'];
    if (typeof location !== 'string') return response;
    const next = URL.parse(location, url);
    if (next === null) return failed(`a redirect to an invalid URL: ${location}`);
    if (request.mayFollow?.(next) === false) return response;
    // Credentials are only for the first host, and stay encrypted.
    const { host, protocol } = new URL(url);
    if (next.host !== host || (protocol === 'https:' && next.protocol !== protocol)) headers = {};
    url = next.href;
  }
  return failed(`more than ${maxRedirects} redirects`);
}

async function fetchOnce(downloads: Downloads, { url, headers = {}, untilMs }: DownloadRequest): Promise<Downloaded> {
  const { host, isInsecure, requestTimeoutMs, maxBytes } = downloads;
  const parsed = URL.parse(url);
  if (parsed === null || !['http:', 'https:'].includes(parsed.protocol)) return failed(`${url} is not an HTTP URL`);
  const tls = parsed.protocol === 'https:';
  const remainingMs = untilMs - host.clock.nowMs();
  if (remainingMs <= 0) return failed('timed out');
  const response = await host.net.fetch({
    method: 'GET',
    host: parsed.hostname.replace(/^\[(.*)\]$/, '$1'),
    port: parsed.port === '' ? (tls ? 443 : 80) : Number(parsed.port),
    path: `${parsed.pathname}${parsed.search}`,
    // Web application firewalls reject requests without a user agent.
    headers: { host: parsed.host, 'user-agent': 'fairway-agent', ...loginOf(parsed), ...headers },
    tls,
    verify: !isInsecure(parsed.host),
    timeoutMs: Math.min(requestTimeoutMs, remainingMs),
    maxBytes,
    proxyEnv: downloads.env,
  });
  if (response.kind === 'answer' && response.cut) return failed(`more than ${maxBytes} bytes`);
  return response;
}

/** The name and the password in a URL. */
function loginOf(url: URL): Readonly<Record<string, string>> {
  const login = basicLogin(url);
  return login === undefined ? {} : { authorization: login };
}

export function failed(problem: string): Failed {
  return { kind: 'failed', problem: withoutCredentials(problem) };
}
