// What `fairway mover serve --dry-run` prints about pods: when each workload would begin to move, and in which way.

import type { Movable } from '../../apps/mover/move-warnings.ts';
import { sendTo } from '../../apps/mover/pod-client.ts';
import { chooseWay, type WayContext } from '../../apps/mover/pods/choose-way.ts';
import type { LeadContext } from '../../apps/mover/pods/lead.ts';
import { readMesh } from '../../apps/mover/pods/mesh.ts';
import { hasSecondWay } from '../../apps/mover/pods/second-way.ts';
import { isFailure, isMeshPaused, type Stop } from '../../core/progress/index.ts';
import { forecastMoves, isUrgent, type MoveRules, type Pending, stopKey } from '../../core/progress/moves/index.ts';
import type { Way } from '../../core/rollout/fleet/index.ts';
import { workloadKey } from '../../core/rollout/inventory/index.ts';
import { dropsHbone, type Pod, proxyName } from '../../core/sidecar/handover/index.ts';
import { type Problem, TransientError, UsageError } from '../../core/std/errors.ts';
import { listNames } from '../../core/std/list-names.ts';
import { pluralize } from '../../core/std/pluralize.ts';
import { replacedKey } from '../../core/workload/index.ts';
import type { Io } from '../shared/io.ts';
import { mapConcurrently } from '../shared/map-concurrently.ts';
import { table, writeLine, writeProblems } from '../shared/print.ts';
import { showProgress } from '../shared/progress-line.ts';
import { checkPod, joinPaths, readInPlaceWarnings } from './in-place-warnings.ts';

/** After this many rows, workloads share a row if they have the same revisions and the same way. */
const singleRows = 50;

/** Returns the pods that have to move. */
export async function printPods(
  context: WayContext & Pick<LeadContext, 'readRules' | 'readPending'>,
  io: Io,
): Promise<readonly Pending[]> {
  const { cluster, readPending, readRules } = context;
  const mesh = await readMesh(cluster);
  const rules = { ...readRules(), isPaused: isMeshPaused(mesh) };
  const pending = (await readPending(rules)).filter(({ pods }) => pods.size > 0);
  const saved = mesh?.status?.mover;
  const failures = new Map(saved?.stops.filter(isFailure).map((stop) => [stopKey(stop), stop]));
  const moves = forecastMoves(rules, saved, pending, io.nowMs()).map((each) => ({
    ...each,
    // The cache keeps changing `pods` during the checks.
    count: each.pending.pods.size,
    failure: Number.isFinite(each.atMs) ? undefined : failures.get(stopKey(each.pending)),
  }));
  await printMoves(context, rules, moves, io);
  return pending;
}

type Row = ReturnType<typeof forecastMoves>[number] & { readonly count: number; readonly failure: Stop | undefined };

async function printMoves(context: WayContext, rules: MoveRules, moves: readonly Row[], io: Io) {
  const { ways, pace } = rules.fleet.mover;
  if (moves.length === 0) return writeLine(io.stdout, 'No pod has to move.');
  const pods = moves.reduce((sum, { count }) => sum + count, 0);
  const obstacle = rules.isPaused ? ' The Mesh is paused.' : pace === 'off' ? ' mover.pace of fairway.yml is off.' : '';
  const { checked, warnings } = await checkAll(context, moves, ways, io).finally(() => showProgress(io, ''));
  const further = Map.groupBy(
    checked.slice(singleRows),
    ({ atMs, route, way }) => `${Number.isFinite(atMs)} ${route} ${way}`,
  );
  const groups = [...checked.slice(0, singleRows).map((each) => [each]), ...further.values()];
  const rows = [['FROM (UTC)', 'WORKLOAD', 'PODS', 'REVISION', 'WAY'], ...groups.map(cellsOf)];
  io.stdout.write(`${pluralize(pods, 'pod')} to move.${obstacle}\n\n${table(rows, io.columns)}`);
  writeProblems(warnings, io);
  io.exitCode = 1;
}

async function checkAll(context: WayContext, moves: readonly Row[], ways: readonly Way[], io: Io) {
  let count = 0;
  const checked = await mapConcurrently(moves, async (move) => {
    const row = await checkRow(context, move, ways);
    showProgress(io, `${++count} of ${moves.length} workloads checked`);
    return row;
  });
  const inPlace = checked.flatMap(({ pod }) => pod ?? []);
  const replaceWarnings = joinPaths(checked.flatMap((each) => each.replaceWarnings));
  return { checked, warnings: [...(await readInPlaceWarnings(context.cluster, inPlace)), ...replaceWarnings] };
}

