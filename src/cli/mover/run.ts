// `fairway mover serve`: moves pods and virtual machines until a signal, or prints what it would do.
import { hostname } from 'node:os';
import { setTimeout as wait } from 'node:timers/promises';
import { pino } from 'pino';
import type { Connection } from '../../adapters/kube/connect.ts';
import { collectGarbage } from '../../adapters/node/garbage.ts';
import { keptCopies } from '../../apps/mover/kept-copies.ts';
import { fenced, whileLeader } from '../../apps/mover/leadership.ts';
import { observeMachines } from '../../apps/mover/machines/pass.ts';
import { leadMachines } from '../../apps/mover/machines/serve.ts';
import { createMoverMetrics, type MoverMetrics, serveMetrics } from '../../apps/mover/metrics.ts';
import { startCaches } from '../../apps/mover/pods/caches.ts';
import { leadPods } from '../../apps/mover/pods/lead.ts';
import type { MachineState } from '../../core/progress/index.ts';
import { holdsPath } from '../../core/rollout/hold/index.ts';
import { namespaceOf, revisionOf } from '../../core/vm/updates/index.ts';
import type { Cloud } from '../../ports/cloud.ts';
import { readRevisionDifferences } from '../shared/change/revision-differences.ts';
import type { ClusterAccess } from '../shared/cluster-flags.ts';
import { configurationsOf } from '../shared/cluster-objects.ts';
import type { ClusterRulesFlags } from '../shared/cluster-rules.ts';
import { connectCluster } from '../shared/connect-cluster.ts';
import { processElector } from '../shared/elector.ts';
import type { Io } from '../shared/io.ts';
import { list, metadataOnly } from '../shared/list-objects.ts';
import { writeProblems } from '../shared/print.ts';
import { onStopSignal } from '../shared/stop-signal.ts';
import { openClouds } from './clouds.ts';
import { warningLogger } from './log-warnings.ts';
import { printForecast } from './print.ts';
import { printPods } from './print-pods.ts';
import { configMapSource, folderSource, followFiles, withHolds } from './rules.ts';
import { type Inputs, machineSources, podSources } from './sources.ts';

export interface MoverFlags extends ClusterAccess, ClusterRulesFlags {
  readonly machines?: readonly string[];
  readonly configMap?: string;
  readonly dryRun?: true;
  readonly watch?: true;
  readonly namespace: string;
  readonly metricsPort: number;
  /** Milliseconds. */
  readonly interval: number;
}

interface Mover extends Inputs {
  readonly cluster: Connection;
  readonly cloud: Cloud | undefined;
  readonly metrics: MoverMetrics;
}

const watchFailed = 'a watch has failed';

export async function runMover(flags: MoverFlags, io: Io): Promise<void> {
  const cloud = flags.machines && (await openClouds(flags.machines, io, flags.cluster));
  const [configMap, isOnce] = [flags.configMap, flags.dryRun === true && flags.watch !== true];
  let source = folderSource(flags, io);
  const local = configMap === undefined ? await source.read() : undefined;
  const [log, metrics] = [pino({ base: null }, io.stderr), createMoverMetrics()];
  const cluster = await connectCluster(flags, io, (what, at) => what === 'failed' && log.warn(at, watchFailed));
  const caches = startCaches(cluster, io.nowMs);
  try {
    if (configMap !== undefined) source = await configMapSource({ ...flags, configMap }, { cluster, log, isOnce });
    const first = local ?? (await source.read());
    writeProblems(first.problems, io);
    const files = isOnce ? () => first : followFiles(first, source, (err) => failRules({ log, metrics }, err));
    const readRules = () => withHolds(files(), caches, io.nowMs());
    const mover = { cluster, cloud, caches, readRules, log, metrics, nowMs: io.nowMs };
    await (isOnce ? dryRunOnce(mover, io) : serve(mover, flags, io));
  } finally {
    source.stop?.();
    caches.stop();
    cluster.close();
  }
}

function failRules({ log, metrics }: Pick<Mover, 'log' | 'metrics'>, err: unknown): void {
  metrics.countFailedPass();
  log.error({ err }, 'cannot read the rules, so upgrades wait');
}

