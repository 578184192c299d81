// Merged metrics: Prometheus' annotations are changed to the agent's port, and the agent gets the original ones in an
// environment variable, so that it can serve the application's metrics too (istio/istio pkg/kube/inject/webhook.go).

import { parseGoBool } from '../../std/go-bool.ts';
import { type JsonObject, marshalJson, objectAt, objectsAt, parseObject, textAt } from '../../std/json.ts';
import { maxVariableBytes } from '../../std/variable-limit.ts';
import { metricsPortOf, reservedPorts } from '../../workload/index.ts';
import { addEnv, findProxy } from './container.ts';
import { InjectError } from './error.ts';
import { limitCopy } from './size.ts';

interface Scrape {
  readonly scrape: string;
  readonly path: string;
  readonly port: string;
  readonly targets: readonly Target[];
}

interface Target {
  readonly port: string;
  readonly path: string;
}

const agentPath = '/stats/prometheus';
const mergeKey = 'prometheus.istio.io/merge-metrics';
const copy = { of: 'the targets for Prometheus', into: 'ISTIO_PROMETHEUS_ANNOTATIONS', maxBytes: maxVariableBytes };

/** The label name that Prometheus makes of an annotation. All spellings of `prometheus.io/port` have the same one. */
function labelName(key: string): string {
  return key.replace(/[^a-zA-Z0-9_]/g, '_');
}

const names = {
  path: 'prometheus_io_path',
  port: 'prometheus_io_port',
  scrape: 'prometheus_io_scrape',
  targets: 'prometheus_istio_io_scrape_targets',
} as const;

/** The port in the `prometheus.io/port` annotation. */
export function prometheusPort(annotations: JsonObject): string | undefined {
  return valueOf(annotations, names.port);
}

function valueOf(annotations: JsonObject, name: string): string | undefined {
  const [key] = Object.keys(annotations)
    .filter((each) => each.length === name.length && labelName(each) === name)
    .sort();
  return key === undefined ? undefined : textAt(annotations, key);
}

/** Removes Prometheus' annotations in all spellings. */
export function clearPrometheus(annotations: JsonObject): void {
  const known: readonly string[] = Object.values(names);
  for (const key of Object.keys(annotations))
    if (key.startsWith('prometheus') && known.includes(labelName(key))) delete annotations[key];
}

/**
 * Changes the annotations to the agent's port.
 * @param acceptsAnyPort whether `prometheus.io/port` may have any value
 * @throws InjectError if the application's port is invalid or reserved
 */
export function mergePrometheus(pod: JsonObject, mesh: JsonObject, statusPort: number, acceptsAnyPort: boolean): void {
  const annotations = objectAt(objectAt(pod, 'metadata'), 'annotations');
  if (!isScraped(annotations) || !isMerged(mesh, annotations)) return;
  // The port is already the agent's, set by the user or a previous injection.
  if (prometheusPort(annotations) === String(statusPort)) return;
  const found = readScrape(annotations);
  const scrape = acceptsAnyPort && found.targets.length === 0 ? found : checkedScrape(found, String(statusPort));
  const proxy = findProxy(pod);
  const { targets } = scrape;
  if (proxy !== undefined && (scrape.scrape !== '' || scrape.path !== '' || scrape.port !== '' || targets.length > 0)) {
    const written = {
      scrape: scrape.scrape,
      path: scrape.path,
      port: scrape.port,
      ...(targets.length > 0 ? { targets: targets.map((target) => ({ ...target })) } : {}),
    };
    addEnv(proxy, copy.into, limitCopy(marshalJson(written), copy));
  }
  clearPrometheus(annotations);
  annotations['prometheus.io/port'] = String(statusPort);
  annotations['prometheus.io/path'] = agentPath;
  annotations['prometheus.io/scrape'] = 'true';
}

/**
 * istiod recognizes merged metrics only by the status port of the mesh. If it injects the pod again, it takes any other
 * port for the application's, and the agent refuses to scrape itself.
 */
export function preventSecondMerge(annotations: JsonObject, statusPort: number): void {
  if (prometheusPort(annotations) === String(statusPort)) annotations[mergeKey] = 'false';
}

function isScraped(annotations: JsonObject): boolean {
  const value = valueOf(annotations, names.scrape);
  return value === undefined || (parseGoBool(value) ?? true);
}

