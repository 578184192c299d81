// Merges metrics: the agent's own, Envoy's, and the application's, which come last because `# EOF` may end the text.
// They are concatenated, not parsed. A part that fails is left out and counted, and the status stays 200. Source:
// Istio's pilot/cmd/pilot-agent/status/server.go.
import { acceptHeader, commonFormat, isOpenMetrics, type MetricsPart } from '../../../core/sidecar/proxy/index.ts';
import type { FetchResult, HttpRequest, RequestHandler, ServerRequest, StreamResult } from '../../../ports/host.ts';
import type { Context } from '../part.ts';
import { closeBody, discard, followRedirects } from '../redirects.ts';
import type { MetricsOptions } from './options.ts';
import { withEnd } from './with-end.ts';

/** Counts of the agent's own metrics. */
export interface Scrapes {
  readonly total: number;
  readonly failures: Readonly<Record<MetricsPart, number>>;
}

type ReportFailure = (part: MetricsPart, problem: string) => void;

/** Metrics of one part. */
interface PartText {
  readonly part: MetricsPart;
  readonly body: AsyncIterable<Uint8Array> | Iterable<Uint8Array>;
}

const maxTargetBytes = 10 * 2 ** 20;
const defaultTimeoutMs = 10_000;
const longestTimeoutMs = 60_000;

interface Scrape extends MetricsOptions, Context {
  readonly request: ServerRequest;
  readonly reportFailure: ReportFailure;
}

/** Answers `/metrics` and `/stats/prometheus`. `agentMetrics` returns the agent's metrics as text. */
export function metricsHandler(
  options: MetricsOptions,
  context: Context,
  agentMetrics: (scrapes: Scrapes) => string,
): RequestHandler {
  const failures: Record<MetricsPart, number> = { application: 0, envoy: 0 };
  let total = 0;
  const reportFailure: ReportFailure = (part, problem) => {
    failures[part]++;
    context.log('warn', 'cannot scrape metrics', { part, problem });
  };
  return async (request) => {
    total++;
    const scrape: Scrape = { ...options, ...context, request, reportFailure };
    const [envoy, apps] = await Promise.all([
      scrapeEnvoy(scrape),
      options.targets.length > 1 ? scrapeTargets(scrape) : scrapeTarget(scrape),
    ]);
    const unread = [...envoy, ...apps.texts];
    const closeUnread = () => Promise.all(unread.splice(0).map((each) => closeBody(each.body)));
    const body = withEnd(concatenate(agentMetrics({ total, failures }), unread, reportFailure), closeUnread);
    return { status: 200, headers: { 'content-type': apps.format }, body };
  };
}

async function scrapeEnvoy(scrape: Scrape): Promise<readonly PartText[]> {
  const { host, loopback, envoyPort: port, request, reportFailure } = scrape;
  if (port === 0) return [];
  const path = `/stats/prometheus${request.query === '' ? '' : `?${request.query}`}`;
  const response = await host.net.open({ ...requestFor(request, 'envoy'), host: loopback, port, path });
  if (isGood(response)) return [{ part: 'envoy', body: response.body }];
  reportFailure('envoy', problemOf(response));
  discard(response);
  return [];
}

interface AppTexts {
  readonly texts: readonly PartText[];
  readonly format: string;
}

/** The application may listen in either IP family. */
const appHost = 'localhost';

/** The metrics of a single target are streamed, because their `# EOF` may end the whole text. */
async function scrapeTarget({ host, targets, request, reportFailure }: Scrape): Promise<AppTexts> {
  const [target] = targets;
  if (target === undefined) return { texts: [], format: commonFormat([]) };
  const response = await followRedirects(host.net.open, {
    ...requestFor(request, 'application'),
    host: appHost,
    ...target,
  });
  if (isGood(response))
    return { texts: [{ part: 'application', body: response.body }], format: commonFormat([typeOf(response)]) };
  reportFailure('application', problemOf(response));
  discard(response);
  return { texts: [], format: commonFormat([]) };
}

