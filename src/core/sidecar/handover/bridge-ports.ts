// The name of a bridge, and the ports that follow from it.
import { parseGoBool } from '../../std/go-bool.ts';
import { bridgePrefix, bridgesOf, type Container, type Pod, proxyOf } from './pod.ts';
import { variableOf } from './variables.ts';

/** The agent opens `status` on all addresses, the others on the loopback interface. */
export interface BridgePorts {
  readonly admin: number;
  readonly status: number;
  readonly dns: number;
}

/** Each bridge of a pod has its own ports, because an ended one may still be stopping. */
const firstPort = 15200;

/**
 * Istio's agent accepts `/quitquitquit` from every loopback address, and Envoy forwards inbound connections from 127.0.0.6. So other pods
 * could end a bridge, unless its port is never redirected to Envoy. Of such ports, only that of HBONE tunnels is usually free.
 */
const tunnelPort = 15008;

export function bridgePorts(bridge: Container): BridgePorts {
  const admin = firstPort + 3 * (Number(bridge.name.slice(bridgePrefix.length)) - 1);
  const hasTunnelPort = variableOf(bridge, 'PROXY_CONFIG')?.includes(`:${admin},"statusPort":${tunnelPort}`) === true;
  return { admin, status: hasTunnelPort ? tunnelPort : admin + 1, dns: admin + 2 };
}

export function nextBridgeName({ spec, status }: Pod): string {
  const known = [...(spec.ephemeralContainers ?? []), ...(status?.ephemeralContainerStatuses ?? [])].filter(
    ({ name }) => name.startsWith(bridgePrefix),
  );
  const numbers = known.map(({ name }) => Number(name.slice(bridgePrefix.length)));
  return `${bridgePrefix}${Math.max(0, ...numbers) + 1}`;
}

export function newBridgePorts(pod: Pod, name: string): BridgePorts {
  const ports = bridgePorts({ name });
  return isTunnelPortFree(pod) ? { ...ports, status: tunnelPort } : ports;
}

/** A gateway may listen on that port itself. It needs no protection, because its traffic is not redirected to Envoy. */
function isTunnelPortFree(pod: Pod): boolean {
  const { args = [], env } = proxyOf(pod) ?? {};
  const settings = JSON.stringify([env, pod.metadata.annotations?.['proxy.istio.io/config']]);
  const hasTunnels =
    parseGoBool(variableOf(proxyOf(pod), 'ISTIO_META_ENABLE_HBONE') ?? '') ?? settings.includes('ENABLE_HBONE');
  const isTaken = bridgesOf(pod).some((each) => bridgePorts(each).status === tunnelPort);
  return args.includes('sidecar') && !hasTunnels && !isTaken;
}
