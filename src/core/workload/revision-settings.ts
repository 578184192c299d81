// The settings of a revision that can change what happens to requests. Each revision is installed with its own values, so one is easily left out.
import {
  isObject,
  type JsonObject,
  type JsonValue,
  nameOf,
  objectAt,
  objectsAt,
  parseObject,
  sameJson,
  textAt,
} from '../std/json.ts';
import { listNames } from '../std/list-names.ts';
import { parseQuantity } from '../std/quantity.ts';
import { hasFairwayAgent } from './agent-version.ts';
import { defaultRevision, revisionKey, textMap } from './labels.ts';
import { meshConfigOf } from './mesh-config.ts';

/** Addresses of the revision itself, telemetry, and what other checks compare. */
const ignoredOfMesh =
  /^meshConfig\.(?:accessLog|enableTracing|enablePrometheusMerge|discoverySelectors|serviceScopeConfigs|defaultProviders|defaultConfig\.(?:discoveryAddress|tracing|proxyStatsMatcher|concurrency))/;

/** Names of the revision itself, telemetry, tuning, and what the charts of only some versions set. */
const ignoredVariables =
  /^env\.(?:REVISION$|POD_|SERVICE_ACCOUNT$|KUBECONFIG$|GO(?:MAXPROCS|MEMLIMIT|GC)$|PLATFORM$|JWT_POLICY$|CA_TRUSTED_NODE_ACCOUNTS$|ISTIOD_(?:ADDR|CUSTOM_HOST)$|\w+_WEBHOOK_CONFIG_NAME$|OTEL_|ENABLE_NATIVE_SIDECARS|PILOT_(?:TRACE|PUSH|DEBOUNCE|ENABLE_ANALYSIS))/;

/** Most other values differ between the charts of two versions, or do not affect requests. */
const compared = [
  /^values\.global\.(?:hub|tag|variant|network|meshID|meshNetworks|multiCluster\.clusterName|caAddress|pilotCertProvider|mountMtlsCerts|imagePullSecrets|caName|nativeNftables|sds|trustBundleName|proxy_init|platform|remotePilotAddress)(?:\.|$)/,
  /^values\.global\.proxy\.(?:image$|resources|include|exclude|clusterDomain|autoInject|holdApplication|lifecycle|privileged|seccompProfile|statusPort|startupProbe\.enabled)/,
  /^values\.sidecarInjectorWebhook\.(?:neverInject|alwaysInject|injectedAnnotations|defaultTemplates|rewriteApp)/,
  /^values\.pilot\.cni\.(?:enabled|provider)$/,
];

export const defaultTrustDomain = 'cluster.local';

/** Settings that people often write with their default. */
const defaults: Readonly<Record<string, JsonValue>> = {
  'meshConfig.trustDomain': defaultTrustDomain,
  'meshConfig.outboundTrafficPolicy.mode': 'ALLOW_ANY',
  'meshConfig.enableAutoMtls': true,
  'meshConfig.defaultConfig.holdApplicationUntilProxyStarts': false,
  'values.global.proxy.holdApplicationUntilProxyStarts': false,
  'values.global.proxy.image': 'proxyv2',
  'values.global.proxy.startupProbe.enabled': true,
  'values.global.proxy_init.forceApplyIptables': false,
  'values.global.nativeNftables': false,
  'values.pilot.cni.provider': 'default',
  'values.global.mountMtlsCerts': false,
};

/** A part is missing if its source was not found. */
export interface RevisionSettings {
  readonly meshConfig?: JsonObject | undefined;
  readonly values?: JsonObject | undefined;
  /** The further root certificate with which istiod fetches the keys of JWTs. */
  readonly jwksRoot?: string | undefined;
  /** The variables of istiod. */
  readonly env?: JsonObject | undefined;
}

