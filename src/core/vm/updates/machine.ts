// What is known of a virtual machine: its tags, its health, and the report of its mxagent.

import type { Fleet } from '../../rollout/fleet/index.ts';
import { isLowerVersion, isOlder } from '../../rollout/plan/index.ts';
import type { Problem } from '../../std/errors.ts';
import { objectAt, parseObject, textAt, withoutUndefined } from '../../std/json.ts';
import { isNamespaceName, isObjectName } from '../../std/object-name.ts';
import { revisionNameProblem } from '../../std/revision-name.ts';
import { parseTimestamp } from '../../std/rfc3339.ts';
import type { HostReport } from '../host/index.ts';

/** EC2 shows tags to a machine only if their keys have no slash. */
export const tagKeys = {
  /** NAMESPACE/WORKLOAD_GROUP. The machine's owner sets it, because istiod deletes the WorkloadEntry of a machine that is down. */
  group: 'mesh-group',
  /** The cluster with the machine's WorkloadEntry, as in `--cluster`. Without it, a machine of another cluster looks like one that is down. */
  cluster: 'mesh-cluster',
  /** What mxagent should run. */
  revision: 'mesh-revision',
  /** The revision before the last upgrade. Empty after a rollback. */
  previous: 'mesh-previous',
  /** The start time of the update, then `unhealthy` if the machine was unhealthy at that time, then `rollback` if it goes back. Empty after success. */
  updating: 'mesh-updating-since',
  /** REVISION@TIME: when the machines of the namespace began to move to a revision. */
  rollout: 'mesh-rollout',
} as const;

export type Tags = Readonly<Record<string, string>>;

export interface CloudMachine {
  readonly id: string;
  readonly zone: string;
  /** Its private IP address. */
  readonly address: string;
  readonly tags: Tags;
}

export interface Machine extends CloudMachine {
  readonly isHealthy: boolean;
  /** No WorkloadEntry has its address. */
  readonly isUnregistered?: boolean;
  /** The revision of the istiod to which it connected last. Undefined: unknown. */
  readonly connected?: string | undefined;
  /** Set if the cloud rejected the last change of its tags: 1 for the oldest rejection, then 2, and so on. Such machines go last, in that order. */
  readonly rejection?: number | undefined;
  /** Istio's configuration that would not apply to the machine with the revision of its namespace. */
  readonly lost?: readonly Problem[];
  /** Whether its proxy keeps crashing after its upgrade to the revision of its namespace. */
  readonly isCrashing?: boolean;
  /** Undefined if the machine was not asked, or does not answer. */
  readonly report?: HostReport | undefined;
}

export type Reporting = CloudMachine & Pick<Machine, 'report'>;

export const revisionOf = ({ tags }: CloudMachine): string => tags[tagKeys.revision]?.trim() ?? '';
export const groupOf = ({ tags }: CloudMachine): string => tags[tagKeys.group] ?? '';
export const hasCluster = ({ tags }: CloudMachine): boolean => (tags[tagKeys.cluster] ?? '') !== '';
export const isUpdating = ({ tags }: CloudMachine): boolean => (tags[tagKeys.updating] ?? '') !== '';

/** What decides whether a change is a rollback, apart from the machine. */
export interface Direction {
  /** The part of fairway.yml that gives revisions their versions. */
  readonly fleet?: Pick<Fleet, 'revisions'> | undefined;
  readonly isHeld?: boolean;
}

/** Returns a test of whether the target is a rollback for a machine. A lower version is one. So is the previous revision, unless its version is higher. */
export function rollbackTest(target: string, { fleet, isHeld }: Direction): (machine: Reporting) => boolean {
  const known = new Map<string, Readonly<Record<'isDown' | 'isUp', boolean>>>();
  return (machine) => {
    const revision = presentRevision(machine);
    if (revision === target && revisionOf(machine) !== target && updateOf(machine) !== 'none') return true;
    // Its tag must not lead to the bad revision when the pin is removed.
    if (updateOf(machine) === 'pinned' && isLowerVersion(target, revisionOf(machine), fleet)) return true;
    const step = known.get(revision) ?? {
      // A hold must also work for machines whose previous revision is not the target, such as those from a launch template.
      isDown: (isHeld === true ? isOlder : isLowerVersion)(target, revision, fleet),
      isUp: isLowerVersion(revision, target, fleet),
    };
    known.set(revision, step);
    // A name such as `default` or `blue` can be used again for a higher version.
    return step.isDown || (machine.tags[tagKeys.previous] === target && !step.isUp);
  };
}

/** The tags that begin an update. The revision is last, for clouds that write one after the other. */
export function updateTags(machine: Machine, revision: string, nowMs: number, direction: Direction): Tags {
  const isRollback = rollbackTest(revision, direction)(machine);
  return {
    [tagKeys.updating]: `${new Date(nowMs).toISOString()}${machine.isHealthy ? '' : ' unhealthy'}${isRollback ? ' rollback' : ''}`,
    [tagKeys.previous]: isRollback ? '' : previousOf(machine, revision),
    [tagKeys.revision]: revision,
  };
}

