// Creates, lists and releases holds.
import { setTimeout as sleep } from 'node:timers/promises';
import { skippedCheck } from '../../apps/shared/skipped-check.ts';
import { remoteFindings } from '../../core/admission/injectors/index.ts';
import { spanMs } from '../../core/rollout/fleet-file/index.ts';
import {
  activeHolds,
  describeHold,
  type Hold,
  maxHoldDays,
  maxReasonLength,
  parseHold,
  releaseCommand,
  untilText,
} from '../../core/rollout/hold/index.ts';
import { dayMs } from '../../core/std/duration.ts';
import { type Problem, SpecError, UsageError } from '../../core/std/errors.ts';
import { revisionNameProblem } from '../../core/std/revision-name.ts';
import type { Cluster } from '../../ports/cluster.ts';
import { NamespaceRisks } from '../shared/change/namespace-risks.ts';
import type { ClusterAccess } from '../shared/cluster-flags.ts';
import { configurationsOf, holdConfigMapsOf } from '../shared/cluster-objects.ts';
import { connectCluster } from '../shared/connect-cluster.ts';
import type { Io } from '../shared/io.ts';
import { noneIfForbidden } from '../shared/list-objects.ts';
import { printData, table, writeLine, writeProblems } from '../shared/print.ts';
import { loadFleetFile } from '../shared/rollout-files.ts';
import { warnOfSkippedChecks } from '../shared/warn-of-skipped-checks.ts';
import { withAccess } from '../shared/with-access.ts';
import { readHoldProblems } from './hold-problems.ts';
import { readKeptProxies } from './kept-proxies.ts';
import { readNewPodProblems } from './new-pods.ts';
import { placeHold } from './place-hold.ts';
import { readReleaseWarnings } from './release-warnings.ts';
import { deleteHold } from './write-hold.ts';

export interface HoldFlags extends ClusterAccess {
  readonly namespace?: string;
}

export interface SetFlags extends HoldFlags {
  readonly revision: string;
  readonly for: string;
  readonly because: string;
  readonly config: string;
}

export interface ListFlags extends HoldFlags {
  readonly allNamespaces?: true;
  readonly output: 'table' | 'json' | 'yaml';
}

export async function runSet(flags: SetFlags, io: Io): Promise<void> {
  const [untilMs, because] = [io.nowMs() + durationOf(flags), reasonOf(flags)];
  const revision = await revisionOf(flags, io);
  await inNamespace(flags, io, async (cluster, namespace) => {
    const hold = { namespace, revision, untilMs, because };
    const { warning, problems } = await placeAndCheck(cluster, hold, io);
    const isFollowed = warning === undefined && !problems.some(stopsNewPods);
    writeLine(io.stdout, `The ${describeHold(hold)}.`);
    if (isFollowed) writeLine(io.stdout, `New pods get ${revision} from now on.`);
    if (hasFailed(warning, problems)) io.exitCode = 1;
    if (warning !== undefined) writeLine(io.stderr, `warning: ${warning}`);
    writeProblems(problems, io);
    writeLine(io.stdout, `If the mover is on in this cluster, it moves the running pods now${exceptionOf(problems)}.`);
    const move = withAccess(`fairway move -n ${namespace}`, flags);
    writeLine(io.stdout, `Otherwise run \`${move}\`.`);
    if (warning !== undefined)
      writeLine(
        io.stdout,
        `A hold has no effect in an excluded namespace. There, run that command with --to ${revision}.`,
      );
    writeLine(io.stdout, `To end the hold early: ${withAccess(releaseCommand(namespace), flags)}`);
  });
}

/** In a namespace with a label, the hold fails with a label command, so the risks of that command are printed first. */
async function placeAndCheck(cluster: Cluster, hold: Hold, io: Io) {
  const warning = await placeHold(cluster, hold, { nowMs: io.nowMs(), sleep }).catch(async (error: unknown) => {
    if (error instanceof UsageError)
      writeProblems(await warnOfSkippedChecks(cluster, (each) => new NamespaceRisks(each).ofLabel(hold)), io);
    throw error;
  });
  const problems = await warnOfSkippedChecks(cluster, async (each) => {
    const found = [
      ...(await configurationsOf(each).catch(noneIfForbidden).then(remoteFindings, unchecked)),
      ...(await readHoldProblems(each, hold).catch(unchecked)),
      ...(await readNewPodProblems(each, hold).catch(unchecked)),
    ];
    return [...found, ...(await readKeptProxies(each, hold, hasFailed(warning, found)).catch(unchecked))];
  });
  return { warning, problems };
}

