// An HTTP/1.1 client for one API server: single requests and streams of JSON lines. It reuses connections, adds current
// credentials to each request and limits the size of responses. Every failed request is a TransientError.

import {
  type IncomingMessage,
  type OutgoingHttpHeaders,
  Agent as PlainAgent,
  request as plainRequest,
  type RequestOptions,
} from 'node:http';
import { Agent, request as secureRequest } from 'node:https';
import { pipeline, type Readable } from 'node:stream';
import { createGunzip } from 'node:zlib';
import { TransientError } from '../../core/std/errors.ts';
import { withoutUndefined } from '../../core/std/json.ts';
import { nestsBeyond } from '../../core/std/nesting.ts';
import type { ClusterRequest, ClusterResponse } from '../../ports/cluster.ts';
import { failure } from '../node/failure.ts';
import { slowLinks } from '../node/slow-links.ts';
import { emptyManagedFields } from './empty-managed-fields.ts';
import { hintFor } from './failure-hint.ts';
import { ReadBudget } from './read-budget.ts';
import { readLines } from './read-lines.ts';
import { readText } from './read-text.ts';
import { responseTo } from './response-to.ts';
import { type Meter, watchBudget } from './watch-budget.ts';

/** `options` has the credentials. It is called for each request, because tokens expire. */
export interface Server {
  readonly url: URL;
  readonly options: () => Promise<RequestOptions>;
}

export interface Transport {
  readonly send: (request: TransportRequest) => Promise<ClusterResponse>;
  readonly stream: (request: TransportRequest, listener: StreamListener) => { readonly abort: () => void };
  readonly close: () => void;
}

export interface TransportRequest extends ClusterRequest {
  readonly timeoutMs?: number;
}

export interface StreamListener {
  /** Called for each line with its parsed value. */
  readonly value: (value: unknown) => void;
  /** Called after a pause of this length (`watch-budget.ts`) if further lines have waited for it. */
  readonly paused?: (ms: number) => void;
  /** Called once at the end, but not after an abort. */
  readonly end: (ended: StreamEnd) => void;
}

export type StreamEnd =
  | { readonly kind: 'closed' }
  | { readonly kind: 'failed'; readonly status?: number; readonly retryAfterMs?: number; readonly message: string };

const maxBodyBytes = 256 * 2 ** 20;
const defaultTimeoutMs = 30_000;
/** TCP keep-alive detects a dead server while no data is sent. */
const agentOptions = { ...slowLinks, keepAlive: true, keepAliveMsecs: 15_000 };

export function transport(server: Server): Transport {
  const plain = server.url.protocol === 'http:';
  const agent = plain ? new PlainAgent(agentOptions) : new Agent(agentOptions);
  const [budget, newMeter] = [new ReadBudget(), watchBudget()];
  let isOpen = true;
  const open: Open = (request, options, signal) => {
    const body = request.body === undefined ? undefined : JSON.stringify(request.body);
    const send = plain ? plainRequest : secureRequest;
    const all = { agent, ...options, method: request.method, headers: headersOf(request, options, body) };
    const start = () => send(new URL(join(server.url, request.path)), all).end(body);
    return responseTo(start, signal, () => isOpen);
  };
  return {
    send: (request) => sendOnce(open, request, server, budget),
    stream: (request, listener) => {
      const abort = new AbortController();
      const start = async () => open(request, await server.options(), abort.signal);
      void readStream(start, listener, abort.signal, newMeter());
      return { abort: () => abort.abort() };
    },
    close: () => {
      isOpen = false;
      agent.destroy();
    },
  };
}

type Open = (request: TransportRequest, options: RequestOptions, signal: AbortSignal) => Promise<IncomingMessage>;

