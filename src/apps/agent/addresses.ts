// The pod's addresses, and the addresses that the agent itself connects from and to.
import type { Host } from '../../ports/host.ts';

/** The pod's own address first, because istiod uses the first one as the pod's address. */
export function podAddresses(
  instanceIp: string,
  annotations: Readonly<Record<string, string>>,
  { net }: Pick<Host, 'net'>,
): readonly string[] {
  const excluded = annotations['traffic.sidecar.istio.io/excludeInterfaces']?.split(',') ?? [];
  const found = net.addresses(excluded);
  const all = [instanceIp, ...(found.length === 0 && excluded.length === 0 ? ['127.0.0.1', '::1'] : found)];
  return [...new Set(all.filter((address) => address !== ''))];
}

export function isIpv6Only(addresses: readonly string[]): boolean {
  return addresses.length > 0 && addresses.every((address) => address.includes(':'));
}

/** `::1` only in a pod without IPv4. Envoy's admin port can have the other family: see `adminOf`. */
export function loopbackOf(addresses: readonly string[]): string {
  return isIpv6Only(addresses) ? '::1' : '127.0.0.1';
}

/** The local address for connections to the application. Interception does not redirect connections from it. */
export function probeSource(target: string): string {
  return target.includes(':') ? '::6' : '127.0.0.6';
}

/** The addresses of a cloud's metadata server. All clouds have the same one in IPv4. */
export const metadataIpv4 = '169.254.169.254';
export const metadataIpv6 = { ec2: 'fd00:ec2::254', gce: 'fd20:ce::254' } as const;
