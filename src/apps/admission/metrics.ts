// The metrics of the admission server. Their labels have few possible values, and none comes from a pod, or users could
// create time series without limit.
import { Counter, collectDefaultMetrics, Gauge, Histogram, Registry } from 'prom-client';

export type Metrics = ReturnType<typeof createMetrics>;

/** Uses its own registry, so that two servers in one process do not share metrics. */
export function createMetrics() {
  const registry = new Registry();
  const registers = [registry];
  collectDefaultMetrics({ register: registry });
  const callbacks: (() => void)[] = [];
  return {
    /** Adds a callback that sets gauges before each scrape. */
    beforeScrape: (callback: () => void) => void callbacks.push(callback),
    scrape: async (): Promise<{ readonly type: string; readonly text: string }> => {
      for (const callback of callbacks) callback();
      return { type: registry.contentType, text: await registry.metrics() };
    },
    reviews: new Counter({
      registers,
      name: 'fairway_admission_reviews_total',
      help: 'Answered reviews, by verdict and reason.',
      labelNames: ['path', 'verdict', 'because', 'dry_run'],
    }),
    labels: new Counter({
      registers,
      name: 'fairway_admission_labels_total',
      help: 'Pods whose revision label was changed, by the new revision.',
      labelNames: ['revision', 'because'],
    }),
    guarded: new Counter({
      registers,
      name: 'fairway_admission_guarded_total',
      help: 'Pods to which the shutdown guard was added.',
    }),
    rejected: new Counter({
      registers,
      name: 'fairway_admission_refused_total',
      help: 'Requests that were not valid reviews, by HTTP status.',
      labelNames: ['status'],
    }),
    cut: new Counter({
      registers,
      name: 'fairway_admission_cut_total',
      help: 'Connections that were closed to keep within the limits for memory, connections, pipelining and input, or for a missing client certificate.',
      labelNames: ['because'],
    }),
    seconds: new Histogram({
      registers,
      name: 'fairway_admission_review_seconds',
      help: 'Time from the last byte of a request to its answer.',
      labelNames: ['path'],
      buckets: [0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 1],
    }),
    inFlight: new Gauge({
      registers,
      name: 'fairway_admission_in_flight',
      help: 'Requests that are being read or answered.',
    }),
    ...rules(registers),
    ...certificates(registers),
    ...policyTables(registers),
    ...caches(registers),
  };
}

function caches(registers: Registry[]) {
  const byResource = (name: string, help: string) => new Gauge({ registers, name, help, labelNames: ['resource'] });
  return {
    cacheSynced: byResource('fairway_admission_cache_synced', '1 after the first complete copy of a resource.'),
    cacheSilence: byResource(
      'fairway_admission_cache_silence_seconds',
      'Time since the last event or bookmark of a resource.',
    ),
    cacheBehind: byResource(
      'fairway_admission_cache_behind',
      '1 while a resource is listed, or its watch is down or too slow.',
    ),
    cacheMissed: new Counter({
      registers,
      name: 'fairway_admission_cache_missed_total',
      help: 'Objects that differed from the cluster because the API server did not report a change.',
      labelNames: ['resource'],
    }),
    owners: new Gauge({ registers, name: 'fairway_admission_owners', help: 'Owners in the cache.' }),
  };
}

function policyTables(registers: Registry[]) {
  return {
    policyTables: new Gauge({
      registers,
      name: 'fairway_admission_policy_tables',
      help: 'Tables of the policy that are up to date; only on the leader.',
    }),
    policyErrors: new Counter({
      registers,
      name: 'fairway_admission_policy_errors_total',
      help: 'Failed attempts to write the tables of the policy, or to use the Lease.',
    }),
    policyDelay: new Histogram({
      registers,
      name: 'fairway_admission_policy_delay_seconds',
      help: 'Time from a change to the write of the policy tables that contain it; only on the leader.',
      buckets: [0.25, 0.5, 1, 2, 3, 5, 10, 30, 120],
    }),
  };
}

function rules(registers: Registry[]) {
  return {
    rulesLoaded: new Gauge({
      registers,
      name: 'fairway_admission_rules_loaded_timestamp_seconds',
      help: 'When the current rules were loaded.',
    }),
    rulesBroken: new Gauge({
      registers,
      name: 'fairway_admission_rules_broken',
      help: '1 while the files cannot be used and older rules are in use, or while the server needs --cluster.',
    }),
  };
}

function certificates(registers: Registry[]) {
  return {
    certificateEnd: new Gauge({
      registers,
      name: 'fairway_admission_certificate_not_after_timestamp_seconds',
      help: 'When the certificate in use expires.',
    }),
    outdatedConfigurations: new Gauge({
      registers,
      name: 'fairway_admission_outdated_configurations',
      help: 'Webhook configurations whose caBundle the leader cannot read or change; 0 on other replicas.',
    }),
  };
}
