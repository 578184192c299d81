// `fairway move`: chooses pods, finds out where they go, moves them, and reports.
import { setTimeout as sleep } from 'node:timers/promises';
import type { Connection } from '../../adapters/kube/connect.ts';
import { readAutoscalerWarnings } from '../../apps/mover/autoscalers.ts';
import type { MoveContext } from '../../apps/mover/move-context.ts';
import { movePods, type PodResult } from '../../apps/mover/move-pods.ts';
import { readMetrics } from '../../apps/mover/pod-metrics.ts';
import { preparePod, type Wanted } from '../../apps/mover/prepare.ts';
import { ProvenProxies } from '../../apps/mover/proven-proxies.ts';
import { RestartGate } from '../../apps/mover/restart-gate.ts';
import { StartLimit } from '../../apps/mover/start-limit.ts';
import { readStuckPods } from '../../apps/mover/stuck-pods.ts';
import { skipIfTransient } from '../../apps/shared/skipped-check.ts';
import { remoteFindings } from '../../core/admission/injectors/index.ts';
import { mostFailures } from '../../core/progress/index.ts';
import { describeHold } from '../../core/rollout/hold/index.ts';
import { isLowerVersion } from '../../core/rollout/plan/index.ts';
import { isPodReady, type Pod, usualPolicy } from '../../core/sidecar/handover/index.ts';
import { TransientError, UsageError } from '../../core/std/errors.ts';
import { listNames } from '../../core/std/list-names.ts';
import { pluralize } from '../../core/std/pluralize.ts';
import { proxyRevision } from '../../core/workload/index.ts';
import { configurationsOf } from '../shared/cluster-objects.ts';
import { connectCluster } from '../shared/connect-cluster.ts';
import type { Io } from '../shared/io.ts';
import { noneIfForbidden } from '../shared/list-objects.ts';
import { mapConcurrently } from '../shared/map-concurrently.ts';
import { writeLine, writeProblems } from '../shared/print.ts';
import { withRetries } from '../shared/send-request.ts';
import { chooseNamespaces } from './choose-namespaces.ts';
import { allowConfigLoss, refuseConfigLoss } from './config-loss.ts';
import type { MoveFlags } from './flags.ts';
import { readHoldObstacle, readWanted } from './holds.ts';
import { type Interruptions, interruptions } from './interruptions.ts';
import { withReplicaRefusals } from './replica-refusals.ts';
import { Report } from './report.ts';
import { rethrowWithPodName } from './rethrow-with-pod-name.ts';
import { type Candidate, RevisionWarnings } from './revision-warnings.ts';
import { type CallRules, readCallRules, unknownRevision } from './rules.ts';
import { type ReadSelectors, revisionSelectors, selectPods } from './select-pods.ts';
import { unreadRootWarner } from './unread-root.ts';
import { refuseUpgradeBack } from './upgrade-back.ts';

export async function run(workloads: readonly string[], flags: MoveFlags, io: Io): Promise<void> {
  if (flags.allNamespaces === true && workloads.length > 0)
    throw new UsageError('--all-namespaces moves all workloads', { hint: 'leave it out, or choose pods with -l' });
  const rules = await readCallRules(flags, io);
  const connection = await connectCluster(flags, io);
  const { signal, onInterrupt, done } = interruptions();
  try {
    const configurations = configurationsOf(connection).catch(noneIfForbidden);
    writeProblems(await configurations.then(remoteFindings, skipIfTransient), io);
    const readSelectors = revisionSelectors(connection, io.nowMs, { onUnread: unreadRootWarner(io) });
    const warnings = new RevisionWarnings(connection);
    const shared = { cluster: withRetries(connection), proven: new ProvenProxies(), readSelectors, warnings };
    await moveNamespaces({ connection, workloads, flags, signal, onInterrupt, ...rules, ...shared }, io);
    if (!signal.aborted) writeProblems(await warnings.ofNewPods(), io);
  } finally {
    done();
    connection.close();
  }
}

async function moveNamespaces(call: Omit<Call, 'namespace' | 'report'>, io: Io): Promise<void> {
  const { flags, signal, onInterrupt } = call;
  const isAll = flags.allNamespaces === true;
  const namespaces = await chooseNamespaces(call, io);
  let atMost = flags.atMost ?? Number.POSITIVE_INFINITY;
  const reports: Report[] = [];
  // As for the mover, failures do not stop the way back.
  let failuresLeft = flags.back === true ? Number.POSITIVE_INFINITY : mostFailures;
  for (const namespace of namespaces) {
    const report = new Report(io, namespace, { ...flags, workloads: call.workloads });
    reports.push(report);
    onInterrupt(() => report.interrupted());
    const moving = moveNamespace({ ...call, namespace, report, flags: { ...flags, atMost } }, io);
    atMost -= await (isAll ? moving.catch((error: unknown) => reportError(error, report)) : moving);
    const outcome = report.finish();
    if (outcome !== 'done') io.exitCode = 1;
    if (outcome === 'failed') failuresLeft--;
    if (signal.aborted || failuresLeft === 0 || atMost === 0) break;
  }
  leave(namespaces.slice(reports.length), io);
  if (isAll) finishAll(reports, io);
}

/** Returns the number of pods that had begun. */
function reportError(error: unknown, report: Report): number {
  report.fail(error);
  return report.begun;
}

