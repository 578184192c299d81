// Rewrites the application's probes and hooks to the agent, which forwards them to the application (istio/istio
// pkg/kube/inject/app_probe.go). Otherwise the proxy would intercept the kubelet's requests. The agent reads the
// original probes from an environment variable.

import { encode } from '../../formats/gotypes/index.ts';
import {
  clone,
  isObject,
  type JsonObject,
  marshalJson,
  nameOf,
  objectAt,
  objectsAt,
  parseObject,
  textAt,
} from '../../std/json.ts';
import { maxVariableBytes } from '../../std/variable-limit.ts';
import { agentName, proberSettings, probersVariable, supports, unsupportedProbers } from '../../workload/index.ts';
import { addEnv, containersOf, findContainer, findProxy, proxyName } from './container.ts';
import { actionTypes, type Handler, handlersOf, kindIn } from './handlers.ts';
import type { Compat } from './params.ts';
import { podType } from './schema/schema.ts';
import { limitCopy } from './size.ts';

export interface RewriteOptions {
  /** The mesh's status port. Probes on it are already rewritten. */
  readonly meshPort: number;
  /** The agent's status port in this pod. */
  readonly statusPort: number;
  /** Whether the pod was injected before. Then the old table overrides the new one. */
  readonly isReinjected: boolean;
  /** With `istio`, probes are rewritten that the agent cannot forward, and they fail. */
  readonly compat: Compat;
  /** The revision's version of Istio. Undefined if it is unknown, or if the pod names its own proxy image. */
  readonly version?: string | undefined;
}

/** Rewrites the probes and hooks of the application's containers. Returns a warning for each one that it keeps. */
export function rewriteProbes(pod: JsonObject, options: RewriteOptions): readonly string[] {
  const proxy = findProxy(pod);
  if (proxy === undefined) return [];
  const table: JsonObject = {};
  const warnings: string[] = [];
  const containers = [...containersOf(pod, 'initContainers'), ...containersOf(pod, 'containers')];
  for (const container of containers.filter((each) => each['name'] !== proxyName)) {
    const ports = namedPorts(container);
    for (const handler of handlersOf(container)) {
      const entry = entryOf(handler, ports, options);
      const unusable = tooNewFor(proxy, handler, options) ?? tooEarly(pod, container, handler, options.compat);
      const reason = unusable ?? whyUnsupported(entry, options);
      if (reason !== undefined) {
        warnings.push(`container ${nameOf(container)}: ${handler.key} ${reason}; it is not rewritten`);
        continue;
      }
      if (isObject(entry)) table[handler.path] = entry;
      rewrite(handler, options.statusPort);
    }
  }
  if (Object.keys(table).length > 0) addTable(proxy, table, options.isReinjected);
  return [...warnings, ...keptEntries(proxy)];
}

/** With `compat: istio`, the table of an earlier injection stays, also for an older agent. */
function keptEntries(proxy: JsonObject): readonly string[] {
  const variable = objectsAt(proxy, 'env').find((each) => nameOf(each) === probersVariable) ?? {};
  return unsupportedProbers(proxy, textAt(variable, 'value')).map(
    (path) => `${agentName(proxy)} does not start with ${path} of an earlier injection; inject the original manifest`,
  );
}

/** An agent that does not support an entry of its table does not start. */
function tooNewFor(proxy: JsonObject, handler: Handler, { compat, version }: RewriteOptions): string | undefined {
  const kind = kindIn(objectAt(handler.parent, handler.key), handler.hasTimeout);
  if (kind === undefined) return undefined;
  const needed = proberSettings(handler.path, kind);
  if (needed.every((setting) => supports(proxy, setting, compat, version))) return undefined;
  const effect = kind === 'tcpSocket' ? 'always succeeds' : 'fails if the pod accepts only mTLS';
  return `is not supported by ${agentName(proxy)} and ${effect}`;
}

/** The kubelet starts a classic proxy only after all native sidecars have started, so the pod would never start. */
function tooEarly(pod: JsonObject, container: JsonObject, handler: Handler, compat: Compat): string | undefined {
  const { parent, key, hasTimeout } = handler;
  if (compat === 'istio' || (key !== 'startupProbe' && key !== 'postStart')) return undefined;
  const isEarlier =
    containersOf(pod, 'initContainers').includes(container) &&
    findContainer(pod, 'containers', proxyName) !== undefined;
  if (!isEarlier || kindIn(objectAt(parent, key), hasTimeout) === undefined) return undefined;
  return 'runs before a classic proxy starts, so add its port to traffic.sidecar.istio.io/excludeInboundPorts';
}