async function sendOnce(open: Open, request: TransportRequest, server: Server, budget: ReadBudget) {
  const timeoutMs = request.timeoutMs ?? defaultTimeoutMs;
  let signal: AbortSignal | undefined;
  try {
    const options = await server.options();
    // A login in a browser takes longer than a request may.
    signal = AbortSignal.timeout(timeoutMs);
    const response = await open(request, acceptingGzip(options), signal);
    const chunks = budget.limit(decompressed(response), namespaceOf(request.path), signal);
    const text = await readText(chunks, request.maxBytes ?? maxBodyBytes);
    const dateMs = (request.readsDate === true && Date.parse(response.headers.date ?? '')) || undefined;
    return {
      status: response.statusCode ?? 0,
      body: parse(request.skipsManagedFields === true ? emptyManagedFields(text) : text, request.maxValues),
      ...withoutUndefined({ retryAfterMs: retryAfter(response), dateMs }),
    };
  } catch (cause) {
    const reason = signal?.aborted === true ? `no answer within ${timeoutMs / 1000} s` : failure(cause).problem.trim();
    throw new TransientError(`${request.method} ${server.url.origin}${request.path}: ${reason}`, {
      cause,
      hint: hintFor(cause),
    });
  }
}

/** Empty for requests that concern the whole cluster. */
const namespaceOf = (path: string): string => /\/namespaces\/([^/?]+)\//.exec(path)?.[1] ?? '';

/** API servers compress responses above 128 KiB. A list then has a tenth of its size or less, which matters for a remote cluster. */
function acceptingGzip(options: RequestOptions): RequestOptions {
  return { ...options, headers: { ...(options.headers as OutgoingHttpHeaders), 'accept-encoding': 'gzip' } };
}

/** The reader of the returned stream gets the errors of both. */
function decompressed(response: IncomingMessage): Readable {
  return response.headers['content-encoding'] === 'gzip' ? pipeline(response, createGunzip(), () => {}) : response;
}

async function readStream(
  open: () => Promise<IncomingMessage>,
  listener: StreamListener,
  signal: AbortSignal,
  meter: Meter,
): Promise<void> {
  const end = (ended: StreamEnd): void => {
    if (!signal.aborted) listener.end(ended);
  };
  try {
    const response = await open();
    if (response.statusCode !== 200) {
      const message = (await readText(response, maxBodyBytes)).slice(0, 200);
      const retry = withoutUndefined({ retryAfterMs: retryAfter(response) });
      return end({ kind: 'failed', status: response.statusCode ?? 0, message, ...retry });
    }
    const take = (line: string): number => (signal.aborted ? 0 : meter(() => listener.value(JSON.parse(line))));
    await readLines(response, { take, delayed: listener.paused });
    end({ kind: 'closed' });
  } catch (cause) {
    end({ kind: 'failed', message: failure(cause).problem });
  }
}

function headersOf(
  { accept, contentType }: TransportRequest,
  options: RequestOptions,
  body: string | undefined,
): Record<string, string> {
  const length =
    body === undefined
      ? {}
      : { 'content-type': contentType ?? 'application/json', 'content-length': String(Buffer.byteLength(body)) };
  return {
    ...(options.headers as Record<string, string> | undefined),
    accept: accept ?? 'application/json',
    'user-agent': 'fairway',
    ...length,
  };
}

/** The URL of an API server behind a proxy can have a path. */
function join({ origin, pathname }: URL, path: string): string {
  return origin + (pathname === '/' ? '' : pathname.replace(/\/$/, '')) + path;
}

function retryAfter({ headers }: IncomingMessage): number | undefined {
  const seconds = Number(headers['retry-after']);
  return Number.isInteger(seconds) && seconds > 0 ? Math.min(seconds, 120) * 1000 : undefined;
}

/** @throws RangeError if the text has too many values */
function parse(text: string, maxValues = Number.POSITIVE_INFINITY): unknown {
  if (text.length > maxValues && nestsBeyond(text, Number.POSITIVE_INFINITY, maxValues))
    throw new RangeError(`the response has more than ${maxValues} values`);
  try {
    return JSON.parse(text) as unknown;
  } catch {
    return text;
  }
}
