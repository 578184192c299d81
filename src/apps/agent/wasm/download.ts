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
  /** If set, the request is a POST with these fields. A redirect to another host drops them. */
  readonly form?: Readonly<Record<string, string>> | undefined;
  /** No request is started after this time of the host's clock. */
  readonly untilMs: number;
  /** Limits the targets of redirects. A redirect that is not followed is the last response. */
  readonly mayFollow?: (url: URL) => boolean;
}

export type Response = Extract<FetchResult, { readonly kind: 'answer' }> & {
  /** True after a redirect to another host or to plain HTTP. Such requests have no credentials. */
  readonly isForeign?: boolean;
};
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
  let [url, isForeign] = [request.url, false];
  for (let redirects = 0; redirects <= maxRedirects; redirects++) {
    const response = await fetchOnce(downloads, isForeign ? { url, untilMs: request.untilMs } : { ...request, url });
    const location =
      response.kind === 'answer' && response.status >= 300 && response.status < 400 && response.headers['location'];
    if (typeof location !== 'string') return response.kind === 'answer' ? { ...response, isForeign } : response;
    const next = URL.parse(location, url);
    if (next === null) return failed(`a redirect to an invalid URL: ${location}`);
    if (request.mayFollow?.(next) === false) return response;
    // Credentials are only for the first host, and stay encrypted.
    const { host, protocol } = new URL(url);
    isForeign ||= next.host !== host || (protocol === 'https:' && next.protocol !== protocol);
    url = next.href;
  }
  return failed(`more than ${maxRedirects} redirects`);
}

/** A timer can fire a little early. */
const timerErrorMs = 5;

async function fetchOnce(downloads: Downloads, request: DownloadRequest): Promise<Downloaded> {
  const { host, isInsecure, requestTimeoutMs, maxBytes, env: proxyEnv } = downloads;
  const url = URL.parse(request.url);
  if (url === null || !['http:', 'https:'].includes(url.protocol)) return failed(`${request.url} is not an HTTP URL`);
  const beganMs = host.clock.nowMs();
  const timeoutMs = Math.min(requestTimeoutMs, request.untilMs - beganMs);
  if (timeoutMs <= 0) return failed('timed out');
  const settings = { verify: !isInsecure(url.host), timeoutMs, maxBytes, proxyEnv };
  const response = await host.net.fetch({ ...httpRequestOf(url, request), ...settings });
  if (response.kind === 'failed') return response;
  if (response.cut) return failed(`more than ${maxBytes} bytes`);
  // A time-out closes the connection, and a body without a length then looks complete.
  return host.clock.nowMs() - beganMs > timeoutMs - timerErrorMs ? failed('timed out') : response;
}

function httpRequestOf(url: URL, { headers, form }: DownloadRequest) {
  const tls = url.protocol === 'https:';
  const contentType = form && { 'content-type': 'application/x-www-form-urlencoded' };
  return {
    ...(form === undefined ? { method: 'GET' } : { method: 'POST', body: new URLSearchParams(form).toString() }),
    host: url.hostname.replace(/^\[(.*)\]$/, '$1'),
    port: url.port === '' ? (tls ? 443 : 80) : Number(url.port),
    path: `${url.pathname}${url.search}`,
    // Web application firewalls reject requests without a user agent.
    headers: { host: url.host, 'user-agent': 'fairway-agent', ...loginOf(url), ...contentType, ...headers },
    tls,
  };
}

/** The name and the password in a URL. */
function loginOf(url: URL): Readonly<Record<string, string>> {
  const login = basicLogin(url);
  return login === undefined ? {} : { authorization: login };
}

export function failed(problem: string): Failed {
  return { kind: 'failed', problem: withoutCredentials(problem) };
}