/** @throws the first unexpected error */
function finishAll(reports: readonly Report[], io: Io): void {
  writeLine(io.stdout, Report.total(reports));
  for (const { error } of reports)
    if (error !== undefined && !(error instanceof UsageError || error instanceof TransientError)) throw error;
}

interface Call extends Omit<Interruptions, 'done'>, CallRules {
  readonly connection: Connection;
  /** The same connection, but it repeats throttled requests. */
  readonly cluster: Connection;
  readonly namespace: string;
  readonly workloads: readonly string[];
  readonly flags: MoveFlags;
  readonly report: Report;
  /** One for all namespaces, so that only the first pod of the call waits for the proof. */
  readonly proven: ProvenProxies;
  readonly readSelectors: ReadSelectors;
  readonly warnings: RevisionWarnings;
}

/** Returns the number of pods that have begun. */
async function moveNamespace(call: Call, io: Io): Promise<number> {
  const { connection, cluster, namespace, workloads, flags, read } = call;
  const isBack = flags.back === true;
  const { revision: usual, hold } = (await readWanted({ ...io, cluster }, namespace, read?.rules)) ?? {};
  if (hold !== undefined) writeLine(io.stderr, `note: ${describeHold(hold)}`);
  else if (call.isGuessed && !isBack && flags.to === undefined) throw unknownRevision();
  const revision = flags.to ?? usual;
  const context = contextOf(call, io);
  if (flags.dryRun !== true) await context.gate.restoreAll({ reader: cluster });
  const pods = await selectPods(connection, { ...flags, namespace, workloads, selector: flags.selector });
  const selecting = await call.readSelectors(namespace);
  const metrics = await readMetrics(cluster, namespace);
  const stuck = await readStuckPods(cluster, namespace, io.nowMs());
  const wanted = { namespace, revision, hold, isBack, selecting, metrics, stuck, isRetired: read?.rules.isRetired };
  const all = await mapConcurrently(pods, (pod) => prepare(pod, wanted, call, io).catch(rethrowWithPodName(pod)));
  const candidates = flags.dryRun === true ? await withReplicaRefusals(cluster, namespace, all) : all;
  const moving = candidates.flatMap(({ pod, prepared }) => (prepared.kind === 'moves' ? pod.metadata.name : []));
  writeProblems(await readAutoscalerWarnings(cluster, namespace, moving).catch(skipIfTransient), io);
  if (!isBack) writeProblems(await call.warnings.ofSettings(candidates, namespace), io);
  await moveOrShow(candidates, context, call);
  call.warnings.remember(candidates, wanted);
  return moving.slice(0, flags.atMost).length;
}

async function prepare(pod: Pod, wanted: Omit<Wanted, 'podHttp'>, call: Call, io: Io): Promise<Candidate> {
  const { cluster, flags, read } = call;
  const isAllBack = wanted.isBack && flags.allNamespaces === true && wanted.hold === undefined;
  const isBackward = isLowerVersion(wanted.revision ?? '', proxyRevision(pod.metadata) ?? '', read?.fleet);
  // The revision that the pod leaves may be the reason why it is not ready.
  const isUrgent = isBackward && !isPodReady(pod);
  const prepared =
    (isAllBack ? refuseUpgradeBack(pod, read?.fleet) : undefined) ??
    (await preparePod(cluster, pod, { ...wanted, isUrgent, isBackward, podHttp: cluster.podHttp, nowMs: io.nowMs() }));
  if (flags.allowConfigLoss) return { pod, prepared: allowConfigLoss(prepared) };
  return { pod, prepared: refuseConfigLoss({ pod, prepared }, read?.fleet) };
}

/** After failures in several namespaces, the same would probably happen in the others. */
function leave(left: readonly string[], io: Io): void {
  if (left.length === 0) return;
  io.exitCode = 1;
  writeLine(io.stdout, `not begun: ${pluralize(left.length, 'namespace')} (${listNames(left)})`);
}

/** A handover repeats its requests itself. It must not wait half a minute for one, as a Retry-After can ask. */
function contextOf({ connection, namespace, proven, flags }: Call, io: Io): MoveContext {
  return {
    cluster: connection,
    podHttp: connection.podHttp,
    policy: { ...usualPolicy, connectionsMs: flags.waitForConnections },
    gate: new RestartGate(connection, namespace, io.nowMs),
    proven,
    starts: new StartLimit(),
    nowMs: io.nowMs,
    sleep: (ms) => sleep(ms),
  };
}

async function moveOrShow(candidates: readonly Candidate[], context: MoveContext, call: Call): Promise<void> {
  const { cluster, namespace, flags, report, signal, read } = call;
  const moving = candidates.flatMap(({ pod, prepared }) => (prepared.kind === 'moves' ? { pod, ...prepared } : []));
  const begun = moving.slice(0, flags.atMost);
  for (const { pod, prepared } of candidates) report.prepared(pod.metadata.name, prepared);
  if (flags.dryRun === true) return report.wouldMove(begun.length, moving.length);
  try {
    await movePods(context, begun, {
      parallel: flags.parallel,
      signal,
      readObstacle: (move) => readHoldObstacle(context, move, read?.rules),
      onStep: (pod, step) => report.step(pod, step),
      onResult: (pod: string, result: PodResult) => report.result(pod, result),
    });
  } finally {
    await new RestartGate(cluster, namespace, context.nowMs).restoreAll();
  }
  report.left(moving.length - begun.length);
}
