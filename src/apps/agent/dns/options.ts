// Whether the agent answers DNS queries, and with which settings.
import type { Sources } from '../sources.ts';

export interface DnsOptions {
  /** HOST:PORT. `localhost` means loopback in each IP family that the servers of resolv.conf have. */
  readonly address: string;
  /** Other agents may listen there too. */
  readonly isShared?: boolean;
  readonly namespace: string;
  /** The proxy's domain, of the form `NAMESPACE.svc.cluster.local`. */
  readonly domain: string;
  readonly forwardParallel: boolean;
  /** Time-out per server. */
  readonly forwardTimeoutMs: number;
}

/**
 * Undefined: the agent does not answer DNS queries. Interception redirects queries of sidecars only, but a gateway may
 * serve DNS too, for names of other clusters.
 */
export function dnsOptions({ role, settings }: Pick<Sources, 'role' | 'settings'>): DnsOptions | undefined {
  if (!settings.dnsServer && !(settings.dnsCapture && role === 'sidecar')) return undefined;
  const { podNamespace: namespace, domain } = settings;
  return {
    address: settings.dnsProxyAddress,
    isShared: settings.privateStatusPort !== 0,
    namespace,
    domain: domain === '' ? `${namespace}.svc.cluster.local` : domain,
    forwardParallel: settings.dnsForwardParallel,
    forwardTimeoutMs: settings.dnsForwardTimeoutMs,
  };
}