async function checkRow(context: WayContext, { pending, atMs, count, failure }: Row, ways: readonly Way[]) {
  const route = pending.from === pending.to ? `moving to ${pending.to}` : `${pending.from} → ${pending.to}`;
  const {
    text,
    inPlace,
    replaceWarnings = [],
  }: Described = failure
    ? { text: `failed: ${failure.message}` }
    : await wayOf(context, pending, ways).catch(describeError);
  // The edit may not have reached Krispr yet, so new pods may still get the old revision.
  const warnings = inPlace?.warnings.filter(({ code }) => code !== 'move-undone') ?? [];
  const pod = inPlace && (await checkPod(context, { ...pending, pod: inPlace.pod, warnings }));
  return { atMs, workload: workloadKey(pending), count, route, way: text, pod, replaceWarnings };
}

function cellsOf(group: readonly Awaited<ReturnType<typeof checkRow>>[]): readonly string[] {
  const { atMs = 0, route = '', way = '' } = group[0] ?? {};
  const time = Number.isFinite(atMs) ? new Date(atMs).toISOString().slice(0, 16).replace('T', ' ') : 'stopped';
  const workloads = group.map(({ workload }) => workload);
  return [time, listNames(workloads, 1), String(group.reduce((sum, { count }) => sum + count, 0)), route, way];
}

interface Described {
  readonly text: string;
  readonly inPlace?: Pick<Movable, 'pod' | 'warnings'> | undefined;
  readonly replaceWarnings?: readonly Problem[];
}

async function wayOf(context: WayContext, pending: Pending, ways: readonly Way[]): Promise<Described> {
  const { namespace, pods, reason } = pending;
  const [name] = pods.values();
  const pod = await sendTo<Pod>(context.cluster, {
    method: 'GET',
    path: `/api/v1/namespaces/${namespace}/pods/${name}`,
  });
  if (pod === undefined) return { text: 'none: it has ended' };
  if (pod.metadata.annotations?.[replacedKey] !== undefined) return { text: 'replace: has begun' };
  const hasBegun = reason === 'bridged' || reason === 'crashed';
  const request = {
    ...pending,
    isUrgent: isUrgent(pending),
    hasBegun,
    ways: hasBegun ? (['in-place'] as const) : ways,
  };
  const way = await describeWay(context, pod, request);
  const mayReplace = way.text === 'in-place' && hasSecondWay(pending, request.ways);
  return mayReplace ? { ...way, text: `in-place; if that fails, ${describeReplace(pod)}` } : way;
}

/** The edit of a dry run may not have reached Krispr yet. Until then, `replace` is refused. */
async function describeWay(
  context: WayContext,
  pod: Pod,
  request: Parameters<typeof chooseWay>[2],
): Promise<Described> {
  const choice = await chooseWay(context, pod, request);
  if (choice.kind === 'replace') return { text: describeReplace(pod), replaceWarnings: choice.warnings };
  const present =
    choice.kind === 'in-place'
      ? { text: choice.kind, inPlace: { pod, warnings: choice.warnings } }
      : { text: `${choice.kind === 'later' ? 'later' : 'none'}: ${choice.because}` };
  const isSettled =
    choice.kind === 'in-place' && request.ways[0] === 'in-place' && !dropsHbone(pod, choice.move.injected);
  if (isSettled || !request.ways.includes('replace')) return present;
  const after = await chooseWay(context, pod, { ...request, assumesEdit: true });
  if (after.kind !== 'replace') return present;
  const text = `${present.text}; once new pods get ${request.to}: ${describeReplace(pod)}`;
  // A move in place has the same warnings, and more.
  return { ...present, text, replaceWarnings: choice.kind === 'in-place' ? [] : after.warnings };
}

/** One tenant's objects can make its reads fail. The mover then tries again, and moves the other workloads. */
function describeError(error: unknown): Described {
  if (error instanceof TransientError) return { text: `later: ${error.message}` };
  if (error instanceof UsageError) return { text: `none: ${error.message}` };
  return { text: `none: unexpected error, which is a bug in Fairway: ${String(error)}` };
}

export function describeReplace({ spec }: Pod): string {
  const own = spec.containers.filter(({ name }) => name !== proxyName);
  const missing = [
    ...(own.some(({ readinessProbe, startupProbe }) => (readinessProbe ?? startupProbe) !== undefined)
      ? []
      : ['a readiness probe']),
    ...(own.some(({ lifecycle }) => lifecycle?.preStop !== undefined) ? [] : ['a preStop hook']),
  ];
  return missing.length === 0 ? 'replace' : `replace: can lose requests without ${missing.join(' and ')}`;
}
