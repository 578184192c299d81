// The bridge: an ephemeral container with the proxy of the new revision. It serves the pod while the pod's own proxy restarts. Apart from its
// image, ports, drain, statistics and control plane it equals the pod's own proxy, which also keeps its settings. admission-policy.ts checks that, so that an account
// that moves pods cannot run other programs in them.
import { pick } from '../../std/pick.ts';
import { parseQuantity } from '../../std/quantity.ts';
import { drainDeadlineMs, requestSuffixes } from '../proxy/index.ts';
import { drainDurationOf, staySeconds } from './bridge-drain.ts';
import { type BridgePorts, newBridgePorts, nextBridgeName } from './bridge-ports.ts';
import { bridgesOf, type Container, type Pod, proxyOf, runningBridges, type Variable } from './pod.ts';
import { variableOf } from './variables.ts';

/** A bridge does not mount this. Istio's agent would find its own SDS socket there, and use or delete it as a credential socket. */
export const credentialPath = '/var/run/secrets/credential-uds';
export const usualConfigPath = '/etc/istio/proxy';
export const sdsPath = '/var/run/secrets/workload-spiffe-uds';
/** The files that the bridge writes must not replace those of the pod's own proxy. */
export const writtenPaths = [usualConfigPath, sdsPath, credentialPath];
/** A bridge writes its files to the volume of one of these mounts, because the pod's own proxy has no sockets there. */
export const sparePaths = ['/var/lib/istio/data', '/var/run/secrets/workload-spiffe-credentials'];

/** The fields of PROXY_CONFIG that a bridge sets, as regular expressions for JavaScript and CEL. */
export const configFields = {
  discoveryAddress: '"discoveryAddress": *"[^"]*"',
  proxyAdminPort: '"proxyAdminPort": *[0-9]+',
  statusPort: '"statusPort": *[0-9]+',
  drainDuration: '"drainDuration": *"[0-9a-z.]*"',
} as const;

/**
 * Annotation of a pod while a bridge may start. The kubelet can start a container late, when its image could not be pulled before or the runtime has
 * forgotten it. So the text of PROXY_CONFIG lacks its last character, and the kubelet adds the value of this annotation. Without it, agents of Istio
 * and Fairway end at once with an error.
 */
export const startKey = 'fairway.dev/bridge-may-start';
export const startValue = '}';
export const startVariable = {
  name: 'FAIRWAY_BRIDGE_MAY_START',
  valueFrom: { fieldRef: { fieldPath: `metadata.annotations['${startKey}']` } },
} as const;
export const startReference = `$(${startVariable.name})`;

/** Lets Envoy count its clients' requests. Agents read this like an annotation, unless the pod has the same one. */
const countingMetadata = `{"ANNOTATIONS":{"sidecar.istio.io/statsInclusionSuffixes":"${requestSuffixes.join()}"}}`;

/** The variables that a bridge has with its own values, and a regular expression for each value. */
export const addedVariables = {
  DNS_PROXY_ADDR: 'localhost:[0-9]+',
  EXIT_ON_ZERO_ACTIVE_CONNECTIONS: 'true',
  FAIRWAY_DRAIN_DEADLINE: '[0-9]+s',
  ISTIO_METAJSON_FAIRWAY: countingMetadata.replace(/[{}.]/g, '[$&]'),
  MINIMUM_DRAIN_DURATION: '[0-9]+s',
} as const;

/**
 * The next bridge of a pod.
 * @param injected the pod as the new revision's injector would create it
 */
export function bridgeFor(pod: Pod, injected: Pod): Container {
  const own = proxyOf(pod);
  const wanted = proxyOf(injected);
  if (own === undefined || wanted === undefined) throw new Error('a bridge needs a pod with a proxy');
  const name = nextBridgeName(pod);
  const spare = spareVolume(pod, own);
  const ports = newBridgePorts(pod, name);
  return {
    ...pick(wanted, ['image']),
    ...pick(own, ['args', 'imagePullPolicy']),
    name,
    env: [
      startVariable, // before the variable that refers to it
      ...(own.env ?? []).flatMap((each) => variableFor(each, { pod, own, wanted, ports }) ?? []),
      ...Object.entries(addedValues(pod, own, ports)).map(([key, value]) => ({ name: key, value })),
    ],
    // The same user, because Envoy shares its ports only with processes of that user.
    securityContext: { ...own.securityContext, readOnlyRootFilesystem: false },
    volumeMounts: (own.volumeMounts ?? [])
      .filter(({ subPath, mountPath }) => subPath === undefined && mountPath !== credentialPath)
      .map((mount) => (writtenPaths.includes(mount.mountPath) && spare ? { ...mount, name: spare } : mount)),
  };
}

