// Follows the application's redirects, for probes and for scrapes.
import type { FetchResult, HttpRequest, StreamResult } from '../../ports/host.ts';

type Result = FetchResult | StreamResult;
type Failed = Extract<Result, { kind: 'failed' }>;

const maxRedirects = 10;
/** As in Go's HTTP client. */
const followedStatuses: ReadonlySet<number> = new Set([301, 302, 303, 307, 308]);

/** Follows redirects to the same host, as the kubelet does. A redirect to another host is the result. */
export async function followRedirects<T extends Result>(
  send: (request: HttpRequest) => Promise<T>,
  first: HttpRequest,
): Promise<T | Failed> {
  let request = first;
  for (let redirects = 0; redirects <= maxRedirects; redirects++) {
    const response = await send(request);
    const next = redirected(request, response);
    if (next === undefined) return response;
    discard(response);
    request = next;
  }
  return { kind: 'failed', problem: `more than ${maxRedirects} redirects` };
}

/** A body that is not read keeps its connection and its timer, and so delays the agent's exit. */
export function discard(response: Result): void {
  if (response.kind === 'answer') void closeBody(response.body);
}

/** Resolves when the connection of the body is closed. Never rejects. */
export async function closeBody(body: AsyncIterable<unknown> | Iterable<unknown>): Promise<void> {
  try {
    for await (const _ of body) return;
  } catch {
    // The connection has failed, so it is closed too.
  }
}

function redirected(request: HttpRequest, response: Result): HttpRequest | undefined {
  if (response.kind === 'failed' || !followedStatuses.has(response.status)) return undefined;
  const header = response.headers['location'];
  if (typeof header !== 'string') return undefined;
  const location = Buffer.from(header, 'latin1').toString(); // Node returns each byte as one character
  const name = request.host.includes(':') ? `[${request.host}]` : request.host;
  const base = `${request.tls === true ? 'https' : 'http'}://${name}:${request.port}${request.path}`;
  const to = URL.parse(location, base);
  if (to === null || to.hostname !== new URL(base).hostname) return undefined;
  const tls = to.protocol === 'https:';
  const port = to.port === '' ? (tls ? 443 : 80) : Number(to.port);
  return { ...request, tls, port, path: `${to.pathname}${to.search}` };
}
