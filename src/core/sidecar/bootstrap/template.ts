// Renders a bootstrap from a Go template, Istio's own or a user's. The variables are those of Istio's
// pkg/bootstrap/option; the functions are sprig's, `toJSON` and `env`.
import { GoFunction, GoStruct, goJson, parseTemplate, sprig, type Value } from '../../formats/gotemplate/index.ts';
import { messageStruct } from '../../formats/gotypes/index.ts';
import { parseGoBool } from '../../std/go-bool.ts';
import type { HostPort } from '../../std/host-port.ts';
import { type JsonObject, type JsonValue, objectAt } from '../../std/json.ts';
import { meshType } from '../mesh/index.ts';
import { withHealthLimit } from './health-limit.ts';
import { withExactMetricsPath } from './listeners.ts';
import { metadataType } from './metadata-type.ts';
import type { BootstrapParameters } from './parameters.ts';
import type { Keepalive, RemoteService } from './services.ts';

type Env = Readonly<Record<string, string | undefined>>;

/** @throws GoTemplateError */
export function renderBootstrap(source: string, parameters: BootstrapParameters, env: Env): string {
  const functions = {
    ...sprig,
    toJSON: new GoFunction(['any'], undefined, ([value]) => goJson(value) ?? '{}'),
    env: new GoFunction(['string'], undefined, ([name]) => env[name as string] ?? ''),
  };
  const rendered = parseTemplate(source, { name: 'bootstrap', functions }).render(templateData(parameters, env));
  return withHealthLimit(withExactMetricsPath(rendered));
}

/** The variables of the template. Undefined ones are left out. */
function templateData(parameters: BootstrapParameters, env: Env): Value {
  return Object.fromEntries(
    Object.entries({
      ...ofNode(parameters),
      ...ofStats(parameters),
      ...ofFamily(parameters),
      ...ofServices(parameters),
      ...ofOlderTemplates(env),
    })
      .filter(([, value]) => value !== undefined)
      .map(([name, value]) => [name, value ?? null]),
  );
}

type Names = Readonly<Record<string, Value>>;

/** Switches that the templates of Istio 1.23 to 1.25 have. Later templates behave as if they were on. */
function ofOlderTemplates(env: Env): Names {
  const isOn = (name: string): boolean => parseGoBool(env[name] ?? '') !== false;
  return {
    delimited_stats_tags_enabled: isOn('ENABLE_DELIMITED_STATS_TAG_REGEX'),
    bypass_overload_manager: isOn('BYPASS_OVERLOAD_MANAGER_FOR_STATIC_LISTENERS'),
  };
}

function ofNode(parameters: BootstrapParameters): Names {
  const { node, config, type, cluster } = parameters;
  const { metadata, locality } = node;
  return {
    nodeID: node.id,
    nodeType: type,
    cluster,
    config: messageStruct(meshType('ProxyConfig'), config.raw),
    metadata: new GoStruct(metadataType, metadata),
    meta_json_str: goJson(metadata) ?? '{}',
    ...locality,
    ...ofIstiod(parameters),
    workload_identity_socket_file: text(metadata['WORKLOAD_IDENTITY_SOCKET_FILE']) ?? '',
    log_json: parameters.logAsJson,
    metadata_discovery: parameters.metadataDiscovery,
    custom_file_path: parameters.filesSocket,
    outlier_log_path: node.known.has('OUTLIER_LOG_PATH') ? text(metadata['OUTLIER_LOG_PATH']) : undefined,
    enable_self_discovery: parameters.selfDiscovery || undefined,
    load_stats_config_json_str: text(node.raw['LOAD_STATS_CONFIG_JSON']),
    runtime_flags: goJson(parameters.runtime) ?? '{}',
    global_downstream_max_connections: BigInt(parameters.connectionLimit),
  };
}

