// `fairway resolve`: resolves the namespaces and prints a row for each.

import { unnamedCluster } from '../../core/rollout/fleet/index.ts';
import type { Namespace } from '../../core/rollout/inventory/index.ts';
import { shadowedBy, shadowedProblems } from '../../core/rollout/plan/index.ts';
import {
  type Assigned,
  type Assignment,
  countShares,
  createResolver,
  type Outside,
  percentText,
  type ShareCount,
} from '../../core/rollout/spec/index.ts';
import { UsageError } from '../../core/std/errors.ts';
import { namespaceNameIn } from '../../core/std/object-name.ts';
import { membershipOf, type OutReason } from '../../core/workload/index.ts';
import type { Io } from '../shared/io.ts';
import { loadNamespaces, warnOfInvalidNames } from '../shared/namespace-list.ts';
import { printData, table, writeLine, writeProblems } from '../shared/print.ts';
import { loadRolloutFiles } from '../shared/rollout-files.ts';
import type { RolloutFlags } from '../shared/rollout-flags.ts';

export interface ResolveFlags extends RolloutFlags {
  readonly namespaces?: string;
  readonly output: 'table' | 'json' | 'yaml';
}

export async function resolve(args: readonly string[], flags: ResolveFlags, io: Io): Promise<void> {
  const names = [...new Set(args.map(namespaceNameIn))];
  const files = await loadRolloutFiles(flags, io);
  const namespaces = await readNames(names, flags, io);
  writeProblems([...files.warnings, ...unnamedCluster(flags.cluster, files.fleet)], io);
  warnOfInvalidNames(
    names.filter((name) => name !== '-'),
    io,
  );
  const { resolve: assignmentOf } = createResolver(files);
  const assignments = namespaces.map((namespace) => labelledOut(namespace) ?? assignmentOf(namespace.name));
  const assigned = assignments.filter((one): one is Assigned => one.kind === 'assigned');
  const shares = countShares(files.rollouts, assigned);
  if (flags.output === 'table')
    io.stdout.write(table([['NAMESPACE', 'REVISION', 'BUCKET', 'SLOT', 'WHY'], ...assignments.map(row)], io.columns));
  else await printData(io, flags.output, { assignments, shares });
  if (namespaces.length > 1) for (const share of shares) noteShare(share, io);
  writeProblems(shadowedProblems(shadowedBy(namespaces), files.fleet), io);
  for (const one of assignments) if (one.kind === 'tie') reportTie(one.namespace, one.buckets, io);
}

/** A namespace whose own labels keep its pods out of the mesh. */
interface LabelledOut {
  readonly kind: 'outside';
  readonly namespace: string;
  readonly reason: OutReason;
}

function labelledOut({ name, labels }: Namespace): LabelledOut | undefined {
  if (labels.size === 0) return undefined;
  const membership = membershipOf({ namespace: { name, labels: Object.fromEntries(labels) } });
  const isLabelled = membership.kind === 'out' && membership.because !== 'system-namespace';
  return isLabelled ? { kind: 'outside', namespace: name, reason: membership.because } : undefined;
}

/** The namespaces of the arguments, of --namespaces and of standard input. Without any, standard input is read unless it is a terminal. */
async function readNames(
  names: readonly string[],
  { namespaces }: ResolveFlags,
  io: Io,
): Promise<readonly Namespace[]> {
  const isPiped = names.length === 0 && namespaces === undefined && io.stdin.isTTY !== true;
  const sources = [...(namespaces === undefined ? [] : [namespaces]), ...(isPiped || names.includes('-') ? ['-'] : [])];
  const lists = await Promise.all(sources.map((source) => loadNamespaces(source, io)));
  const named = names.filter((name) => name !== '-').map((name) => ({ name, labels: new Map<string, string>() }));
  const all = [...named, ...lists.flat()];
  if (all.length > 0) return all;
  throw new UsageError('no namespace given', {
    hint: 'name one, or `kubectl get namespaces -o name | fairway resolve`',
  });
}

function row(assignment: Assignment | LabelledOut): string[] {
  const { namespace } = assignment;
  if (assignment.kind === 'tie') return [namespace, '-', '-', '-', `tie of ${assignment.buckets.join(' and ')}`];
  if (assignment.kind === 'outside') return [namespace, '-', '-', '-', `not in the mesh: ${because(assignment)}`];
  const { revision, bucket, slot, reason, remembered } = assignment;
  return [namespace, revision, bucket, String(slot), `${reason}${remembered ? ', from the lock' : ''}`];
}

function because(outside: Outside | LabelledOut): string {
  if (!('pattern' in outside)) return `a label of the namespace (${outside.reason})`;
  const { reason, pattern } = outside;
  return reason === 'excluded' ? `excluded by ${JSON.stringify(pattern)}` : 'a namespace of Kubernetes or Istio';
}

/** Slots give a revision its share only on average, so the actual share is shown too. */
function noteShare({ bucket, revision, wanted, count, of }: ShareCount, io: Io): void {
  if (wanted === 10_000 || of < 2) return;
  const actual = percentText(Math.round((count * 10_000) / of));
  writeLine(
    io.stderr,
    `note: ${bucket}: ${revision} has ${count} of ${of} namespaces (${actual} %); its share is ${percentText(wanted)} %`,
  );
}

function reportTie(namespace: string, buckets: readonly string[], io: Io): void {
  const both = buckets.map((bucket) => JSON.stringify(bucket)).join(' and ');
  writeLine(io.stderr, `error: ${namespace}: ${both} have equal length and both match [pattern-tie]`);
  writeLine(io.stderr, '  hint: make one of them longer, or narrower');
  io.exitCode = 2;
}
