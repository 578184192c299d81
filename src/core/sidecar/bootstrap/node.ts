// Builds the node that the agent reports to istiod: id, metadata and locality.

import type { Problem } from '../../std/errors.ts';
import { type JsonObject, parseObject, textAt, textsAt } from '../../std/json.ts';
import type { ProxyConfig } from '../proxy/index.ts';
import { type Locality, localityLabel, localityOf } from './locality.ts';
import { rawMetadata, typedMetadata } from './metadata.ts';

type Texts = Readonly<Record<string, string>>;

/** Facts from the cloud's metadata server; empty without a cloud. */
export interface Platform {
  readonly metadata: Texts;
  readonly locality: Locality;
  /** Labels of the machine, which are used only outside of Kubernetes. */
  readonly labels: Texts;
  readonly isKubernetes: boolean;
}

export const noPlatform: Platform = { metadata: {}, locality: {}, labels: {}, isKubernetes: true };

export interface NodeIdentity {
  readonly type: string;
  readonly podName: string;
  readonly podNamespace: string;
  /** Empty: `NAMESPACE.svc.cluster.local`. */
  readonly domain: string;
  /** The pod's own address first. */
  readonly addresses: readonly string[];
}

export interface NodeSources {
  readonly identity: NodeIdentity;
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly config: ProxyConfig;
  /** The pod's labels from the downward API; undefined if the file does not exist. */
  readonly labels: Texts | undefined;
  readonly annotations: Texts | undefined;
  readonly platform: Platform;
  readonly ports: {
    readonly status: number;
    readonly prometheus: number;
    readonly secureMetrics: number;
    readonly secureMergedMetrics: number;
  };
  readonly exitOnZero: boolean;
  /** Undefined: enabled if HBONE is. */
  readonly metadataDiscovery: boolean | undefined;
  readonly skipDeprecatedLogs: boolean;
  /** File name below ./var/run/secrets/workload-spiffe-uds. */
  readonly socketFile: string;
  readonly outlierLogPath: string;
  /** Another program serves certificates by name over SDS. */
  readonly credentialSocket: boolean;
  /**
   * Another program serves the workload's certificate, and the agent serves only certificates from files, on a socket
   * of its own.
   */
  readonly servesFilesOnly: boolean;
}

export interface Node {
  readonly id: string;
  /** In the form that istiod expects. */
  readonly metadata: JsonObject;
  /** The unchecked values from the environment. */
  readonly raw: JsonObject;
  /** The names in `metadata` that istiod knows. */
  readonly known: ReadonlySet<string>;
  readonly labels: Texts;
  readonly annotations: Texts;
  readonly locality: Locality;
}

export interface NodeResult {
  readonly node: Node;
  readonly problems: readonly Problem[];
  readonly warnings: readonly string[];
}

/** `type~address~pod.namespace~domain`, which istiod parses. */
export function nodeId({ type, podName, podNamespace, domain, addresses }: NodeIdentity): string {
  return [type, addresses[0] ?? '', `${podName}.${podNamespace}`, domainOf({ podNamespace, domain })].join('~');
}

export function domainOf({ podNamespace, domain }: Pick<NodeIdentity, 'podNamespace' | 'domain'>): string {
  return domain === '' ? `${podNamespace}.svc.cluster.local` : domain;
}

/** Problems are values that istiod could not parse. */
export function buildNode(sources: NodeSources): NodeResult {
  const { raw, warnings } = rawMetadata(sources.env, sources.config.proxyMetadata);
  const { typed, problems } = typedMetadata(raw);
  const statics = staticLabels(sources, typed);
  const labels = labelsOf(sources, { typed, statics: statics.labels });
  const warned = [...warnings, ...statics.warnings];
  return { node: assemble(sources, { raw, typed, labels, statics: statics.labels }), problems, warnings: warned };
}

interface NodeParts {
  readonly raw: JsonObject;
  readonly typed: JsonObject;
  readonly labels: Texts;
  readonly statics: Texts;
}