/** The metrics of several targets are buffered, because each may end in `# EOF`, which only the whole text may do. */
async function scrapeTargets({ host, targets, request, reportFailure }: Scrape): Promise<AppTexts> {
  const common = { ...requestFor(request, 'application'), host: appHost, maxBytes: maxTargetBytes };
  const responses = await Promise.all(
    targets.map((target) => followRedirects(host.net.fetch, { ...common, ...target })),
  );
  for (const response of responses) if (!isGood(response)) reportFailure('application', problemOf(response));
  const good = responses.filter(isGood);
  const format = commonFormat(good.map(typeOf));
  const end = isOpenMetrics(format) ? [encoder.encode('# EOF\n')] : [];
  const body = [...good.map((response) => withoutEof(response.body)), ...end];
  return { texts: [{ part: 'application', body }], format };
}

type Good<T> = Extract<T, { kind: 'answer' }>;

function isGood<T extends FetchResult | StreamResult>(response: T): response is Good<T> {
  if (response.kind === 'failed' || isCompressed(response)) return false;
  return response.status === 200 && !('cut' in response && response.cut);
}

function problemOf(response: FetchResult | StreamResult): string {
  if (response.kind === 'failed') return response.problem;
  if (isCompressed(response)) return 'the response is compressed';
  return response.status === 200 ? `more than ${maxTargetBytes} bytes` : `status ${response.status}`;
}

/** Its bytes would make the whole text unreadable. */
function isCompressed({ headers }: Good<FetchResult | StreamResult>): boolean {
  return headers['content-encoding'] === 'gzip';
}

function typeOf({ headers }: Good<FetchResult | StreamResult>): string | undefined {
  const type = headers['content-type'];
  return typeof type === 'string' ? type : undefined;
}

/** Forwards Prometheus' time-out, and its name, by which an application may recognise scrapes. */
function requestFor(
  { headers }: ServerRequest,
  part: MetricsPart,
): Pick<HttpRequest, 'method' | 'headers' | 'timeoutMs'> {
  const { accept, 'user-agent': agent, 'x-prometheus-scrape-timeout-seconds': seconds } = headers;
  const ms = Number(seconds) * 1000;
  return {
    method: 'GET',
    headers: {
      accept: acceptHeader(typeof accept === 'string' ? accept : undefined, part),
      ...(typeof seconds === 'string' ? { 'x-prometheus-scrape-timeout-seconds': seconds } : {}),
      ...(typeof agent === 'string' ? { 'user-agent': agent } : {}),
    },
    timeoutMs: ms > 0 ? Math.min(ms, longestTimeoutMs) : defaultTimeoutMs,
  };
}

const encoder = new TextEncoder();

/** Removes each part from `unread` when it begins to read it. */
async function* concatenate(
  agentText: string,
  unread: PartText[],
  reportFailure: ReportFailure,
): AsyncIterable<Uint8Array> {
  yield encoder.encode(agentText);
  for (let text = unread.shift(); text !== undefined; text = unread.shift()) {
    try {
      yield* text.body;
    } catch (error) {
      reportFailure(text.part, String(error));
      yield encoder.encode('\n'); // the text may have stopped within a line
    }
  }
}

const eof = encoder.encode('# EOF');
const lineFeed = 10;

/** Removes `# EOF` from the end, and makes sure that the text ends in a line break. */
function withoutEof(body: Uint8Array): Uint8Array {
  let end = body.length;
  while (end > 0 && ' \t\r\n'.includes(String.fromCharCode(body[end - 1] ?? 0))) end--;
  const start = end - eof.length;
  const isEof = start >= 0 && eof.every((byte, i) => body[start + i] === byte);
  const content = isEof ? body.subarray(0, start) : body;
  if (content.length === 0 || content.at(-1) === lineFeed) return content;
  const ended = new Uint8Array(content.length + 1);
  ended.set(content);
  ended[content.length] = lineFeed;
  return ended;
}