/** The revision that the machine leaves. Empty if it still runs the one that it gets, because an update has failed. */
function previousOf(machine: Machine, revision: string): string {
  const left = machine.report?.joined ?? servedRevision(machine);
  return left === revision ? '' : left;
}

export function withTags(machine: Machine, tags: Tags): Machine {
  return { ...machine, tags: { ...machine.tags, ...tags } };
}

export function updateStartOf({ tags }: CloudMachine) {
  const [time = '', ...words] = (tags[tagKeys.updating] ?? '').split(' ');
  const wasHealthy = time !== '' && !words.includes('unhealthy');
  return { atMs: parseTimestamp(time) ?? 0, wasHealthy, isRollback: words.includes('rollback') };
}

/** Enough for a download, two starts, a drain and the probes after it. */
const longestUpdateMs = 30 * 60_000;

export function isOverdue(machine: Machine, nowMs: number): boolean {
  return nowMs - updateStartOf(machine).atMs > longestUpdateMs;
}

/** The revision of the proxy that serves; empty if there is none. A failed update has changed only the tag. */
export function servedRevision(machine: Reporting): string {
  const { report, tags } = machine;
  return report === undefined ? revisionOf(machine) : (report.serving ?? tags[tagKeys.previous] ?? '');
}

/** The revision that a machine leaves with its next update. An update that makes progress counts as done, unlike in `servedRevision`. */
export function presentRevision(machine: Reporting): string {
  const { serving, downloadError } = machine.report ?? {};
  const isOnItsWay = updateOf(machine) === 'running' && downloadError === undefined;
  return (isOnItsWay ? undefined : serving) ?? revisionOf(machine);
}

/** Undefined if the tag of the group is invalid. */
export function namespaceOf(machine: CloudMachine): string | undefined {
  const [namespace = '', name = '', rest] = groupOf(machine).split('/');
  return isNamespaceName(namespace) && isObjectName(name) && rest === undefined ? namespace : undefined;
}

/** The revision of the machine's namespace. Undefined if it has none, or if the tag of the group is invalid. */
export function targetFor(
  machine: CloudMachine,
  targetOf: (namespace: string) => string | undefined,
): string | undefined {
  const namespace = namespaceOf(machine);
  return namespace && targetOf(namespace);
}

/** `failed` and `pinned` machines run their old proxy. `arrived`: the new proxy serves. `silent`: mxagent does not answer. */
export type UpdateState = 'none' | 'silent' | 'running' | 'arrived' | 'failed' | 'pinned';

export function updateOf(machine: Reporting): UpdateState {
  const { report } = machine;
  if (report === undefined) return isUpdating(machine) ? 'silent' : 'none';
  const state = reportedState(report, revisionOf(machine));
  // A person can set a tag or a pin without the mover.
  const isOffline = state === 'running' && report.downloadError !== undefined;
  const isStuck = revisionOf(machine) !== '' && (state === 'failed' || state === 'pinned' || isOffline);
  return isUpdating(machine) || isStuck ? state : 'none';
}

/** Only the mover's own updates count. Otherwise a wrong tag that a person has set would use up the limit, and never be corrected. */
export const isChanging = (machine: Machine): boolean =>
  isUpdating(machine) && ['running', 'silent'].includes(updateOf(machine));

function reportedState(report: HostReport, revision: string): UpdateState {
  const hasFailed = report.failed?.revision === revision;
  // A machine without a ready proxy repeats its attempt. Its group must stay stopped meanwhile.
  if (!report.isIdle) return hasFailed ? 'failed' : 'running';
  if (report.serving === revision) return 'arrived';
  if (hasFailed) return 'failed';
  return report.pinned === undefined ? 'running' : 'pinned';
}

/** Undefined if the text is not a report. Its revisions must be valid, because they can become tags. */
export function parseReport(text: string): HostReport | undefined {
  const data = parseObject(text) ?? {};
  const { isIdle } = data;
  if (typeof isIdle !== 'boolean') return undefined;
  const [revision, because = ''] = ['revision', 'because'].map((key) => textAt(objectAt(data, 'failed'), key));
  const failed = revision === undefined ? undefined : { revision, because: because.slice(0, 300) };
  const [serving, joined, pinned] = ['serving', 'joined', 'pinned'].map((key) => textAt(data, key));
  if ([serving, joined].some((each) => each !== undefined && revisionNameProblem(each) !== undefined)) return undefined;
  const downloadError = textAt(data, 'downloadError')?.slice(0, 300);
  const crashes = typeof data['crashes'] === 'number' ? data['crashes'] : undefined;
  return { isIdle, ...withoutUndefined({ serving, joined, pinned, failed, crashes, downloadError }) };
}

/** Whether the mover has given the machine this revision, and not in a rollback. */
export function isUpgradedTo(target: string | undefined, machine: CloudMachine): boolean {
  return revisionOf(machine) === target && (machine.tags[tagKeys.previous] ?? '') !== '';
}
