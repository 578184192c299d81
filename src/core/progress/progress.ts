// Compares the running proxies of clusters with rollouts.yml.
import { latestDateMs } from '../rollout/plan/index.ts';
import { compareRevisions } from '../rollout/spec/index.ts';
import { withoutUndefined } from '../std/json.ts';
import { compareCodePoints } from '../std/order.ts';
import { formatRfc3339 } from '../std/rfc3339.ts';
import { type ClusterState, moverCondition, tiesOf } from './cluster-state.ts';
import { expectedMoves, promisedByMs, waveFinder } from './dates.ts';
import { withReportedMachines } from './reported-machines.ts';
import type { Progress, Remaining, Share } from './schema.ts';
import { reasonFinder } from './stragglers.ts';
import { hasUnreadMachines, uncountedGroups } from './stuck-groups.ts';
import { type Counted, countWorkloads, isBehind } from './workloads.ts';

export interface ProgressInput {
  readonly clusters: readonly ClusterState[];
  /** Names of the clusters that did not answer. */
  readonly unreachable: readonly string[];
  /** When rollouts.yml was edited last, in milliseconds of Unix time. Undefined: when the latest wave of each mover began. */
  readonly editedMs: number | undefined;
  readonly nowMs: number;
}

export function progressOf(input: ProgressInput): Progress {
  const { unreachable } = input;
  const clusters = input.clusters.map((cluster) => withReportedMachines(cluster, input.nowMs));
  const found = clusters.map((cluster) => examine(cluster, input));
  const all = found.flatMap(({ workloads }) => workloads);
  const stragglers = found.flatMap((each) => each.stragglers);
  const { doneBy, remaining } = withPromisedDates(found);
  const expectedBy = dateOf(latest(found.map(({ expectedMs }) => expectedMs)));
  const isLate = stragglers.length > 0 || remaining.some((each) => missesDate(each, doneBy));
  const known = remaining.length === 0 ? endState(clusters, input.nowMs) : 'on-time';
  return {
    version: 1,
    state: isLate ? 'late' : unreachable.length > 0 ? 'unknown' : known,
    ...withoutUndefined({ doneBy, expectedBy }),
    revisions: sharesBy(all, (each) => each.remaining.to, compareRevisions),
    clusters: Object.fromEntries(found.map(({ name, workloads }) => [name, shareOf(workloads)])),
    buckets: sharesBy(all, ({ bucket }) => bucket, compareCodePoints),
    owners: sharesBy(all, (each) => each.remaining.owner ?? '', compareCodePoints),
    movers: Object.fromEntries(found.flatMap(({ name, mover }) => (mover === undefined ? [] : [[name, mover]]))),
    unreachable,
    stragglers,
    remaining,
  };
}

function endState(clusters: readonly ClusterState[], nowMs: number): Progress['state'] {
  return clusters.some((each) => hasUnreadMachines(each, nowMs) || tiesOf(each).length > 0) ? 'unknown' : 'finished';
}

/**
 * Each rollouts file has its own promised date. `doneBy` is the latest missed date, or else the latest date, so that no file hides a delay.
 * A workload with another date has its own `doneBy`.
 */
function withPromisedDates(found: readonly ReturnType<typeof examine>[]) {
  const byEdit = Map.groupBy(found, ({ editedMs }) => editedMs);
  const dated = found.map(({ editedMs, remaining }) => ({
    remaining,
    ms: latest(byEdit.get(editedMs)?.map(({ deadlineMs }) => deadlineMs) ?? []),
  }));
  const missed = dated.filter(({ remaining, ms }) => remaining.some((each) => missesDate(each, dateOf(ms))));
  const doneBy = dateOf(latest((missed.length > 0 ? missed : dated).map(({ ms }) => ms)));
  const all = dated.flatMap(({ remaining, ms }): readonly Remaining[] => {
    const own = dateOf(ms) ?? doneBy;
    return own === doneBy ? remaining : remaining.map((each) => ({ ...each, doneBy: own }));
  });
  return { doneBy, remaining: all };
}

/** Whether a workload is expected after the promised date, or not at any known time. */
export function missesDate(workload: Remaining, common: string | undefined): boolean {
  const { expectedBy, doneBy = common } = workload;
  return doneBy !== undefined && (expectedBy === undefined || Date.parse(expectedBy) > Date.parse(doneBy));
}

/** The revisions that workloads still have to reach, because the others would hide how far the upgrade is. At its end, all. */
export function shownRevisions({ revisions, stragglers, remaining }: Progress): Progress['revisions'] {
  const wanted = new Set([...stragglers, ...remaining].map(({ to }) => to));
  return Object.fromEntries(Object.entries(revisions).filter(([name]) => wanted.size === 0 || wanted.has(name)));
}

function examine(cluster: ClusterState, { editedMs, nowMs }: ProgressInput) {
  const workloads = countWorkloads(cluster);
  const reasons = workloads.map(reasonFinder(cluster, nowMs));
  const stragglers = workloads.flatMap(({ remaining }, i) => (reasons[i] ? { ...remaining, ...reasons[i] } : []));
  const moving = workloads.filter((each, index) => isBehind(each) && reasons[index] === undefined);
  const behind = workloads.filter(isBehind);
  const sinceMs = cluster.editedMs ?? editedMs ?? latest(behind.map(waveFinder(cluster)));
  const hasDate = sinceMs !== undefined && behind.length > 0;
  const deadlineMs = hasDate ? promisedByMs(cluster, workloads, sinceMs) : undefined;
  const expected = expectedMoves(cluster, moving, { sinceMs: sinceMs ?? nowMs, nowMs, deadlineMs });
  return {
    name: cluster.name,
    editedMs: cluster.editedMs,
    mover: moverCondition(cluster, nowMs),
    workloads,
    deadlineMs,
    expectedMs: latest(expected.map(({ atMs }) => atMs)),
    stragglers: [...stragglers, ...uncountedGroups(cluster, stragglers, nowMs)],
    remaining: expected.map(({ workload: { remaining }, cause, atMs }) =>
      atMs <= latestDateMs ? { ...remaining, movesWith: cause, expectedBy: formatRfc3339(atMs) } : remaining,
    ),
  };
}

function latest(timesMs: readonly (number | undefined)[]): number | undefined {
  const known = timesMs.filter((each) => each !== undefined);
  return known.length === 0 ? undefined : known.reduce((last, each) => Math.max(last, each));
}

function dateOf(ms: number | undefined): string | undefined {
  return ms !== undefined && ms <= latestDateMs ? formatRfc3339(ms) : undefined;
}

function sharesBy(
  workloads: readonly Counted[],
  keyOf: (workload: Counted) => string,
  compare: (a: string, b: string) => number,
): Readonly<Record<string, Share>> {
  const groups = Array.from(Map.groupBy(workloads, keyOf), ([key, some]) => [key, shareOf(some)] as const);
  return Object.fromEntries(groups.sort(([a], [b]) => compare(a, b)));
}

function shareOf(workloads: readonly Counted[]): Share {
  const share = { pods: 0, moved: 0, workloads: workloads.length, movedWorkloads: 0, machines: 0, movedMachines: 0 };
  for (const { isMachines, size, remaining } of workloads) {
    share[isMachines ? 'machines' : 'pods'] += size;
    share[isMachines ? 'movedMachines' : 'moved'] += size - remaining.pods;
    if (remaining.pods === 0) share.movedWorkloads++;
  }
  return share;
}
