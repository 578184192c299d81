// What the pod itself says about its unfinished move. With it, the move can continue without an injector.
import { configFields } from './bridge.ts';
import { destinationOf } from './destination.ts';
import { bridgesOf, type Pod, proxyName, runningBridges } from './pod.ts';
import { addressKey, type Destination, recordOf } from './record.ts';
import { variableOf } from './variables.ts';

/** The address of the control plane with which the pod's own proxy would start now. */
export function controlPlaneOf(pod: Pod): string | undefined {
  return pod.metadata.annotations?.[addressKey] ?? destinationOf(pod)?.address;
}

export function recordedDestination(pod: Pod): Destination {
  const { revision = '', image = '' } = recordOf(pod) ?? {};
  return { revision, image, address: controlPlaneOf(pod) ?? '' };
}

/**
 * A substitute for the injector's answer, whose proxy is the pod's last bridge. Undefined unless that bridge runs and agrees with the record,
 * because a tenant can forge annotations.
 */
export function injectedLikeBridge(pod: Pod): Pod | undefined {
  const [bridge, to] = [bridgesOf(pod).at(-1), recordedDestination(pod)];
  if (bridge === undefined || !runningBridges(pod).includes(bridge) || bridge.image !== to.image) return undefined;
  const [field] = new RegExp(configFields.discoveryAddress).exec(variableOf(bridge, 'PROXY_CONFIG') ?? '') ?? [];
  // Injectors leave out the address of the revision `default`.
  if (field !== undefined && !field.endsWith(`"${to.address}"`)) return undefined;
  return { ...pod, spec: { ...pod.spec, initContainers: [], containers: [{ ...bridge, name: proxyName }] } };
}
