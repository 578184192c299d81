// The metrics of the mover. No label names a workload or a namespace, so that the number of time series stays small.
import { Counter, collectDefaultMetrics, Gauge, Histogram, type OpenMetricsContentType, Registry } from 'prom-client';
import { isFailure, type MeshStatusInput, type Share, stoppedRevisions } from '../../core/progress/index.ts';
import { type Way, ways } from '../../core/rollout/fleet/index.ts';
import type { Problem } from '../../core/std/errors.ts';
import { parseTimestamp } from '../../core/std/rfc3339.ts';
import { serveHealth } from '../shared/health.ts';

export type MoverMetrics = ReturnType<typeof createMoverMetrics>;

type Pass = Pick<MeshStatusInput, 'progress' | 'mover' | 'isPaused' | 'nowMs'>;
type Registers = Registry<OpenMetricsContentType>[];

const results = ['moved', 'failed', 'refused'] as const;

interface Move {
  readonly way: Way;
  readonly result: (typeof results)[number];
  readonly durationMs: number;
}

export function createMoverMetrics() {
  const registry = new Registry<OpenMetricsContentType>();
  registry.setContentType(Registry.OPENMETRICS_CONTENT_TYPE);
  collectDefaultMetrics({ register: registry });
  const registers = [registry];
  const failed = new Counter({ registers, name: 'fairway_mover_failed_passes_total', help: 'Passes with an error.' });
  return {
    ...registerLeader(registers),
    countMove: registerMoves(registers),
    countFailedPass: (): void => failed.inc(),
    scrape: async () => ({ type: registry.contentType, text: await registry.metrics() }),
  };
}

/** Only the leader shows its last pass. That of a former leader would keep alerts firing. */
function registerLeader(registers: Registers) {
  const leader = new Gauge({ registers, name: 'fairway_mover_leader', help: '1 while it holds the Lease.' });
  const [showPass, showMachines] = [registerPassGauges(registers), registerMachineProblems(registers)];
  showPass(undefined);
  let isLeading = false;
  return {
    setLeader: (isLeader: boolean): void => {
      isLeading = isLeader;
      leader.set(Number(isLeader));
      if (isLeader) return;
      showPass(undefined);
      showMachines([]);
    },
    /** After each successful pass. */
    observe: (pass: Pass): void => showPass(isLeading ? pass : undefined),
    observeMachines: (problems: readonly Problem[]): void => showMachines(isLeading ? problems : []),
  };
}

/** Serves /metrics and /healthz on all addresses. Port 0 is any free port. */
export async function serveMetrics(metrics: MoverMetrics, port: number) {
  const server = await serveHealth({ port }, metrics, () => true);
  return { port: server.port, close: server.stop };
}

function registerMoves(registers: Registers): (move: Move) => void {
  const moves = new Counter({
    registers,
    name: 'fairway_mover_moves_total',
    help: 'Attempts to move a pod.',
    labelNames: ['way', 'result'],
  });
  const seconds = new Histogram({
    registers,
    name: 'fairway_mover_move_seconds',
    help: 'Duration of successful moves.',
    labelNames: ['way'],
    buckets: [5, 10, 20, 30, 45, 60, 120, 300, 600],
  });
  // Prometheus misses the first increase of a series that does not start at 0.
  for (const way of ways) for (const result of results) moves.inc({ way, result }, 0);
  for (const way of ways) seconds.zero({ way });
  return ({ way, result, durationMs }) => {
    moves.inc({ way, result });
    if (result === 'moved') seconds.observe({ way }, durationMs / 1000);
  };
}

function registerMachineProblems(registers: Registers): (problems: readonly Problem[]) => void {
  const help = 'Problems of the last pass over virtual machines.';
  const gauge = new Gauge({ registers, name: 'fairway_mover_machine_problems', help, labelNames: ['code'] });
  return (problems) => {
    gauge.reset();
    for (const { code } of problems) gauge.inc({ code });
  };
}

function registerPassGauges(registers: Registers): (pass: Pass | undefined) => void {
  const gauges = passGauges.map(({ read, ...options }) => ({ read, gauge: new Gauge({ registers, ...options }) }));
  return (pass) => {
    for (const { gauge, read } of gauges) {
      gauge.reset();
      // After a reset, a gauge without labels is 0 instead of absent.
      gauge.remove({});
      for (const [value, labels = {}] of pass === undefined ? [] : read(pass)) gauge.inc(labels, value);
    }
  };
}

/** Samples with the same labels are added up. */
type Samples = readonly (readonly [value: number, labels?: Record<string, string>])[];

interface PassGauge {
  readonly name: string;
  readonly help: string;
  readonly labelNames?: readonly string[];
  readonly read: (pass: Pass) => Samples;
}

const timestamp = (ms: number | undefined): Samples => (ms === undefined ? [] : [[ms / 1000]]);

function shareGauge(name: string, key: keyof Share, help: string): PassGauge {
  const read = ({ progress }: Pass): Samples =>
    Object.entries(progress.revisions).map(([revision, share]) => [share[key], { revision }]);
  return { name, help, labelNames: ['revision'], read };
}

const passGauges: readonly PassGauge[] = [
  {
    name: 'fairway_mover_last_pass_timestamp_seconds',
    help: 'When the last successful pass ended.',
    read: ({ nowMs }) => timestamp(nowMs),
  },
  { name: 'fairway_mover_paused', help: '1 while the Mesh is paused.', read: ({ isPaused }) => [[Number(isPaused)]] },
  {
    name: 'fairway_mover_late',
    help: '1 while the upgrade is late.',
    read: ({ progress }) => [[Number(progress.state === 'late')]],
  },
  {
    name: 'fairway_mover_promised_timestamp_seconds',
    help: 'The promised end of the upgrade.',
    read: ({ progress }) => timestamp(parseTimestamp(progress.doneBy)),
  },
  {
    name: 'fairway_mover_expected_timestamp_seconds',
    help: 'The expected end of the upgrade.',
    read: ({ progress }) => timestamp(parseTimestamp(progress.expectedBy)),
  },
  shareGauge('fairway_mover_pods', 'pods', 'Pods that should have the revision.'),
  shareGauge('fairway_mover_moved_pods', 'moved', 'Pods that should have the revision, and have it.'),
  shareGauge('fairway_mover_machines', 'machines', 'Virtual machines that should have the revision.'),
  shareGauge(
    'fairway_mover_moved_machines',
    'movedMachines',
    'Virtual machines that should have the revision, and have it.',
  ),
  {
    name: 'fairway_mover_stragglers',
    help: 'Workloads that do not move by themselves.',
    labelNames: ['because'],
    read: ({ progress }) => progress.stragglers.map(({ because }) => [1, { because }]),
  },
  {
    name: 'fairway_mover_failed_workloads',
    help: 'Workloads whose move to the revision has failed.',
    labelNames: ['revision'],
    read: ({ mover }) => mover.stops.map((stop) => [Number(isFailure(stop)), { revision: stop.to }]),
  },
  {
    name: 'fairway_mover_revision_stopped',
    help: '1 while only holds and rollbacks move pods to the revision.',
    labelNames: ['revision'],
    read: ({ mover }) => stoppedRevisions(mover.stops).map((revision) => [1, { revision }]),
  },
];
