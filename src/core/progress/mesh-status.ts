// The status of the Mesh resource: progress of a limited size, the mover's state, and conditions.
import { listNames } from '../std/list-names.ts';
import { pluralize } from '../std/pluralize.ts';
import { storedBytes } from '../std/stored-bytes.ts';
import type { MeshStatus } from './mesh-definition.ts';
import { failureRemedy, isFailure, type MoverState, stoppedRevisions } from './mover-state.ts';
import { missesDate, shownRevisions } from './progress.ts';
import type { Progress } from './schema.ts';

export interface MeshStatusInput {
  readonly progress: Progress;
  readonly mover: MoverState;
  readonly isPaused: boolean;
  /** `metadata.generation` of the Mesh. */
  readonly generation: number;
  /** Its current status. */
  readonly previous: Partial<Pick<MeshStatus, 'conditions'>> | undefined;
  readonly nowMs: number;
}

/** It must replace the whole status, because a merge patch would keep old revisions and dates. `mover` is never cut. */
export function meshStatus(input: MeshStatusInput): MeshStatus {
  const summary = summarize(input.progress);
  const ofProgress = [complete(input, summary), onTime(input.progress)].map((each) => condition(each, input));
  return { ...cutToFit(input.progress), summary, ...moverStatus(input, ofProgress) };
}

export type MoverStatusInput = Omit<MeshStatusInput, 'progress'>;
type Conditions = MeshStatus['conditions'];

/** The fields that need no progress. The conditions about the progress are taken from `others`. */
export function moverStatus(input: MoverStatusInput, others: Conditions) {
  const own = [paused(input.isPaused), degraded(input.mover)].map((each) => condition(each, input));
  const kept = others.filter(({ type }) => own.every((each) => each.type !== type));
  return { mover: input.mover, observedGeneration: input.generation, conditions: [...kept, ...own] };
}

function condition(finding: Finding, { previous, generation, nowMs }: MoverStatusInput): Conditions[number] {
  const same = previous?.conditions?.find(({ type, status }) => type === finding.type && status === finding.status);
  const lastTransitionTime = same?.lastTransitionTime ?? new Date(nowMs).toISOString();
  return { ...finding, observedGeneration: generation, lastTransitionTime };
}

function summarize(progress: Progress): MeshStatus['summary'] {
  const { stragglers, remaining, doneBy } = progress;
  const revisions = shownRevisions(progress);
  const shares = Object.values(revisions);
  return {
    revisions: Object.keys(revisions).join(),
    moved: `${sum(shares, 'moved') + sum(shares, 'movedMachines')}/${sum(shares, 'pods') + sum(shares, 'machines')}`,
    latePods: sum([...stragglers, ...remaining.filter((each) => missesDate(each, doneBy))], 'pods'),
  };
}

function sum<K extends string>(items: readonly Readonly<Record<K, number>>[], key: K): number {
  return items.reduce((total, item) => total + item[key], 0);
}

type Finding = Pick<Conditions[number], 'type' | 'status' | 'reason' | 'message'>;

function complete({ progress: { state }, mover }: MeshStatusInput, { moved }: MeshStatus['summary']): Finding {
  const common = { type: 'Complete', message: `${moved} proxies have their revision` };
  if (state === 'finished') return { ...common, status: 'True', reason: 'AllMoved' };
  if (state === 'unknown')
    return { ...common, status: 'False', reason: mover.machineError === undefined ? 'PatternTie' : 'MachinesUnknown' };
  return { ...common, status: 'False', reason: 'WorkloadsRemain' };
}

function onTime({ state, stragglers: { length } }: Progress): Finding {
  const type = 'OnTime';
  if (state !== 'late') return { type, status: 'True', reason: 'NothingLate', message: '' };
  if (length === 0)
    return { type, status: 'False', reason: 'DateMissed', message: 'the upgrade ends after the promised date' };
  const message = `${pluralize(length, 'workload')} cannot move without help: run \`fairway status\``;
  return { type, status: 'False', reason: 'Stragglers', message };
}

function paused(isPaused: boolean): Finding {
  return isPaused
    ? { type: 'Paused', status: 'True', reason: 'PausedBySpec', message: 'set spec.paused to false to resume' }
    : { type: 'Paused', status: 'False', reason: 'NotPaused', message: '' };
}

function degraded({ stops }: MoverState): Finding {
  const type = 'Degraded';
  const failed = stops.filter(isFailure);
  if (failed.length === 0) return { type, status: 'False', reason: 'NoFailures', message: '' };
  const names = listNames(failed.map(({ namespace, name }) => `${namespace}/${name}`));
  const reason = stoppedRevisions(stops).length > 0 ? 'RevisionStopped' : 'MoveFailed';
  const message = `moves of ${names} have failed: ${failureRemedy}`;
  return { type, status: 'True', reason, message };
}

/** etcd stores each version of the object, and the mover writes one per minute or more. */
const limitBytes = 256 * 1024;

/** Shortens the longest lists first, so that thousands of remaining workloads do not hide a few stragglers. */
function cutToFit(progress: Progress, maxEntries = countEntries(progress)): Progress & Pick<MeshStatus, 'omitted'> {
  const cut = {
    ...progress,
    stragglers: progress.stragglers.slice(0, maxEntries),
    remaining: progress.remaining.slice(0, maxEntries),
    owners: Object.fromEntries(Object.entries(progress.owners).slice(0, maxEntries)),
    buckets: Object.fromEntries(Object.entries(progress.buckets).slice(0, maxEntries)),
  };
  if (maxEntries > 0 && !fits(JSON.stringify(cut))) return cutToFit(progress, Math.floor(maxEntries / 2));
  return { ...cut, omitted: countEntries(progress) - countEntries(cut) };
}

/** The first comparison avoids reading megabytes. */
function fits(json: string): boolean {
  return json.length <= limitBytes && storedBytes(json) <= limitBytes;
}

function countEntries({ stragglers, remaining, owners, buckets }: Progress): number {
  return stragglers.length + remaining.length + Object.keys(owners).length + Object.keys(buckets).length;
}
