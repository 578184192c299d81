// httpGet for probes and hooks. A probe succeeds with the status codes 200–399. It follows up to ten redirects to the
// same host name; a redirect to another host is a success with a warning. A hook succeeds with any response but 101.
// Certificates are not verified.

import { type IncomingMessage, request as requestHttp } from 'node:http';
import { request as requestHttps } from 'node:https';
import { canonicalHeaders } from '../../core/std/canonical-headers.ts';
import { lenientParser } from '../../core/std/lenient-parser.ts';
import { failOnUpgrade } from '../node/fail-on-upgrade.ts';
import { dialError } from './dial.ts';
import type { Address, ProbeResult } from './probe-result.ts';

export interface HttpGet {
  readonly path?: string | undefined;
  readonly scheme?: 'HTTP' | 'HTTPS' | undefined;
  readonly httpHeaders?: readonly { readonly name: string; readonly value: string }[] | undefined;
}

const redirectLimit = 10;
const bodyLimitBytes = 10 * 1024;

export async function getForProbe(action: HttpGet, address: Address, timeoutMs: number): Promise<ProbeResult> {
  const signal = AbortSignal.timeout(timeoutMs);
  let url = urlOf(action, address);
  const first = url;
  try {
    for (let hops = 0; hops <= redirectLimit; hops++) {
      const { status, location } = await get(url, action, signal);
      const next = location === undefined ? undefined : new URL(location, url);
      if (status < 300 || status >= 400 || next === undefined) return resultOf(status);
      if (next.hostname !== first.hostname) {
        return { result: 'warning', message: `Probe terminated redirects, Response body: ${next.href}` };
      }
      url = next;
    }
    return { result: 'failure', message: `Get "${first.href}": stopped after ${redirectLimit} redirects` };
  } catch (error) {
    return { result: 'failure', message: `Get "${first.href}": ${getError(address, error, signal)}` };
  }
}

/** Retries without TLS if a server does not support HTTPS, as the kubelet does. */
export async function getForHook(action: HttpGet, address: Address, signal: AbortSignal): Promise<void> {
  const url = urlOf(action, address);
  try {
    await get(url, action, signal);
  } catch (error) {
    if (url.protocol !== 'https:' || !isPlainHttp(error)) throw error;
    await get(urlOf({ ...action, scheme: 'HTTP' }, address), action, signal);
  }
}

interface Response {
  readonly status: number;
  readonly location: string | undefined;
}

function get(url: URL, action: HttpGet, signal: AbortSignal): Promise<Response> {
  const { promise, resolve, reject } = Promise.withResolvers<Response>();
  const configured = Object.fromEntries(
    (action.httpHeaders ?? []).map(({ name, value }) => [name.toLowerCase(), value]),
  );
  const headers = { 'user-agent': 'kube-probe/1.37', accept: '*/*', connection: 'close', ...configured };
  const request = url.protocol === 'https:' ? requestHttps : requestHttp;
  const sent = request(
    url,
    { headers: canonicalHeaders(headers), signal, agent: false, rejectUnauthorized: false, ...lenientParser },
    (response) => readResponse(response, resolve, reject),
  );
  failOnUpgrade(sent).on('error', reject);
  sent.end();
  return promise;
}

/** Reads and discards the body up to a limit, because servers may log an error if the connection closes early. */
function readResponse(
  response: IncomingMessage,
  resolve: (response: Response) => void,
  reject: (error: Error) => void,
): void {
  let remainingBytes = bodyLimitBytes;
  const end = () => resolve({ status: response.statusCode ?? 0, location: response.headers.location });
  response.on('data', (chunk: Buffer) => {
    remainingBytes -= chunk.length;
    if (remainingBytes > 0) return;
    end();
    response.destroy();
  });
  response.on('end', end);
  response.on('error', reject);
}

function resultOf(status: number): ProbeResult {
  if (status >= 200 && status < 400) return { result: 'success', message: '' };
  return { result: 'failure', message: `HTTP probe failed with statuscode: ${status}` };
}

function urlOf(action: HttpGet, address: Address): URL {
  const host = address.host.includes(':') ? `[${address.host}]` : address.host;
  const path = action.path ?? '/';
  return new URL(
    `${(action.scheme ?? 'HTTP').toLowerCase()}://${host}:${address.port}${path.startsWith('/') ? '' : '/'}${path}`,
  );
}

function getError(address: Address, error: unknown, signal: AbortSignal): string {
  if (signal.aborted) return 'context deadline exceeded (Client.Timeout exceeded while awaiting headers)';
  return error instanceof Error ? dialError(address, error) : String(error);
}

function isPlainHttp(error: unknown): boolean {
  return (
    error instanceof Error &&
    'code' in error &&
    (error.code === 'EPROTO' || error.code === 'ERR_SSL_WRONG_VERSION_NUMBER')
  );
}