/** Watches retry without a limit, so this first checks that the cluster answers and that the account has the rights. */
async function dryRunOnce(mover: Mover, io: Io): Promise<void> {
  await Promise.all([configurationsOf(mover.cluster), list(mover.cluster, holdsPath, metadataOnly, () => undefined)]);
  while (!mover.caches.isSynced()) await wait(100);
  await printMoves(mover, io);
}

async function printMoves(mover: Mover, io: Io): Promise<void> {
  const ofPods = await printPods({ ...mover, ...podSources(mover), podHttp: mover.cluster.podHttp }, io);
  const ofMachines = mover.cloud === undefined ? [] : await printMachines(mover, mover.cloud, io);
  writeProblems(await readRevisionDifferences(mover.cluster, [...ofPods, ...ofMachines]), io);
}

/** Returns the present and the next revision of each machine. */
async function printMachines(mover: Mover, cloud: Cloud, io: Io) {
  const sources = machineSources(mover, cloud);
  const rules = await sources.readRules();
  const { machines } = await observeMachines(sources, rules, io.nowMs());
  printForecast(machines, rules, io);
  return machines.map((each) => ({ from: revisionOf(each), to: rules.targetOf(namespaceOf(each) ?? '') ?? '' }));
}

interface Server extends Mover {
  readonly stop: AbortSignal;
  /** Ends early after a signal. */
  readonly sleep: (ms: number) => Promise<void>;
}

async function serve(mover: Mover, flags: MoverFlags, io: Io): Promise<void> {
  const controller = new AbortController();
  onStopSignal(() => controller.abort());
  const stop = controller.signal;
  const server = { ...mover, stop, sleep: (ms: number) => wait(ms, undefined, { signal: stop }).catch(() => {}) };
  const { port, close } = await serveMetrics(mover.metrics, flags.metricsPort);
  mover.log.info({ port }, 'serving metrics');
  while (!mover.caches.isSynced() && !stop.aborted) await server.sleep(100);
  await (flags.dryRun === true ? repeatDryRun(server, flags, io) : lead(server, flags));
  await close();
}

async function repeatDryRun(server: Server, { interval }: MoverFlags, io: Io): Promise<void> {
  const { cluster, log, stop } = server;
  const mover = { ...server, cluster: { ...cluster, send: fenced(cluster.send, stop) } };
  while (!stop.aborted) {
    const beganMs = io.nowMs();
    await printMoves(mover, io).catch((err: unknown) => stop.aborted || log.error({ err }, 'the dry run has failed'));
    // A dry run of thousands of workloads must not keep the API server and the injectors busy.
    await server.sleep(Math.max(interval, 10 * (io.nowMs() - beganMs)));
  }
  io.exitCode = 0;
}

async function lead(server: Server, { namespace, interval: intervalMs }: MoverFlags): Promise<void> {
  const { cluster, cloud, metrics, stop } = server;
  keptCopies.limit({ collectGarbage, nowMs: server.nowMs });
  const elector = processElector(server, { namespace, lease: 'fairway-mover' });
  await whileLeader({ ...server, ...elector }, stop, async (signal) => {
    const sleep = (ms: number) => wait(ms, undefined, { signal }).catch(() => {});
    const [send, podHttp] = [fenced(cluster.send, signal), fenced(cluster.podHttp, signal)];
    const leader = { ...server, sleep, podHttp, cluster: { ...cluster, send } };
    const { machineState, onFound } = machineRecorder();
    const reports = { instance: hostname(), machineState: cloud && machineState, onUpgrade: warningLogger(leader) };
    metrics.setLeader(true);
    signal.addEventListener('abort', () => metrics.setLeader(false));
    await Promise.all([
      leadPods({ ...leader, ...podSources(leader), ...reports }, signal),
      cloud && leadMachines({ ...leader, ...machineSources(server, cloud), intervalMs, onFound }, signal),
    ]);
  });
  await elector.release();
}

/** Keeps what the last pass over the machines has found, for the Mesh. */
function machineRecorder() {
  let state: MachineState = {};
  return {
    machineState: () => state,
    onFound: (found: MachineState): void => {
      state = { ...state, ...found };
    },
  };
}
