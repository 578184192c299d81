// Reads the node's metadata for istiod from the environment (ISTIO_META_*, ISTIO_METAJSON_*) and checks the types of
// the names that istiod knows. These names are a contract; source: Istio's pkg/model/proxy.go.

import type { Problem } from '../../std/errors.ts';
import { parseGoBool } from '../../std/go-bool.ts';
import { isObject, type JsonObject, type JsonValue, parseObject, put } from '../../std/json.ts';

type Env = Readonly<Record<string, string | undefined>>;

/** Unchecked values. Unknown names are reported to istiod too. */
export interface RawMetadata {
  readonly raw: JsonObject;
  /** One for each ISTIO_METAJSON_ variable that is not a JSON object; these are ignored. */
  readonly warnings: readonly string[];
}

const prefix = 'ISTIO_META_';
const jsonPrefix = 'ISTIO_METAJSON_';

/**
 * Later sources override earlier ones: ProxyConfig's metadata, ISTIO_META_* variables, the members of ISTIO_METAJSON_*
 * objects.
 */
export function rawMetadata(env: Env, proxyMetadata: Readonly<Record<string, string>>): RawMetadata {
  const raw: JsonObject = {};
  const warnings: string[] = [];
  for (const from of [proxyMetadata, env])
    for (const [name, value] of Object.entries(from))
      if (name.startsWith(prefix) && value !== undefined) put(raw, name.slice(prefix.length), value);
  for (const [name, value] of Object.entries(env)) {
    if (!name.startsWith(jsonPrefix) || value === undefined) continue;
    const object = parseObject(value);
    if (object === undefined) warnings.push(`${name} is not a JSON object`);
    else for (const [key, inner] of Object.entries(object)) put(raw, key, inner);
  }
  const dns = env['DNS_PROXY_ADDR'] ?? '';
  if (dns !== '') raw['DNS_PROXY_ADDR'] = dns;
  return { raw, warnings };
}

type Kind = 'text' | 'boolean' | 'list' | 'ports' | 'map' | 'number';

const words = (text: string): readonly string[] => text.trim().split(/\s+/);
const booleans = words(`
  ENABLE_SELF_DISCOVERY DNS_CAPTURE DNS_AUTO_ALLOCATE ENABLE_HBONE DISABLE_HBONE_SEND
  EXIT_ON_ZERO_ACTIVE_CONNECTIONS INBOUND_LISTENER_EXACT_BALANCE OUTBOUND_LISTENER_EXACT_BALANCE
  METADATA_DISCOVERY ENVOY_SKIP_DEPRECATED_LOGS
`);
const texts = words(`
  NAME NAMESPACE OWNER APP_CONTAINERS ISTIO_PROXY_SHA ISTIO_VERSION ISTIO_REVISION NODE_NAME WORKLOAD_NAME
  INTERCEPTION_MODE SERVICE_ACCOUNT HTTP_PROXY_PORT MESH_ID CLUSTER_ID NETWORK TLS_SERVER_CERT_CHAIN
  TLS_SERVER_KEY TLS_SERVER_ROOT_CERT TLS_CLIENT_CERT_CHAIN TLS_CLIENT_KEY TLS_CLIENT_ROOT_CERT BASE
  IDLE_TIMEOUT HTTP10 GENERATOR DNS_PROXY_ADDR AUTO_REGISTER_GROUP WORKLOAD_ENTRY UNPRIVILEGED_POD
  STS_PORT CLOUDRUN_ADDR WORKLOAD_IDENTITY_SOCKET_FILE OUTLIER_LOG_PATH
`);
const ofKind = (kind: Kind, names: readonly string[]): readonly (readonly [string, Kind])[] =>
  names.map((name) => [name, kind] as const);

const kinds: ReadonlyMap<string, Kind> = new Map([
  ...ofKind('text', texts),
  ...ofKind('boolean', booleans),
  ...ofKind('list', ['INSTANCE_IPS', 'REQUESTED_NETWORK_VIEW']),
  ...ofKind('map', ['LABELS', 'STATIC_LABELS', 'ANNOTATIONS', 'PLATFORM_METADATA']),
  ...ofKind('number', [
    'ENVOY_STATUS_PORT',
    'ENVOY_PROMETHEUS_PORT',
    'ENVOY_SECURE_METRICS_PORT',
    'ENVOY_SECURE_MERGED_METRICS_PORT',
  ]),
  ['POD_PORTS', 'ports'],
]);

/** The metadata that istiod knows, in the form that it expects. A value of a wrong type is a problem. */
export function typedMetadata(raw: JsonObject): { readonly typed: JsonObject; readonly problems: readonly Problem[] } {
  const typed: JsonObject = {};
  const problems: Problem[] = [];
  for (const [name, kind] of kinds) {
    const input = raw[name];
    if (input === undefined || input === null) continue;
    const value = valueOf(kind, input);
    if (value === undefined) problems.push(typeProblem(name, kind, input));
    else if (value !== '' && !(kind === 'boolean' && value === 'false')) typed[name] = value;
  }
  return { typed, problems };
}

const expected: Readonly<Record<Kind, string>> = {
  text: 'a text',
  boolean: 'true or false as a text',
  list: 'a comma-separated text',
  ports: 'a JSON list of ports as a text',
  map: 'a map of texts',
  number: 'a number',
};

function typeProblem(name: string, kind: Kind, input: JsonValue): Problem {
  const message = `${prefix}${name}: ${JSON.stringify(input).slice(0, 80)} is not ${expected[kind]}`;
  return { code: 'node-metadata-invalid', severity: 'error', message };
}

/** Undefined if the value has another type. */
function valueOf(kind: Kind, input: JsonValue): JsonValue | undefined {
  switch (kind) {
    case 'text':
    case 'list':
      return typeof input === 'string' ? input : undefined;
    case 'boolean':
      return typeof input === 'string' ? parseGoBool(input)?.toString() : undefined;
    case 'ports':
      return typeof input === 'string' ? portsOf(input) : undefined;
    case 'map':
      return isObject(input) && Object.values(input).every((value) => typeof value === 'string') ? input : undefined;
    case 'number':
      return typeof input === 'number' && Number.isInteger(input) ? input : undefined;
  }
}

/** The ports as JSON text, each with the three fields that istiod reads. */
function portsOf(text: string): string | undefined {
  const list = parseObject(`{"ports":${text}}`)?.['ports'];
  if (!Array.isArray(list)) return undefined;
  const ports = list.map((port) => (isObject(port) ? portOf(port) : undefined));
  return ports.includes(undefined) ? undefined : ports.length === 0 ? '' : JSON.stringify(ports);
}

function portOf({ name = '', containerPort = 0, protocol = '' }: JsonObject): JsonObject | undefined {
  if (typeof name !== 'string' || typeof protocol !== 'string' || typeof containerPort !== 'number') return undefined;
  return { ...(name === '' ? {} : { name }), containerPort, protocol };
}
