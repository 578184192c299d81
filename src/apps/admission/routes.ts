// Answers an HTTP request: finds the route, reads the body, calls the reviewer, writes the review, and then counts and
// logs it.
import type { IncomingMessage, ServerResponse } from 'node:http';
import { writeReview } from '../../core/admission/review/index.ts';
import type { AnswerCache, AnswerDependencies, CachedAnswer } from './answer-cache.ts';
import { parseBody, readBody } from './body.ts';
import type { FairQueue } from './fair-queue.ts';
import { inTurn } from './in-turn.ts';
import type { MemoryBudget } from './memory-budget.ts';
import type { Metrics } from './metrics.ts';
import type { ReviewResult } from './review-result.ts';

export interface Reviewer {
  /** `length` is the number of characters in the request. */
  readonly review: (body: unknown, length?: number) => ReviewResult;
  /** Objects other than the body that the answer depends on; required for a route with a cache. */
  readonly dependencies?: AnswerDependencies;
}

export interface Route {
  readonly prefix: string;
  /** The value of `path` in metrics. */
  readonly label: string;
  /** Whether the reviewer walks the whole body, so that the levels of each body must be limited. */
  readonly isRecursive?: boolean;
  /** For reviewers whose answers depend on nothing but the body and their `dependencies`. */
  readonly cache?: AnswerCache;
  /** Returns the reviewer for the path after the prefix; undefined if the path does not exist. */
  readonly reviewer: (rest: string) => Reviewer | undefined;
}

export interface ServerContext {
  readonly routes: readonly Route[];
  readonly metrics: Metrics;
  /** For the bodies and answers of all requests. */
  readonly memory: MemoryBudget;
  readonly queue: FairQueue;
  readonly isDraining: () => boolean;
  readonly onError: (error: unknown) => void;
}

/** Answers one request; never rejects. */
export async function answerRequest(
  request: IncomingMessage,
  response: ServerResponse,
  context: ServerContext,
): Promise<void> {
  context.metrics.inFlight.inc();
  try {
    await answer(request, response, context);
    limitUnread(response, context.memory);
  } catch (error) {
    context.onError(error);
    reject(response, { status: 500, message: 'internal error' }, context);
  } finally {
    context.metrics.inFlight.dec();
  }
}

async function answer(request: IncomingMessage, response: ServerResponse, context: ServerContext): Promise<void> {
  const path = pathOf(request);
  if (path === undefined)
    return reject(response, { status: 400, message: 'the path is not encoded correctly' }, context);
  const match = findRoute(context.routes, path);
  if (match === undefined) return reject(response, { status: 404, message: `there is no ${path}` }, context);
  if (request.method !== 'POST')
    return reject(response, { status: 405, message: 'the method must be POST', headers: { allow: 'POST' } }, context);
  const body = await readBody(request, context.memory);
  if (body.kind === 'aborted') return;
  if (body.kind === 'rejected') return reject(response, body, context);
  const started = performance.now();
  const { text: sent } = body;
  const outcome = await inTurn(request, sent, context, () => cachedAnswer(match, sent) ?? review(match, sent));
  if (outcome === undefined) return;
  if ('status' in outcome) return reject(response, outcome, context);
  const { result, text } = outcome;
  send(response, { type: 'application/json', text }, context);
  const { label } = match.route;
  context.metrics.seconds.observe({ path: label }, (performance.now() - started) / 1000);
  context.metrics.reviews.inc({
    path: label,
    verdict: result.verdict,
    because: result.because,
    dry_run: String(result.dryRun),
  });
  result.afterwards?.();
}

/** Counts an answer that the client does not read. */
function limitUnread(response: ServerResponse, memory: MemoryBudget): void {
  if (response.writableLength === 0) return;
  const share = memory.open(() => response.destroy());
  response.on('close', () => memory.release(share));
  memory.add(share, response.writableLength);
}

/** Returns the decoded path, as Istio's injector does; undefined if the encoding is invalid. */
function pathOf({ url = '' }: IncomingMessage): string | undefined {
  const [path = ''] = url.split('?');
  try {
    return path.includes('%') ? decodeURIComponent(path) : path;
  } catch {
    return undefined;
  }
}

interface RouteMatch {
  readonly route: Route;
  readonly reviewer: Reviewer;
}

function findRoute(routes: readonly Route[], path: string): RouteMatch | undefined {
  for (const route of routes) {
    const { prefix } = route;
    if (path !== prefix && !path.startsWith(`${prefix}/`)) continue;
    const reviewer = route.reviewer(path.slice(prefix.length + 1));
    if (reviewer !== undefined) return { route, reviewer };
  }
  return undefined;
}

function cachedAnswer({ route, reviewer }: RouteMatch, body: string): CachedAnswer | undefined {
  return reviewer.dependencies === undefined ? undefined : route.cache?.get(body, reviewer.dependencies);
}

function review({ route, reviewer }: RouteMatch, body: string): CachedAnswer | Rejection {
  const parsed = parseBody(body, route.isRecursive === true);
  if (parsed.kind === 'rejected') return parsed;
  const result = reviewer.review(parsed.value, body.length);
  if (result.kind === 'malformed') return { status: 400, message: result.message };
  const reviewed = { result, text: JSON.stringify(writeReview(result.answer, base64)) };
  if (reviewer.dependencies !== undefined) route.cache?.set(body, reviewer.dependencies, reviewed);
  return reviewed;
}

interface Rejection {
  readonly status: number;
  readonly message: string;
  readonly headers?: Readonly<Record<string, string>>;
}

/** Closes the connection after the answer, so that the server need not read the rest of the body. */
function reject(response: ServerResponse, { status, message, headers }: Rejection, context: ServerContext): void {
  context.metrics.rejected.inc({ status: String(status) });
  if (response.headersSent) return;
  response.setHeader('connection', 'close');
  for (const [name, value] of Object.entries(headers ?? {})) response.setHeader(name, value);
  response.statusCode = status;
  send(response, { type: 'text/plain; charset=utf-8', text: `${message}\n` }, context);
}

interface Content {
  readonly type: string;
  readonly text: string;
}

/** An open TLS connection keeps a buffer as large as its largest answer. Usual answers have 10 KB. */
const keptAnswerBytes = 65_536;

function send(response: ServerResponse, { type, text }: Content, { isDraining }: ServerContext): void {
  const bytes = Buffer.from(text);
  // During a drain, this makes the client open its next connection to another replica.
  if (isDraining() || bytes.length > keptAnswerBytes) response.setHeader('connection', 'close');
  response.setHeader('content-type', type);
  response.setHeader('content-length', bytes.length);
  response.end(bytes);
}

function base64(text: string): string {
  return Buffer.from(text, 'utf8').toString('base64');
}
