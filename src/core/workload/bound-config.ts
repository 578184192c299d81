// Configuration that applies to one revision: istiod ignores each object of Istio whose own label istio.io/rev is another revision (istio/istio
// pkg/config/model.go, LabelsInRevision). So such a label selects pods by their revision, as a selector does.
import { asList, asObject, type JsonObject, nameOf, textAt } from '../std/json.ts';
import { gatewayNameKey, waypointController } from './gateway-api.ts';
import { revisionKey, textMap } from './labels.ts';
import { managedGatewayKey } from './proxy-revision.ts';
import { type PodSelector, workloadSelector } from './selector.ts';

const groups = /^(?:networking|security|telemetry|extensions)\.istio\.io\//;

/** The Gateway API and its extensions. A Gateway itself is a workload of its revision. */
const gatewayApi = /^(?:gateway|inference)\.networking\.(?:x-)?k8s\.io\//;

/** These configure the proxies of their own namespace, or in the root namespace those of the mesh. Others also apply to clients elsewhere. */
const local = /^(?:Sidecar|EnvoyFilter|ProxyConfig|Telemetry|WasmPlugin|TrafficExtension|.*(?:Policy|Authentication))$/;

/** These apply only to Gateways of the Gateway API. */
const ofGateways = /^(?:X?ListenerSet|ReferenceGrant|InferencePool)$/;

/** No real label. It names the WorkloadGroup of a machine, which registers only with an istiod that has this group. */
export const machineGroupKey = 'fairway.dev/workload-group';

export const boundPath = ['metadata', 'labels'] as const;

export function mayBeBound(apiVersion = '', kind = ''): boolean {
  return groups.test(apiVersion) || (gatewayApi.test(apiVersion) && kind !== 'Gateway' && kind !== 'GatewayClass');
}

/** What limits an object of Istio to some revisions, as selectors of pods: its label, and the versions of proxies in an EnvoyFilter. */
export function boundSelectors(object: JsonObject): readonly PodSelector[] {
  return [...labelSelector(object), ...versionSelectors(object)];
}

function labelSelector(object: JsonObject): readonly PodSelector[] {
  const kind = textAt(object, 'kind') ?? '';
  const revision = textMap(asObject(object['metadata'])['labels'])[revisionKey];
  if (revision === undefined || !mayBeBound(textAt(object, 'apiVersion'), kind)) return [];
  if (kind === 'WorkloadGroup') {
    const matchLabels = { [revisionKey]: revision, [machineGroupKey]: nameOf(asObject(object['metadata'])) };
    return [{ path: boundPath, selector: { matchLabels }, crossesNamespaces: false }];
  }
  const isLocal = local.test(kind) && groups.test(textAt(object, 'apiVersion') ?? '') && !disablesMtls(object);
  const { selector, workloadSelector: ofWorkloads } = asObject(object['spec']);
  const hasPods = isLocal || kind === 'Gateway';
  const { matchLabels, matchExpressions = [] } = workloadSelector(hasPods ? (selector ?? labelsOf(ofWorkloads)) : {});
  const own = {
    matchLabels: { ...matchLabels, [revisionKey]: revision },
    matchExpressions: [...matchExpressions, ...gatewayConditions(kind, object)],
  };
  return [
    {
      path: boundPath,
      selector: own,
      crossesNamespaces: !isLocal || targetsOf(object).some(isService),
      ...effectOf(kind, object),
    },
  ];
}

/** Istio's policies and filters with `targetRefs` apply only to the Gateway API's gateways and to waypoints. */
function gatewayConditions(kind: string, object: JsonObject) {
  const targets = targetsOf(object);
  if (targets.length === 0 && !ofGateways.test(kind)) return [];
  const ofGateway = { key: gatewayNameKey, operator: 'Exists' };
  const ofWaypoint = { key: managedGatewayKey, operator: 'In', values: [waypointController] };
  // A policy for both a Gateway and a Service also counts for the gateways of other namespaces. At worst, that gives a needless warning.
  return targets.length > 0 && targets.every(isService) ? [ofGateway, ofWaypoint] : [ofGateway];
}

function targetsOf(object: JsonObject): readonly unknown[] {
  if (!groups.test(textAt(object, 'apiVersion') ?? '')) return [];
  const { targetRef, targetRefs } = asObject(object['spec']);
  return [targetRef ?? [], asList(targetRefs)].flat();
}

/** The waypoint of such a target enforces its policies, and can be in any namespace (`istio.io/use-waypoint-namespace`). */
function isService(target: unknown): boolean {
  return /^Service(?:Entry)?$/.test(textAt(asObject(target), 'kind') ?? '');
}

function effectOf(kind: string, { spec }: JsonObject): Pick<PodSelector, 'effect'> {
  return kind === 'AuthorizationPolicy' ? { effect: textAt(asObject(spec), 'action') ?? 'ALLOW' } : {};
}

/** Such a PeerAuthentication also makes the clients in all namespaces send plain text. */
function disablesMtls({ spec }: JsonObject): boolean {
  const { mtls, portLevelMtls } = asObject(spec);
  return [mtls, ...Object.values(asObject(portLevelMtls))].some((each) => asObject(each)['mode'] === 'DISABLE');
}

/** istiod omits a patch for proxies whose version does not match `proxyVersion`. */
function versionSelectors(object: JsonObject): readonly PodSelector[] {
  if (!isEnvoyFilter(textAt(object, 'apiVersion'), textAt(object, 'kind'))) return [];
  const { configPatches, workloadSelector: ofWorkloads } = asObject(object['spec']);
  const selector = {
    ...workloadSelector(labelsOf(ofWorkloads)),
    matchExpressions: gatewayConditions('EnvoyFilter', object),
  };
  const crossesNamespaces = targetsOf(object).some(isService);
  return asList(configPatches).flatMap((item, index) => {
    const patch = asObject(item);
    const { key, pattern } = versionPattern(asObject(asObject(patch['match'])['proxy']));
    const path = ['spec', 'configPatches', String(index), 'match', 'proxy', key];
    const versions = { pattern, applyTo: textAt(patch, 'applyTo') ?? '' };
    // Envoy has renamed its filters, for example envoy.lua to envoy.filters.http.lua.
    const effect = textAt(asObject(asObject(patch['patch'])['value']), 'name')?.replace(
      /^envoy\.(?:filters\.\w+\.)?/,
      '',
    );
    return pattern === '' ? [] : [{ path, selector, crossesNamespaces, versions, effect }];
  });
}

/** A patch can also require an exact version, with ISTIO_VERSION in `metadata`. */
function versionPattern(proxy: JsonObject) {
  const version = textAt(asObject(proxy['metadata']), 'ISTIO_VERSION');
  return version === undefined
    ? { key: 'proxyVersion', pattern: textAt(proxy, 'proxyVersion') ?? '' }
    : { key: 'metadata', pattern: `^${version.replaceAll(/[.+]/g, '\\$&')}$` };
}

export function isEnvoyFilter(apiVersion = '', kind = ''): boolean {
  return kind === 'EnvoyFilter' && groups.test(apiVersion);
}

function labelsOf(selector: unknown): unknown {
  return asObject(selector)['labels'];
}
