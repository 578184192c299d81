// Settings of the status port: probes of the application, and whose metrics are merged.
import type { AppProbe, ScrapeTarget } from '../../../core/sidecar/proxy/index.ts';
import { loopbackOf } from '../addresses.ts';
import type { Sources } from '../sources.ts';

export interface StatusOptions {
  /** 0: there is no status port. */
  readonly port: number;
  /** If it is not 0, other agents may listen on every port but this one. */
  readonly privatePort: number;
  readonly probes: ProbeOptions;
  readonly metrics: MetricsOptions;
}

export interface ProbeOptions {
  readonly probes: ReadonlyMap<string, AppProbe>;
  /** The pod's address, or loopback. */
  readonly appHost: string;
  readonly statusPort: number;
  /** HTTPS probes may use HTTP/2, as in the kubelet. */
  readonly http2: boolean;
}

export interface MetricsOptions {
  /** Where the application serves metrics. */
  readonly targets: readonly ScrapeTarget[];
  /** Where Envoy and the application are scraped. */
  readonly loopback: string;
  /** 0: Envoy's metrics are left out. */
  readonly envoyPort: number;
  /** Only clients on this machine get metrics. */
  readonly localhostOnly: boolean;
}

export function statusOptions({ role, settings, proxyConfig, addresses, ...app }: Sources): StatusOptions {
  const { statusPort } = proxyConfig;
  const loopback = loopbackOf(addresses);
  return {
    port: statusPort,
    privatePort: settings.privateStatusPort,
    probes: {
      probes: app.probes,
      appHost: settings.probeLocalhost ? loopback : (addresses[0] ?? loopback),
      statusPort,
      http2: settings.http2Probes,
    },
    metrics: {
      targets: role === 'sidecar' ? app.scrapeTargets : [],
      loopback,
      envoyPort: settings.mergeEnvoyStats && !settings.disableEnvoy ? settings.envoyPrometheusPort : 0,
      localhostOnly: settings.metricsLocalhostOnly,
    },
  };
}
