// Which of Envoy's statistics exist, their tags, and how often they are flushed. The pod's annotations override
// ProxyConfig. The statistics that readiness, the drain and Istio's standard metrics need are always included.
import { parseDurationMs } from '../../std/duration.ts';
import { asTexts, isObject, type JsonObject, objectAt, parseObject } from '../../std/json.ts';
import { compareCodePoints } from '../../std/order.ts';

type Texts = Readonly<Record<string, string>>;

export interface HistogramBucket {
  readonly prefix: string;
  readonly buckets: readonly number[];
}

export interface StatsParameters {
  readonly prefixes: readonly string[];
  readonly suffixes: readonly string[];
  readonly regexps: readonly string[];
  readonly extraTags: readonly string[];
  readonly buckets: readonly HistogramBucket[];
  /** Undefined: Envoy's default of 5 s. */
  readonly flushMs: number | undefined;
  /** Undefined: never. */
  readonly evictionMs: number | undefined;
}

export interface StatsSources {
  readonly annotations: Texts;
  /** ProxyConfig. */
  readonly config: JsonObject;
  readonly addresses: readonly string[];
  /** What the drain counts. Envoy emits these counters only if this is not `off`. */
  readonly exitOnZero: 'off' | 'connections' | 'requests';
}

const neededPrefixes = ['cluster_manager', 'listener_manager', 'server', 'cluster.xds-grpc', 'wasm'];
const neededSuffixes = ['rbac.allowed', 'rbac.denied', 'shadow_allowed', 'shadow_denied'];
/** Metrics of routes that have a stat_prefix. */
const neededRegexps = ['vhost\\..*\\.route\\..*'];
/**
 * The `proxyStatsMatcher` whose statistics show each request until Envoy has sent its response.
 * It uses expressions for the buffers, because suffixes would add a series for each TCP and HTTP/2 destination.
 */
export const requestMatcher = {
  inclusionSuffixes: ['downstream_rq_active'],
  inclusionRegexps: ['http.*downstream_cx_tx_bytes_buffered', 'http2.pending_send_bytes'],
} as const;
const drainSuffixes = {
  off: [],
  connections: ['downstream_cx_active'],
  requests: ['downstream_cx_active', 'downstream_cx_http1_active', ...requestMatcher.inclusionSuffixes],
} as const;
const defaultFlushMs = 5000;

interface Parsed<T> {
  readonly value: T;
  readonly warnings: readonly string[];
}

/** Invalid annotations are ignored, with a warning. */
export function statsParameters(sources: StatsSources): {
  readonly stats: StatsParameters;
  readonly warnings: readonly string[];
} {
  const { annotations, config, exitOnZero } = sources;
  const matcher = objectAt(config, 'proxyStatsMatcher');
  const included = (what: string, field: string, needed: readonly string[]): string[] =>
    inclusions(sources, { annotation: annotations[`sidecar.istio.io/${what}`], list: matcher[field], needed });
  const suffixes = [...neededSuffixes, ...drainSuffixes[exitOnZero]];
  const regexps = [...neededRegexps, ...(exitOnZero === 'requests' ? requestMatcher.inclusionRegexps : [])];
  const times = intervals(annotations);
  const buckets = histogramBuckets(annotations['sidecar.istio.io/statsHistogramBuckets']);
  return {
    stats: {
      prefixes: included('statsInclusionPrefixes', 'inclusionPrefixes', neededPrefixes),
      suffixes: included('statsInclusionSuffixes', 'inclusionSuffixes', suffixes),
      regexps: included('statsInclusionRegexps', 'inclusionRegexps', regexps),
      extraTags: extraTags(config, annotations['sidecar.istio.io/extraStatTags'] ?? ''),
      buckets: buckets.value,
      ...times.value,
    },
    warnings: [...times.warnings, ...buckets.warnings],
  };
}

