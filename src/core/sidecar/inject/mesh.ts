// Istio's MeshConfig and ProxyConfig: the defaults, and YAML that overrides them (whole fields; metadata by key). Data
// is JSON without fields that have their zero value.
import { readFirstValue, YamlError } from '../../formats/yaml/index.ts';
import { clone, isObject, type JsonObject, type JsonValue, objectAt } from '../../std/json.ts';
import { controlPlaneNamespace, defaultTrustDomain } from '../../workload/index.ts';
import { applyMessage, mergeProxyConfig, meshType, proxyDefaults, type ReportInvalid } from '../mesh/index.ts';
import { InjectError } from './error.ts';
import { meshProblem } from './mesh-problem.ts';
import type { ProxyConfigLayers } from './proxy-configs.ts';

/** Istio's default MeshConfig (pkg/config/mesh). */
const meshDefaults: JsonObject = {
  proxyListenPort: 15001,
  proxyInboundListenPort: 15006,
  connectTimeout: '10s',
  protocolDetectionTimeout: '0s',
  ingressClass: 'istio',
  ingressService: 'istio-ingressgateway',
  ingressControllerMode: 'STRICT',
  enableTracing: true,
  outboundTrafficPolicy: { mode: 'ALLOW_ANY' },
  inboundTrafficPolicy: {},
  enableAutoMtls: true,
  trustDomain: defaultTrustDomain,
  defaultServiceExportTo: ['*'],
  defaultVirtualServiceExportTo: ['*'],
  defaultDestinationRuleExportTo: ['*'],
  rootNamespace: controlPlaneNamespace,
  localityLbSetting: { enabled: true },
  dnsRefreshRate: '60s',
  enablePrometheusMerge: true,
  extensionProviders: [
    { name: 'prometheus', prometheus: {} },
    { name: 'stackdriver', stackdriver: {} },
    { name: 'envoy', envoyFileAccessLog: { path: '/dev/stdout' } },
  ],
  defaultProviders: {},
};

/** MeshConfig as JSON. Its `defaultConfig` is a complete ProxyConfig. */
export interface Mesh {
  readonly config: JsonObject;
}

/** Parses a MeshConfig and adds the defaults. @throws InjectError */
export function parseMesh(yaml: string): Mesh {
  const settings = readMap(yaml, 'the mesh configuration');
  const { defaultConfig, extensionProviders, ...rest } = settings;
  const config = applyMessage(meshType('MeshConfig'), clone(meshDefaults), rest, { path: '', reportInvalid });
  config['extensionProviders'] = mergeProviders(meshDefaults['extensionProviders'] ?? [], extensionProviders ?? null);
  const proxy = isObject(defaultConfig) ? mergeProxyConfig(proxyDefaults, defaultConfig, reportInvalid) : proxyDefaults;
  config['defaultConfig'] = proxy;
  const problem = meshProblem(config);
  if (problem !== undefined) throw new InjectError(`the mesh configuration is invalid: ${problem}`);
  return { config };
}

/** The effective ProxyConfig of a mesh. */
export function proxyConfigOf({ config }: Mesh): JsonObject {
  return objectAt(config, 'defaultConfig');
}

/** @throws InjectError */
export function readAnnotation(yaml: string): JsonObject {
  return readMap(yaml, 'the annotation proxy.istio.io/config');
}

/** Overrides the mesh's ProxyConfig with the annotation `proxy.istio.io/config`. @throws InjectError */
export function withProxyConfig(mesh: Mesh, yaml: string): Mesh {
  const settings = readAnnotation(yaml);
  return { config: { ...mesh.config, defaultConfig: mergeProxyConfig(proxyConfigOf(mesh), settings, reportInvalid) } };
}

/** Overrides the mesh's ProxyConfig with the annotation and with ProxyConfig resources. @throws InjectError */
export function withLayers(mesh: Mesh, annotation: string | undefined, layers: ProxyConfigLayers | undefined): Mesh {
  const put = (under: Mesh, config: JsonObject): Mesh => ({
    config: { ...under.config, defaultConfig: mergeProxyConfig(proxyConfigOf(under), config, reportInvalid) },
  });
  const below = (layers?.below ?? []).reduce(put, mesh);
  const annotated = annotation === undefined ? below : withProxyConfig(below, annotation);
  return layers?.above === undefined ? annotated : put(annotated, layers.above);
}

function mergeProviders(base: JsonValue, settings: JsonValue): JsonValue {
  const list = Array.isArray(base) ? clone(base) : [];
  for (const provider of Array.isArray(settings) ? settings.filter(isObject) : []) {
    const at = list.findIndex((known) => isObject(known) && known['name'] === provider['name']);
    if (at < 0) list.push(provider);
    else list[at] = provider;
  }
  return list;
}

function readMap(yaml: string, what: string): JsonObject {
  let data: unknown;
  try {
    data = readFirstValue(yaml);
  } catch (error) {
    if (error instanceof YamlError) throw new InjectError(`${what} is not YAML: ${error.message}`);
    throw error;
  }
  if (data === null) return {};
  if (!isObject(data)) throw new InjectError(`${what} is not a map`);
  return data;
}

const reportInvalid: ReportInvalid = (path, expected, value) => {
  throw new InjectError(`${path}: expected ${expected}, found ${JSON.stringify(value).slice(0, 80)}`);
};