/** The parts that a ConfigMap of a control plane contains. */
export function settingsIn(configMap: JsonObject): RevisionSettings {
  const data = objectAt(configMap, 'data');
  const { name, labels } = objectAt(configMap, 'metadata');
  const revision = textMap(labels)[revisionKey] ?? defaultRevision;
  const isNamed = (base: string): boolean => name === base || name === `${base}-${revision}`;
  if (isNamed('istio-sidecar-injector')) return { values: parseObject(textAt(data, 'values') ?? '') };
  if (isNamed('pilot-jwks-extra-cacerts')) return { jwksRoot: textAt(data, 'extra.pem')?.trim() };
  return isNamed('istio') ? { meshConfig: meshConfigOf(configMap) } : {};
}

/** The paths of the settings that differ, sorted. Only the parts that both revisions have are compared. */
export function changedSettings({ from, to }: Readonly<Record<'from' | 'to', RevisionSettings>>): readonly string[] {
  const parts = (['meshConfig', 'values', 'env'] as const).filter((part) => from[part] && to[part]);
  const flatten = (all: RevisionSettings) => new Map(parts.flatMap((part) => leavesOf(all[part] ?? {}, part)));
  const [before, after] = [flatten(from), flatten(to)];
  // A further provider changes nothing for the present policies.
  const paths = new Set([...before.keys(), ...after.keys().filter((path) => !path.startsWith(providers))]);
  const differs = (path: string) => !sameJson(before.get(path) ?? defaults[path], after.get(path) ?? defaults[path]);
  const changed = [...paths].filter((path) => isCompared(path) && differs(path));
  const losesRoot = parts.includes('meshConfig') && from.jwksRoot !== undefined && from.jwksRoot !== to.jwksRoot;
  return [...changed, ...(losesRoot ? ['values.pilot.jwksResolverExtraRootCA'] : [])].sort();
}

export function changedSettingsText(
  { from, to }: Readonly<Record<'from' | 'to', string>>,
  paths: readonly string[],
): string {
  const cni = paths.includes('values.pilot.cni.enabled')
    ? '. With the CNI plugin and a classic sidecar, init containers have no network'
    : '';
  return `${to} has other settings than ${from}, so requests of pods that move may fail: ${listNames(paths, 30)}${cni}`;
}

const providers = 'meshConfig.extensionProviders';
const maxPathLength = 200;

/** Empty values are left out, because charts write them for settings that are not set. */
function leavesOf(value: JsonValue, path: string): readonly (readonly [string, JsonValue])[] {
  // The chart has two names for this setting, and either one turns it on.
  if (/^values\.(?:pilot\.cni|istio_cni)\.enabled$/.test(path))
    return value === true ? [['values.pilot.cni.enabled', true]] : [];
  if (path === providers) return objectsAt({ value }, 'value').map((each) => [`${path}[${nameOf(each)}]`, each]);
  // The tags always differ, so only their agent is compared.
  if (path === 'values.global.tag') return hasFairwayAgent(JSON.stringify(value)) ? [[path, true]] : [];
  if (/^values\.global\.proxy(?:_init)?\.image$/.test(path) && typeof value === 'string')
    return [[path, value.replace(/(?::[\w.-]+)?(?:@[\w:]+)?$/, hasFairwayAgent(value) ? ':fairway' : '')]];
  if (path.includes('.resources.') && typeof value !== 'object')
    return [[path, String(parseQuantity(String(value)) ?? value)]];
  // These have an effect without any field.
  if (/^meshConfig\.(?:defaultHttpRetryPolicy|tcpKeepalive)$/.test(path) && isObject(value)) return [[path, value]];
  if (isObject(value) && path.length < maxPathLength)
    return Object.entries(value).flatMap(([key, inner]) => leavesOf(inner, `${path}.${key}`));
  return value === null || value === '' || sameJson(value, []) ? [] : [[path, value]];
}

function isCompared(path: string): boolean {
  if (path.startsWith('env.')) return !ignoredVariables.test(path);
  return path.startsWith('meshConfig.') ? !ignoredOfMesh.test(path) : compared.some((pattern) => pattern.test(path));
}