function addedValues(
  pod: Pod,
  own: Container,
  ports: BridgePorts,
): Partial<Record<keyof typeof addedVariables, string>> {
  const { terminationGracePeriodSeconds = 30 } = pod.spec;
  // The deadline of the pod's own proxy is shorter by the time of its hook.
  const deadline = `${drainDeadlineMs({ graceMs: 1000 * terminationGracePeriodSeconds, preStopMs: 0 }) / 1000}s`;
  return {
    ...(variableOf(own, 'FAIRWAY_DRAIN_DEADLINE') !== undefined && { FAIRWAY_DRAIN_DEADLINE: deadline }),
    DNS_PROXY_ADDR: `localhost:${ports.dns}`, // the pod's own agent already uses the usual port
    EXIT_ON_ZERO_ACTIVE_CONNECTIONS: 'true',
    ISTIO_METAJSON_FAIRWAY: countingMetadata,
    MINIMUM_DRAIN_DURATION: `${staySeconds(pod, own)}s`,
  };
}

/** Two bridges must not share a volume: the later one would use the sockets of the other, which removes them when it ends. */
function spareVolume(pod: Pod, { volumeMounts = [] }: Container): string | undefined {
  const [first, second] = sparePaths.map((path) => volumeMounts.find(({ mountPath }) => mountPath === path)?.name);
  const isWritable =
    volumeMounts.some(({ mountPath, readOnly }) => mountPath === sparePaths[1] && readOnly !== true) &&
    pod.spec.volumes?.some(({ name, emptyDir }) => name === second && emptyDir !== undefined);
  // A bridge whose image could not be pulled may start together with the next one.
  const isTaken =
    hasSocketsIn(runningBridges(pod), first) ||
    (hasSocketsIn(bridgesOf(pod), first) && !hasSocketsIn(runningBridges(pod), second));
  return isTaken && isWritable === true ? second : first;
}

/** Whether the next bridge would use the sockets of one that runs, because no spare volume is free. */
export function wouldShareSockets(pod: Pod): boolean {
  const own = proxyOf(pod);
  return own !== undefined && hasSocketsIn(runningBridges(pod), spareVolume(pod, own));
}

function hasSocketsIn(bridges: readonly Container[], volume: string | undefined): boolean {
  return bridges.some((each) =>
    each.volumeMounts?.some(({ name, mountPath }) => name === volume && writtenPaths.includes(mountPath)),
  );
}

interface Proxies {
  readonly pod: Pod;
  readonly own: Container;
  readonly wanted: Container;
  readonly ports: BridgePorts;
}

/** CA_ADDR stays, as in the pod's own proxy. So if that CA is down, the move fails before it has ended a proxy that still has a certificate. */
function variableFor(variable: Variable, proxies: Proxies): Variable | undefined {
  const { name, value = '', valueFrom } = variable;
  if (Object.hasOwn(addedVariables, name)) return undefined;
  if (name === 'PROXY_CONFIG') return { name, value: configWith(value, proxies) };
  const resource = valueFrom?.resourceFieldRef?.resource;
  if (resource === undefined) return variable;
  // An ephemeral container has no resources, so the field would have the value of the whole node.
  const limit = limitOf(proxies.own, resource.replace('limits.', ''));
  return limit === undefined ? undefined : { name, value: limit };
}

/** Injectors write JSON. The policy requires these fields in this order and spelling, and then the rest of the text unchanged. */
function configWith(ownText: string, { pod, own, wanted, ports }: Proxies): string {
  const rest = Object.values(configFields).reduce(
    (text, field) => text.replace(new RegExp(`${field},?`), ''),
    ownText.trim().replace(/^\{|\}$/g, ''),
  );
  const [address] = new RegExp(configFields.discoveryAddress).exec(variableOf(wanted, 'PROXY_CONFIG') ?? '') ?? [];
  const drainDuration = drainDurationOf(pod, own);
  const fields = [
    address?.replace(/: +/, ':'),
    `"proxyAdminPort":${ports.admin}`,
    `"statusPort":${ports.status}`,
    drainDuration && `"drainDuration":"${drainDuration}"`,
    rest.replace(/,\s*$/, ''),
  ];
  return `{${fields.filter((field = '') => field.trim() !== '').join(',')}${startReference}`;
}

/** As the kubelet resolves a reference with divisor 1: whole CPUs, rounded up, or bytes. */
function limitOf({ resources }: Container, resource: string): string | undefined {
  const nano = parseQuantity(resources?.limits?.[resource] ?? '');
  return nano === undefined ? undefined : String((nano + 999_999_999n) / 1_000_000_000n);
}