function ofIstiod({ config, node, xdsType }: BootstrapParameters): Names {
  const sans = Array.isArray(node.metadata['PILOT_SAN']) ? node.metadata['PILOT_SAN'] : [];
  const platform = objectAt(node.metadata, 'PLATFORM_METADATA');
  return {
    discovery_address: config.discoveryAddress,
    discovery_host: config.discoveryAddress.split(':')[0] ?? '',
    pilot_grpc_address: addressText(splitAddress(config.discoveryAddress)),
    pilot_SAN: `[${sans.map((exact) => `{"exact":${goJson(exact)}}`).join(',')}]`,
    gcp_project_id: text(platform['gcp_project']),
    gcp_project_number: text(platform['gcp_project_number']),
    xds_type: xdsType,
    xds_root_cert: '',
  };
}

function text(value: JsonValue | undefined): string | undefined {
  return typeof value === 'string' && value !== '' ? value : undefined;
}

function ofStats({ stats, node, ...parameters }: BootstrapParameters): Names {
  const port = (name: string): bigint | undefined => {
    const number = Number(node.metadata[name] ?? 0);
    return number === 0 ? undefined : BigInt(number);
  };
  const list = (items: readonly string[]): Value => (items.length === 0 ? undefined : items);
  return {
    inclusionPrefix: list(stats.prefixes),
    inclusionSuffix: list(stats.suffixes),
    inclusionRegexps: list(stats.regexps),
    extraStatTags: list(stats.extraTags),
    histogram_buckets: stats.buckets.map(({ prefix, buckets }) => ({ match: { prefix }, buckets })),
    stats_flush_interval: stats.flushMs === undefined ? undefined : `${stats.flushMs / 1000}s`,
    stats_eviction_interval: stats.evictionMs === undefined ? undefined : `${stats.evictionMs / 1000}s`,
    envoy_status_port: port('ENVOY_STATUS_PORT') ?? 0n,
    envoy_prometheus_port: port('ENVOY_PROMETHEUS_PORT') ?? 0n,
    secure_metrics_port: port('ENVOY_SECURE_METRICS_PORT'),
    secure_merged_metrics_port: port('ENVOY_SECURE_MERGED_METRICS_PORT'),
    envoy_metrics_stats_compression: parameters.statsCompression,
    metrics_localhost_access_only: parameters.metricsLocalhostOnly,
    envoy_status_port_enable_proxy_protocol: parameters.statusProxyProtocol || undefined,
  };
}

function ofFamily({ family }: BootstrapParameters): Names {
  return {
    localhost: family.localhost,
    wildcard: family.wildcard,
    dns_lookup_family: family.dnsLookupFamily,
    dual_stack: family.other === undefined ? undefined : true,
    additional_localhost: family.other?.localhost,
    additional_wildcard: family.other?.wildcard,
  };
}

function ofServices({ services: { tracer, metrics, accessLog, statsd } }: BootstrapParameters): Names {
  return {
    ...(tracer === undefined ? {} : { [tracer.kind]: addressText(tracer.address), tracing_tls: json(tracer.tls) }),
    lightstepToken: tracer?.kind === 'lightstep' ? tracer.tokenFile : undefined,
    ...ofRemote('envoy_metrics_service', metrics),
    ...ofRemote('envoy_accesslog_service', accessLog),
    statsd: addressText(statsd),
  };
}

function ofRemote(name: string, service: RemoteService | undefined): Names {
  return {
    [`${name}_address`]: addressText(service?.address),
    [`${name}_tls`]: json(service?.tls),
    [`${name}_tcp_keepalive`]: service?.keepalive === undefined ? undefined : json(keepaliveOf(service.keepalive)),
  };
}

function keepaliveOf({ probes, timeSeconds, intervalSeconds }: Keepalive): JsonObject {
  const times = { keepalive_probes: probes, keepalive_time: timeSeconds, keepalive_interval: intervalSeconds };
  return { tcp_keepalive: Object.fromEntries(Object.entries(times).filter(([, value]) => value > 0)) };
}

function json(value: JsonObject | undefined): string | undefined {
  return value === undefined ? undefined : goJson(value);
}

function addressText(hostPort: HostPort | undefined): string | undefined {
  return hostPort === undefined ? undefined : `{"address": "${hostPort.address}", "port_value": ${hostPort.port}}`;
}

function splitAddress(hostPort: string): HostPort | undefined {
  const at = hostPort.lastIndexOf(':');
  return at < 0 ? undefined : { address: hostPort.slice(0, at), port: Number(hostPort.slice(at + 1)) };
}