function whyUnsupported(entry: Entry, { compat, statusPort }: RewriteOptions): string | undefined {
  if (compat === 'istio') return undefined;
  if (entry === 'unknown-port') return 'uses a port name that the container does not declare';
  if (isObject(entry) && Object.keys(actionTypes).some((kind) => isOtherHost(textAt(objectAt(entry, kind), 'host'))))
    return 'names another host, which the agent does not call';
  if (isObject(entry) && needsOtherProtocol(entry)) return 'uses HTTP/2 or gRPC with TLS, which the agent does not';
  if (entry === 'agent-port') return "already uses the agent's port";
  return statusPort === 0 && isObject(entry) ? 'cannot use the agent, which has no status port' : undefined;
}

/** Alpha fields of Kubernetes 1.37. */
function needsOtherProtocol(entry: JsonObject): boolean {
  return objectAt(entry, 'httpGet')['protocol'] === 'HTTP2' || objectAt(entry, 'grpc')['mode'] === 'TLS';
}

function isOtherHost(host = ''): boolean {
  return !['', 'localhost', '127.0.0.1', '::1', '0.0.0.0'].includes(host);
}

function namedPorts(container: JsonObject): ReadonlyMap<string, number> {
  return new Map(objectsAt(container, 'ports').map((port) => [nameOf(port), Number(port['containerPort'])]));
}

/** The agent's entry for a handler; undefined if the handler is not a request. */
type Entry = JsonObject | 'unknown-port' | 'agent-port' | undefined;

function entryOf(
  { parent, key, hasTimeout }: Handler,
  ports: ReadonlyMap<string, number>,
  options: RewriteOptions,
): Entry {
  const handler = objectAt(parent, key);
  const kind = kindIn(handler, hasTimeout);
  if (kind === undefined) return undefined;
  const action = clone(objectAt(handler, kind));
  if (kind !== 'grpc') {
    const port = action['port'] ?? 0;
    if (port === options.meshPort) return 'agent-port';
    const number = typeof port === 'string' ? ports.get(port) : port;
    if (number === undefined) return 'unknown-port';
    action['port'] = number;
  }
  const given = hasTimeout ? handler['timeoutSeconds'] : undefined;
  // A file lacks the API server's default. Without it, Istio's agent fails each gRPC probe.
  const seconds = kind === 'grpc' && options.compat !== 'istio' ? given || 1 : given;
  return {
    [kind]: encode(podType(actionTypes[kind]), action),
    ...(seconds === undefined ? {} : { timeoutSeconds: seconds }),
  };
}

function rewrite({ parent, key, path, hasTimeout }: Handler, statusPort: number): void {
  const handler = { ...objectAt(parent, key) };
  const kind = kindIn(handler, hasTimeout);
  if (kind === undefined) return;
  const http = kind === 'httpGet' ? { ...objectAt(handler, 'httpGet') } : {};
  if (http['scheme'] === 'HTTPS') http['scheme'] = 'HTTP';
  delete handler[kind];
  handler['httpGet'] = { ...http, path, port: statusPort };
  parent[key] = handler;
}

function addTable(proxy: JsonObject, table: JsonObject, isReinjected: boolean): void {
  const env = objectsAt(proxy, 'env');
  const old = isReinjected ? env.find((each) => each['name'] === probersVariable) : undefined;
  if (old === undefined) return addEnv(proxy, probersVariable, tableText(table));
  const earlier = parseObject(textAt(old, 'value') ?? '');
  if (earlier !== undefined)
    proxy['env'] = env.with(env.indexOf(old), { ...old, value: tableText({ ...table, ...earlier }) });
  return undefined;
}

function tableText(table: JsonObject): string {
  const keys = Object.keys(table).sort();
  const sorted = Object.fromEntries(keys.map((key) => [key, table[key] ?? null]));
  return limitCopy(marshalJson(sorted), {
    of: 'the probes and hooks',
    into: probersVariable,
    maxBytes: maxVariableBytes,
  });
}

/** Restores the original probes and hooks of a container from the agent's table. */
export function restoreProbes(container: JsonObject, table: JsonObject): void {
  for (const { parent, key, path, hasTimeout } of handlersOf(container)) {
    const entry = table[path];
    const handler = objectAt(parent, key);
    if (!isObject(entry) || objectAt(handler, 'httpGet')['path'] !== path) continue;
    const kind = kindIn(entry, hasTimeout);
    if (kind === undefined) continue;
    const { httpGet: _rewritten, ...rest } = handler;
    parent[key] = { ...rest, [kind]: entry[kind] ?? null };
  }
}
