// The admission server. `serveAdmission` starts all parts in their order, and stops them in the reverse order:
//
//   rules      rollouts.yml, fairway.yml and rollouts.lock
//   version    version of the API server                                          │
//   caches     owners, namespaces and webhook configurations                      │ not with --no-cluster
//   injectors  templates and mesh configuration of each revision in --inject      │
//   health     /metrics, /healthz and /readyz
//   listener   /krispr and /inject; waits for the first certificate
import type { Compat } from '../../core/sidecar/inject/index.ts';
import type { Cluster } from '../../ports/cluster.ts';
import { type Address, serveHealth } from '../shared/health.ts';
import { type Caches, emptyCaches, startCaches } from './caches.ts';
import { type ClusterVersion, followVersion, unknownVersion } from './cluster-version.ts';
import { type Events, noEvents, startEvents } from './events.ts';
import { FairQueue } from './fair-queue.ts';
import type { FirstSeenStore } from './first-seen.ts';
import { followRules, type RulePorts } from './follow-rules.ts';
import { injectRoute } from './inject-route.ts';
import { followInjectors, type InjectorConfigs, noInjectors } from './injector-configs.ts';
import { krisprRoute } from './krispr-route.ts';
import { memoryBudget } from './memory-budget.ts';
import { createMetrics, type Metrics } from './metrics.ts';
import { createParts, type Parts } from './parts.ts';
import { proxyLifecycle } from './proxy-lifecycle.ts';
import { awaitRemovals } from './removed-revisions.ts';
import { answerRequest } from './routes.ts';
import { serveTls } from './serve-tls.ts';
import type { Certificate } from './server.ts';

export interface AdmissionPorts extends RulePorts {
  readonly certificate: () => Promise<Certificate>;
  /** The number of webhook configurations without the current roots, for the metrics. */
  readonly outdatedConfigurations?: (() => number) | undefined;
  /** Absent: owners and injectors are unknown, so only labels of retired revisions and forced moves change. */
  readonly cluster?: Cluster | undefined;
  readonly pause: (ms: number) => Promise<void>;
  /**
   * Called once, when the caches are complete and before the server is ready, so that no review waits for the
   * collection of what loading them left.
   */
  readonly collectGarbage?: () => void;
  /** Where the times at which owners were first seen survive a restart. Absent: they do not. */
  readonly firstSeenStore?: FirstSeenStore | undefined;
  /** Revisions whose pods are injected, with the templates in the ConfigMaps of istiod's injectors. */
  readonly inject?: { readonly revisions: readonly string[]; readonly compat: Compat };
}

export interface AdmissionSettings {
  readonly listen: Address;
  readonly metrics: Address;
  /** This replica's name in Events. */
  readonly instance: string;
  /** Interval between two reads of the rules and the certificate. */
  readonly pollMs: number;
  /** How long the server accepts connections after it has become unready. */
  readonly drainDelayMs: number;
  /** How long open requests may take after that. */
  readonly drainDeadlineMs: number;
  /** Replaces the time for the body of a request. */
  readonly bodyMs?: number;
}

export interface RunningAdmission {
  readonly port: number;
  readonly metricsPort: number;
  readonly isReady: () => boolean;
  /** Whether the server has the templates of a revision. */
  readonly canInject: (revision: string) => boolean;
  readonly drain: () => Promise<void>;
}

/** The Deployment allows 1 GiB, of which the caches may need 512 MiB. */
const maxUnfinishedBytes = 64 * 2 ** 20;

/**
 * Resolves when the server listens; it is ready when its caches are complete. If the start fails, all parts are
 * stopped.
 */
