// The status port (15020): readiness, probes of the application, metrics, requests to drain and to quit. Public API of
// this folder.
import type { RequestHandler, Server } from '../../../ports/host.ts';
import type { DnsProxy } from '../dns/dns.ts';
import type { Proxy } from '../envoy/envoy.ts';
import type { Identity } from '../identity/identity.ts';
import type { Context, Part } from '../part.ts';
import type { XdsProxy } from '../xds/xds.ts';
import { appProbeHandler } from './app-probe.ts';
import { limitScrapes } from './limit-scrapes.ts';
import { metricsHandler } from './metrics.ts';
import type { StatusOptions } from './options.ts';
import { ownMetrics } from './own-metrics.ts';
import { statusHandler } from './routes.ts';

export interface StatusServer extends Part {
  /** Stops listening. Open connections are kept. */
  readonly close: () => void;
}

/** The parts whose state the status port reports. */
export interface ReportedParts {
  readonly proxy: Pick<Proxy, 'readiness' | 'readyAfterMs' | 'feed'>;
  readonly dns: Pick<DnsProxy, 'counts' | 'tableJson'> | undefined;
  readonly identity: Pick<Identity, 'counts'>;
  readonly xds: Pick<XdsProxy, 'reconnect'>;
}

export function createStatusServer(options: StatusOptions, context: Context, parts: ReportedParts): StatusServer {
  const { port, privatePort } = options;
  const isShared = privatePort !== 0 && port !== privatePort;
  let server: Server | undefined;
  return {
    start: async () => {
      if (port === 0) return undefined;
      try {
        server = await context.host.net.serve(port, createHandler(options, context, parts), { isShared });
        return undefined;
      } catch (error) {
        return `status port ${port}: ${String(error)}`;
      }
    },
    stop: () => server?.end(),
    close: () => server?.close(),
  };
}

function createHandler(
  options: StatusOptions,
  context: Context,
  { proxy, dns, identity, xds }: ReportedParts,
): RequestHandler {
  const { host } = context;
  const metrics = metricsHandler(options.metrics, context, (scrapes) =>
    ownMetrics({
      scrapes,
      usage: host.processes.usage(),
      readyAfterMs: proxy.readyAfterMs(),
      dns: dns?.counts(),
      certificates: identity.counts(),
    }),
  );
  return statusHandler({
    readiness: proxy.readiness,
    feed: proxy.feed,
    reconnect: xds.reconnect,
    appProbe: appProbeHandler(options.probes, host),
    metrics: limitScrapes(metrics, host.clock),
    metricsLocalhostOnly: options.metrics.localhostOnly,
    nameTable: () => dns?.tableJson(),
  });
}