function assemble(sources: NodeSources, { raw, typed, labels, statics }: NodeParts): Node {
  const location = localityLabel(labels);
  const withLocality = location === undefined ? labels : { ...labels, 'istio-locality': location };
  const annotations = { ...textsAt(typed, 'ANNOTATIONS'), ...sources.annotations };
  // Without the pod's labels, the static ones are all that exist, so they must have the same locality.
  const fixed = sources.labels === undefined && Object.hasOwn(statics, 'istio-locality') ? withLocality : statics;
  const maps = { LABELS: withLocality, STATIC_LABELS: fixed, ANNOTATIONS: annotations };
  const known = withoutEmpty({ ...typed, ...agentMetadata(sources, typed), ...maps });
  const secrets = {
    ...(sources.credentialSocket ? { credential: 'true' } : {}),
    ...(sources.servesFilesOnly ? { 'file-credential': 'true' } : {}),
  };
  return {
    id: nodeId(sources.identity),
    metadata: { ...raw, ...secrets, ...known },
    raw,
    known: new Set(Object.keys(known)),
    labels: withLocality,
    annotations,
    locality: location === undefined ? sources.platform.locality : localityOf(location),
  };
}

/** Values that the agent determines. An empty value removes the name from the metadata. The version can be the tag of Istio's image. */
function agentMetadata(
  { identity, env, config, platform, ports, ...sources }: NodeSources,
  typed: JsonObject,
): JsonObject {
  const discovery = sources.metadataDiscovery ?? typed['ENABLE_HBONE'] === 'true';
  return {
    ISTIO_VERSION: textAt(typed, 'ISTIO_VERSION')?.replace(/-(?:distroless|debug)$/, '') ?? 'unknown',
    NAME: env['POD_NAME'] ?? typed['NAME'] ?? '',
    NAMESPACE: env['POD_NAMESPACE'] ?? typed['NAMESPACE'] ?? '',
    SERVICE_ACCOUNT: env['SERVICE_ACCOUNT'] ?? typed['SERVICE_ACCOUNT'] ?? '',
    INSTANCE_IPS: [...new Set(identity.addresses)].join(','),
    PROXY_CONFIG: config.raw,
    PILOT_SAN: pilotSan(config),
    PLATFORM_METADATA: { ...platform.metadata },
    ENVOY_STATUS_PORT: ports.status,
    ENVOY_PROMETHEUS_PORT: ports.prometheus,
    ENVOY_SECURE_METRICS_PORT: ports.secureMetrics,
    ENVOY_SECURE_MERGED_METRICS_PORT: ports.secureMergedMetrics,
    EXIT_ON_ZERO_ACTIVE_CONNECTIONS: sources.exitOnZero ? 'true' : '',
    METADATA_DISCOVERY: String(discovery),
    ENVOY_SKIP_DEPRECATED_LOGS: sources.skipDeprecatedLogs ? 'true' : '',
    WORKLOAD_IDENTITY_SOCKET_FILE: sources.socketFile,
    OUTLIER_LOG_PATH: sources.outlierLogPath,
  };
}

/** The expected name in istiod's certificate; empty without mutual TLS. */
function pilotSan({ raw, discoveryAddress }: ProxyConfig): string[] {
  const host = discoveryAddress.split(':')[0] ?? '';
  // An istiod on this machine, for example during development, still has its usual certificate.
  const name = host === 'localhost' ? 'istiod.istio-system.svc' : host;
  return raw['controlPlaneAuthPolicy'] === 'MUTUAL_TLS' ? [name] : [];
}

interface StaticLabels {
  readonly labels: Texts;
  readonly warnings: readonly string[];
}

function staticLabels({ env, platform }: NodeSources, typed: JsonObject): StaticLabels {
  const text = env['ISTIO_METAJSON_LABELS'];
  const explicit = text === undefined ? {} : parseObject(text);
  const isValid = explicit !== undefined && Object.values(explicit).every((value) => typeof value === 'string');
  const configured =
    isValid && Object.keys(explicit).length > 0 ? (explicit as Texts) : textsAt(typed, 'STATIC_LABELS');
  const labels = platform.isKubernetes ? configured : { ...configured, ...platform.labels };
  return { labels, warnings: isValid ? [] : ['ISTIO_METAJSON_LABELS is not a JSON object of strings'] };
}

/** The pod's labels override the static ones. `pod-template-hash` is left out, because it changes with each roll-out. */
function labelsOf(
  { labels, env }: NodeSources,
  { typed, statics }: { readonly typed: JsonObject; readonly statics: Texts },
): Texts {
  if (labels === undefined) return env['ISTIO_METAJSON_LABELS'] === undefined ? textsAt(typed, 'LABELS') : statics;
  const { 'pod-template-hash': _, ...rest } = labels;
  return { ...statics, ...rest };
}

function withoutEmpty(fields: JsonObject): JsonObject {
  return Object.fromEntries(
    Object.entries(fields).filter(
      ([, value]) =>
        value !== '' &&
        value !== 0 &&
        !(typeof value === 'object' && value !== null && Object.keys(value).length === 0),
    ),
  );
}