export async function serveAdmission(settings: AdmissionSettings, ports: AdmissionPorts): Promise<RunningAdmission> {
  const { cluster, log, nowMs, inject } = ports;
  const { pollMs, drainDelayMs, drainDeadlineMs } = settings;
  const metrics = metricsOf(ports);
  const parts = createParts();
  let phase: 'starting' | 'serving' | 'draining' = 'starting';
  try {
    // Without the injectors no pod of their revisions could start, and they do not need the rules.
    const startsWithoutRules = inject !== undefined && inject.revisions.length > 0;
    const rules = parts.add(await followRules({ ...ports, metrics, pollMs, startsWithoutRules }));
    const { version, caches, injectors, events } =
      cluster === undefined ? withoutCluster : startClusterParts(cluster, { settings, ports, metrics, parts });
    rules.onChange(({ fleet }) => caches.followKinds(fleet.kinds));
    await caches.followKinds(rules.current().fleet.kinds);

    const areOthersRemoved = awaitRemovals({
      configurations: caches.injectorNames,
      revisions: inject?.revisions ?? [],
      log,
    });
    const isReady = collectingOnce(
      () => phase === 'serving' && caches.synced() && injectors.ready() && areOthersRemoved(),
      ports.collectGarbage,
    );
    const health = parts.add(await serveHealth(settings.metrics, metrics, isReady));

    const lifecycle = proxyLifecycle({ rules: rules.current, minor: version.minor });
    const routes = [
      krisprRoute({ rules, caches, version, events, metrics, nowMs, log }),
      injectRoute({ injectors, lifecycle, compat: inject?.compat ?? 'fairway', log }),
    ];
    const onError = (error: unknown): void => log.error({ error: String(error) }, 'request failed');
    const memory = memoryBudget(maxUnfinishedBytes, () => metrics.cut.inc({ because: 'memory' }));
    const context = {
      routes,
      metrics,
      memory,
      queue: new FairQueue(maxUnfinishedBytes),
      isDraining: () => phase === 'draining',
      onError,
    };
    const listener = await serveTls({
      address: settings.listen,
      certificate: ports.certificate,
      onRequest: (request, response) => answerRequest(request, response, context),
      onCut: (because) => metrics.cut.inc({ because }),
      bodyMs: settings.bodyMs,
      nowMs: ports.nowMs,
      pollMs,
      metrics,
      log,
    });
    phase = 'serving';

    const drain = async (): Promise<void> => {
      log.info({}, 'draining');
      phase = 'draining';
      await ports.pause(drainDelayMs);
      await listener.close(drainDeadlineMs);
      await parts.stop();
      log.info({}, 'drained');
    };
    const canInject = (revision: string): boolean => injectors.of(revision) !== undefined;
    return { port: listener.port, metricsPort: health.port, isReady, canInject, drain };
  } catch (error) {
    await parts.stop();
    throw error;
  }
}

function metricsOf({ outdatedConfigurations = () => 0 }: AdmissionPorts): Metrics {
  const metrics = createMetrics();
  metrics.beforeScrape(() => metrics.outdatedConfigurations.set(outdatedConfigurations()));
  return metrics;
}

interface ClusterParts {
  readonly version: Pick<ClusterVersion, 'minor'>;
  readonly caches: Caches;
  readonly injectors: InjectorConfigs;
  readonly events: Pick<Events, 'warn'>;
}

const withoutCluster: ClusterParts = {
  version: unknownVersion,
  caches: emptyCaches,
  injectors: noInjectors,
  events: noEvents,
};

interface Dependencies {
  readonly settings: AdmissionSettings;
  readonly ports: AdmissionPorts;
  readonly metrics: Metrics;
  readonly parts: Parts;
}

function startClusterParts(cluster: Cluster, { settings, ports, metrics, parts }: Dependencies): ClusterParts {
  const { nowMs, log, firstSeenStore, inject = { revisions: [] } } = ports;
  return {
    version: parts.add(followVersion(cluster, log)),
    caches: parts.add(startCaches({ cluster, nowMs, log, metrics, firstSeenStore })),
    injectors: parts.add(inject.revisions.length === 0 ? noInjectors : followInjectors(cluster, inject.revisions, log)),
    events: startEvents({ cluster, nowMs, instance: settings.instance, log }),
  };
}

/** `isReady`, but the first time that it holds, garbage is collected before the answer. */
function collectingOnce(isReady: () => boolean, collectGarbage = (): void => {}): () => boolean {
  let hasCollected = false;
  return () => {
    if (!isReady()) return false;
    if (!hasCollected) collectGarbage();
    hasCollected = true;
    return true;
  };
}