/** The statistics of `requestMatcher`: the beginning and the end of each name, and what an expression for it contains. */
const requestStatistics = [
  ['http.', '.downstream_rq_active', /^http\W*\.\*$|downstream(_rq)?_?\.\*|downstream_rq_active/],
  ['http.', '.downstream_cx_tx_bytes_buffered', /^http\W*\.\*$|downstream(_cx)?_?\.\*|downstream_cx_tx_bytes_buffered/],
  ['http2.pending_send_bytes', 'http2.pending_send_bytes', /^http\.\*$|^(\.\*)?http2\W*(\.\*$|pending_send_bytes)/],
] as const;

/** Whether Envoy has the statistics of `requestMatcher`. The owner of a pod can write the regular expressions, so they are only read, not run. */
export function countsClientRequests(sources: Omit<StatsSources, 'addresses'>): boolean {
  const { prefixes, suffixes, regexps } = statsParameters({ ...sources, addresses: [] }).stats;
  return requestStatistics.every(
    ([beginning, end, expression]) =>
      prefixes.some((each) => beginning.startsWith(each)) ||
      suffixes.some((each) => end.endsWith(each)) ||
      regexps.some((each) => each === '.*' || expression.test(each)),
  );
}

interface PatternSources {
  readonly annotation: string | undefined;
  readonly list: unknown;
  readonly needed: readonly string[];
}

/** `{pod_ip}` is replaced by each address of the pod. Empty patterns are left out, because Envoy rejects them. */
function inclusions({ addresses }: StatsSources, { annotation = '', list, needed }: PatternSources): string[] {
  const configured = annotation === '' ? asTexts(list) : annotation.split(',');
  return [...configured, ...needed]
    .filter((pattern) => pattern !== '')
    .flatMap((pattern) =>
      pattern.includes('{pod_ip}') ? addresses.map((address) => pattern.replaceAll('{pod_ip}', address)) : [pattern],
    );
}

function extraTags(config: JsonObject, annotation: string): string[] {
  const configured = asTexts(config['extraStatTags']);
  return [...new Set([...configured, ...annotation.split(',')])].filter((tag) => tag !== '');
}

/**
 * Envoy evicts statistics during a flush, so the eviction interval must be a multiple of the flush interval. It is
 * rounded down to seconds.
 */
function intervals(annotations: Texts): Parsed<Pick<StatsParameters, 'flushMs' | 'evictionMs'>> {
  const warnings: string[] = [];
  const read = (name: string): number | undefined => {
    const text = annotations[`sidecar.istio.io/${name}`];
    const ms = text === undefined ? undefined : parseDurationMs(text);
    if (text !== undefined && ms === undefined) warnings.push(`sidecar.istio.io/${name}: ${text} is not a duration`);
    return ms;
  };
  const flushMs = read('statsFlushInterval');
  const evictionMs = read('statsEvictionInterval');
  if (evictionMs === undefined) return { value: { flushMs, evictionMs }, warnings };
  if (evictionMs % (flushMs ?? defaultFlushMs) === 0)
    return { value: { flushMs, evictionMs: Math.trunc(evictionMs / 1000) * 1000 }, warnings };
  warnings.push('sidecar.istio.io/statsEvictionInterval is not a multiple of the flush interval');
  return { value: { flushMs, evictionMs: undefined }, warnings };
}

function histogramBuckets(text: string | undefined): Parsed<readonly HistogramBucket[]> {
  if (text === undefined) return { value: [], warnings: [] };
  const buckets = parseObject(text);
  const isValid =
    isObject(buckets) &&
    Object.values(buckets).every((list) => Array.isArray(list) && list.every((bound) => typeof bound === 'number'));
  if (!isValid)
    return {
      value: [],
      warnings: ['sidecar.istio.io/statsHistogramBuckets is not a JSON object with lists of numbers'],
    };
  const value = Object.entries(buckets)
    .map(([prefix, bounds]) => ({ prefix, buckets: bounds as number[] }))
    .sort((a, b) => compareCodePoints(a.prefix, b.prefix));
  return { value, warnings: [] };
}