function isMerged(mesh: JsonObject, annotations: JsonObject): boolean {
  const annotation = annotations[mergeKey];
  const isRequested = typeof annotation === 'string' ? parseGoBool(annotation) : undefined;
  return isRequested ?? mesh['enablePrometheusMerge'] !== false;
}

function readScrape(annotations: JsonObject): Scrape {
  return {
    scrape: valueOf(annotations, names.scrape) ?? '',
    path: valueOf(annotations, names.path) ?? '',
    port: valueOf(annotations, names.port) ?? '',
    targets: readTargets(valueOf(annotations, names.targets) ?? ''),
  };
}

/** Parses `8080:/metrics,9100`. If an entry has no port, the whole list is ignored. */
function readTargets(text: string): readonly Target[] {
  const entries = text
    .split(',')
    .map((entry) => entry.trim())
    .filter((entry) => entry !== '');
  const targets = entries.map((entry) => {
    const colon = entry.indexOf(':');
    const [port, path] = colon < 0 ? [entry, ''] : [entry.slice(0, colon), entry.slice(colon + 1)];
    return { port: port.trim(), path: path.trim() === '' ? '/metrics' : path.trim() };
  });
  return targets.some(({ port }) => port === '') ? [] : targets;
}

function checkedScrape(scrape: Scrape, statusPort: string): Scrape {
  const [first] = scrape.targets;
  if (first === undefined) {
    if (scrape.port !== '') checkPort(scrape.port, statusPort, { what: 'scrape configuration', noun: 'port' });
    return scrape;
  }
  for (const { port } of scrape.targets) checkPort(port, statusPort, { what: 'scrape targets', noun: 'target port' });
  // For agents that support only one target.
  return { ...scrape, port: first.port, path: first.path };
}

interface Wording {
  readonly what: string;
  readonly noun: string;
}

function checkPort(port: string, statusPort: string, { what, noun }: Wording): void {
  const number = metricsPortOf(port);
  const prefix = `invalid prometheus ${what}: `;
  if (number === undefined) throw new InjectError(`${prefix}invalid ${noun} "${port}"`);
  if (String(number) === statusPort) throw new InjectError(`${prefix}${noun} ${port} conflicts with agent port`);
  const reason = reservedPorts[String(number)];
  if (reason !== undefined)
    throw new InjectError(`${prefix}${noun} ${port} is reserved for Istio (${reason}) and cannot be scraped`);
}

/** Reverts `mergePrometheus`, with the environment variable that it set, and `preventSecondMerge`. */
export function restorePrometheus(annotations: JsonObject, variable: string, statusPort: number): void {
  const ours = valueOf(annotations, names.path) === agentPath && valueOf(annotations, names.scrape) === 'true';
  const wasMerged = variable !== '' || prometheusPort(annotations) === String(statusPort);
  if (!ours || !wasMerged) return;
  if (prometheusPort(annotations) !== String(statusPort) && mergeKey in annotations) annotations[mergeKey] = 'true';
  clearPrometheus(annotations);
  const scrape = parseObject(variable) ?? {};
  for (const key of ['scrape', 'path', 'port']) {
    const value = textAt(scrape, key) ?? '';
    if (value !== '') annotations[`prometheus.io/${key}`] = value;
  }
  const targets = objectsAt(scrape, 'targets').map(
    (each) => `${textAt(each, 'port') ?? ''}:${textAt(each, 'path') ?? ''}`,
  );
  if (targets.length > 0) annotations['prometheus.istio.io/scrape-targets'] = targets.join(',');
}

/**
 * Adds the annotation for metrics over mTLS, if the proxy's environment has a port for them and the user has not set
 * it.
 */
export function addSecurePort(pod: JsonObject): void {
  const annotations = objectAt(objectAt(pod, 'metadata'), 'annotations');
  if (valueOf(annotations, 'prometheus_istio_io_secure_port') !== undefined) return;
  const env = objectsAt(findProxy(pod) ?? {}, 'env').find(
    (each) => each['name'] === 'ENVOY_SECURE_MERGED_METRICS_PORT',
  );
  const value = env?.['value'];
  if (typeof value === 'string' && value !== '' && value !== '0')
    annotations['prometheus.istio.io/secure-port'] = value;
}
