// The CA of a pod's proxies. It is the one that was injected, also after a move.
import { textAt } from '../../std/json.ts';
import { type Pod, proxyOf } from './pod.ts';
import { addressKey } from './record.ts';
import { controlPlaneOf } from './recorded-move.ts';
import { configOf, isSwitchedOn, variableOf } from './variables.ts';

/** The Service of the CA that the pod's proxies use; undefined if the CA is not a Service of this cluster, or that is not certain. */
export function caServiceOf(pod: Pod): ReturnType<typeof serviceAt> {
  return isSwitchedOn(pod, 'FILE_MOUNTED_CERTS') ? undefined : serviceFor(pod, variableOf(proxyOf(pod), 'CA_ADDR'));
}

/** As `caServiceOf`, for the control plane with which the pod's own proxy would start now. */
export function controlPlaneServiceOf(pod: Pod): ReturnType<typeof serviceAt> {
  return serviceFor(pod, controlPlaneOf(pod));
}

function serviceFor({ spec }: Pod, address = ''): ReturnType<typeof serviceAt> {
  const isAliased = spec.hostAliases?.some(({ hostnames }) => hostnames?.includes(address.split(':')[0] ?? ''));
  return isAliased ? undefined : serviceAt(address);
}

/** The Service of this cluster that HOST:PORT names; undefined for other addresses. */
export function serviceAt(address: string): { readonly namespace: string; readonly name: string } | undefined {
  const [, name, namespace] = /^([-a-z0-9]+)\.([-a-z0-9]+)\.svc(?:\.cluster\.local)?:\d+$/.exec(address) ?? [];
  return name === undefined || namespace === undefined ? undefined : { namespace, name };
}

/**
 * The CA's Service as namespace/name, if it belongs to no revision. Istio's charts begin the names of a revision's Services with `istiod`.
 * @param pod has not moved yet, so it has the address of its first control plane
 */
export function separateCaOf(pod: Pod): string | undefined {
  const ca = caServiceOf(pod);
  if (ca === undefined || ca.name.startsWith('istiod')) return undefined;
  const controlPlanes = [textAt(configOf(proxyOf(pod)), 'discoveryAddress'), pod.metadata.annotations?.[addressKey]];
  return controlPlanes.some((each) => each?.split(/[.:]/, 1)[0] === ca.name) ? undefined : `${ca.namespace}/${ca.name}`;
}