function hasFailed(warning: string | undefined, problems: readonly Problem[]): boolean {
  return warning !== undefined || problems.some(({ severity }) => severity === 'error');
}

function exceptionOf(problems: readonly Problem[]): string {
  return problems.some(({ code }) => code === 'config-loses-pods')
    ? ', but may refuse those that lose configuration'
    : '';
}

const riskCodes = ['template-rejected', 'gateway-revision', 'sidecar-kind', 'sidecar-rejected', 'pods-rejected'];

function stopsNewPods({ code, severity }: Problem): boolean {
  return code === 'hold-ignored' || (riskCodes.includes(code) && severity === 'error');
}

/** The hold is stored, so an error here must not look like its failure. */
function unchecked(error: unknown): readonly Problem[] {
  return [skippedCheck(error instanceof Error ? error : { message: String(error) })];
}

function durationOf({ for: text }: SetFlags): number {
  const ms = spanMs(text) ?? 0;
  if (ms >= 60_000 && ms <= maxHoldDays * dayMs) return ms;
  throw new UsageError(`--for ${text} is not a duration from 1m to ${maxHoldDays}d`, {
    hint: 'write 12h or 7d; to stay longer, give the namespace a line in rollouts.yml',
  });
}

function reasonOf({ because }: SetFlags): string {
  if (because.trim() !== '' && because.length <= maxReasonLength) return because;
  throw new UsageError(`--because must have 1 to ${maxReasonLength} characters`, {
    hint: 'name the incident or the ticket',
  });
}

async function revisionOf({ revision, config }: SetFlags, io: Io): Promise<string> {
  const problem = revisionNameProblem(revision);
  if (problem !== undefined) throw new UsageError(problem.message, { hint: problem.hint });
  if (!(await isRetired(revision, config, io))) return revision;
  throw new UsageError(`fairway.yml marks the revision ${revision} as retired`, {
    hint: 'choose another with --revision',
  });
}

/** A hold is urgent, so a broken file in the current folder must not stop it. */
async function isRetired(revision: string, config: string, io: Io): Promise<boolean> {
  try {
    return (await loadFleetFile({ config }, io)).revisions?.get(revision)?.retired === true;
  } catch (error) {
    if (!(error instanceof SpecError)) throw error;
    writeLine(io.stderr, `warning: fairway.yml is invalid, so it is not known whether ${revision} is retired`);
    return false;
  }
}

export async function runList(flags: ListFlags, io: Io): Promise<void> {
  await inNamespace(flags, io, async (cluster, namespace) => {
    const isAll = flags.allNamespaces === true;
    const configMaps = await holdConfigMapsOf(cluster, isAll ? undefined : namespace);
    for (const each of configMaps.map(parseHold))
      if ('problem' in each)
        writeLine(io.stderr, `warning: the hold of ${each.namespace} has no effect: ${each.problem}`);
    const holds = Array.from(activeHolds(configMaps, io.nowMs()).values(), (hold) => ({
      namespace: hold.namespace,
      revision: hold.revision,
      until: untilText(hold),
      because: hold.because,
    }));
    const rows = [['NAMESPACE', 'REVISION', 'UNTIL', 'BECAUSE'], ...holds.map((hold) => Object.values(hold))];
    if (flags.output !== 'table') await printData(io, flags.output, { holds });
    else if (holds.length > 0) io.stdout.write(table(rows, io.columns));
    else writeLine(io.stdout, isAll ? 'No namespace has a hold.' : `The namespace ${namespace} has no hold.`);
  });
}

export async function runRelease(flags: HoldFlags, io: Io): Promise<void> {
  await inNamespace(flags, io, async (cluster, namespace) => {
    const stored = await holdConfigMapsOf(cluster, namespace);
    if (stored.length === 0) return writeLine(io.stdout, `The namespace ${namespace} has no hold.`);
    await deleteHold(cluster, namespace);
    writeLine(io.stdout, `The hold of ${namespace} is released: labels and rollouts.yml decide again.`);
    const hold = activeHolds(stored, io.nowMs()).get(namespace);
    if (hold === undefined) return;
    const warnings = warnOfSkippedChecks(cluster, (each) => readReleaseWarnings(each, hold, sleep));
    writeProblems(await warnings.catch(unchecked), io);
  });
}

async function inNamespace(
  flags: HoldFlags,
  io: Io,
  use: (cluster: Cluster, namespace: string) => Promise<void>,
): Promise<void> {
  const connection = await connectCluster(flags, io);
  try {
    await use(connection, flags.namespace ?? connection.namespace);
  } finally {
    connection.close();
  }
}
