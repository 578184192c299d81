// One pass of mxrc: observes all machines, and changes the tags that core has chosen.
import type { MachineState } from '../../../core/progress/index.ts';
import { savedMachines } from '../../../core/progress/moves/index.ts';
import { mayBeginUpdates } from '../../../core/rollout/fleet/index.ts';
import { connectedRevision } from '../../../core/rollout/inventory/index.ts';
import type { HostReport } from '../../../core/vm/host/index.ts';
import {
  type BrokenMachines,
  type CloudMachine,
  type CrashTimes,
  decideUpdates,
  entryFinder,
  healthTest,
  isUpdating,
  type Machine,
  machineWaves,
  markCrashing,
  rememberBegun,
  rememberBroken,
  rememberStarts,
  revisionOf,
  type Starts,
  startFinder,
  type TagChange,
  targetFor,
  type UpdateProblem,
  type UpdateRules,
  unregisteredMachines,
  updatingMachines,
  type WorkloadEntry,
  watchedMachines,
} from '../../../core/vm/updates/index.ts';
import type { Cloud } from '../../../ports/cloud.ts';
import type { Log } from '../../../ports/log.ts';
import { type ConfigurationSources, readConfigurations, withLost } from './lost-configuration.ts';
import { writeAll } from './write-tags.ts';

export interface Sources extends ConfigurationSources {
  readonly cloud: Cloud;
  readonly readEntries: () => Promise<readonly WorkloadEntry[]>;
  /** Undefined if mxagent does not answer. */
  readonly readReport: (address: string) => Promise<HostReport | undefined>;
}

export interface PassContext extends Sources {
  readonly readRules: () => Promise<UpdateRules>;
  readonly nowMs: () => number;
  readonly sleep: (ms: number) => Promise<void>;
  readonly log: Log;
  /** Gets what a pass has found, for the Mesh. */
  readonly onFound?: (state: MachineState) => void;
}

/** What a pass leaves for the next one. */
export interface PassMemory {
  /** The machines whose last change the cloud has rejected, the oldest rejection first. */
  readonly rejected: Set<string>;
  /** The machines whose last change has failed, also by a time-out. */
  failed?: ReadonlySet<string | undefined>;
  starts?: Starts;
  broken?: BrokenMachines;
  crashes?: CrashTimes;
}

const reportsAtOnce = 200;

/**
 * @param leadership aborts when this replica is no longer the leader
 * @throws if something cannot be read; then nothing was changed
 */
export async function runPass(
  context: PassContext,
  leadership: AbortSignal,
  memory: PassMemory = { rejected: new Set() },
): Promise<readonly UpdateProblem[]> {
  const { starts = new Map() } = memory;
  const rules = { ...(await context.readRules()), lastStartMs: startFinder(starts) };
  const observed = await observeMachines(context, rules, context.nowMs(), memory.crashes);
  memory.crashes = observed.crashes;
  const machines = withRejections(observed.machines, memory);
  const observedMs = context.nowMs();
  // A list can take minutes. A pause, a freeze or a revert during that time must stop the updates.
  const latest = await context.readRules();
  const { isPaused = false, mover } = latest;
  memory.broken = rememberBroken(memory.broken, machines, rules.targetOf);
  const { changes, problems } = decideUpdates(machines, { ...rules, ...memory.broken, isPaused, mover }, observedMs);
  const waves = machineWaves(machines, rules, observedMs);
  memory.starts = rememberStarts(starts, waves, rules);
  context.onFound?.({ machineWaves: waves, ...reportedMachines(machines, changes, rules) });
  const { current, isOutdated } = currentChanges(changes, { rules, latest }, context);
  const { begun, failures } = await writeAll(current, context, { ...memory, leadership, observedMs, isOutdated });
  memory.failed = new Set(failures.map(({ path }) => path));
  memory.broken = rememberBegun(memory.broken, begun);
  return [...problems, ...failures];
}

function withRejections(machines: readonly Machine[], { rejected }: PassMemory): readonly Machine[] {
  const turns = new Map(Array.from(rejected, (id, i) => [id, i + 1]));
  return machines.map((each) => ({ ...each, rejection: turns.get(each.id) }));
}

/**
 * Drops the changes whose revision has changed between `rules` and `latest`. `isOutdated` reads the rules again, and finds a later pause, freeze
 * or revert. It ignores a failed read, because that must not delay a rollback.
 */
function currentChanges(
  changes: readonly TagChange[],
  { rules, latest }: Readonly<Record<'rules' | 'latest', UpdateRules>>,
  { readRules, nowMs }: PassContext,
) {
  const current = changes.filter(
    ({ machine }) => targetFor(machine, latest.targetOf) === targetFor(machine, rules.targetOf),
  );
  const summarize = ({ isPaused, mover, targetOf }: UpdateRules): string =>
    [isPaused, mayBeginUpdates(mover, nowMs()), ...current.map(({ machine }) => targetFor(machine, targetOf))].join();
  const summary = summarize(latest);
  return { current, isOutdated: async () => (await readRules().then(summarize, () => summary)) !== summary };
}

function reportedMachines(machines: readonly Machine[], changes: readonly TagChange[], rules: UpdateRules) {
  return {
    unregistered: savedMachines(unregisteredMachines(machines, rules)),
    updating: savedMachines(updatingMachines(machines, changes, rules)),
  };
}

/** Reads the health last, so that it is newer than a report that the new proxy serves. */
export async function observeMachines(
  sources: Sources,
  rules: UpdateRules,
  nowMs: number,
  lastCrashes?: CrashTimes,
): Promise<{ readonly machines: readonly Machine[]; readonly crashes: CrashTimes }> {
  const { cloud, readEntries, readReport } = sources;
  const machines = await cloud.list();
  const updating = machines.filter((each) => isUpdating(each) || revisionOf(each) === '');
  const reports = await readReports([...updating, ...watchedMachines(machines, rules, nowMs)], readReport);
  const reporting = machines.map((each) => ({ ...each, report: reports.get(each.id) }));
  const configurations = await readConfigurations(reporting, rules, sources);
  const entries = await readEntries();
  const [isHealthy, entriesOf] = [healthTest(entries), entryFinder(entries)];
  const differing = machines.filter((each) => !reports.has(each.id)).filter(otherRevisionTest(entriesOf));
  const more = await readReports(differing.slice(0, reportsAtOnce), readReport);
  const observed = reporting.map((each) => ({
    ...each,
    report: each.report ?? more.get(each.id),
    isHealthy: isHealthy(each),
    ...registrationOf(entriesOf(each)),
  }));
  const marked = markCrashing(observed, rules, nowMs, lastCrashes);
  return { machines: withLost(marked.machines, entries, rules, configurations), crashes: marked.times };
}

function registrationOf(entries: readonly WorkloadEntry[] = []): Pick<Machine, 'isUnregistered' | 'connected'> {
  const [connected] = entries.flatMap(({ metadata }) => connectedRevision(metadata.annotations ?? {}) ?? []);
  return { isUnregistered: entries.length === 0, connected };
}

/** Whether a machine uses no istiod, or another one than its tag says. It may be pinned, or have failed with a tag that the mover has not set. */
function otherRevisionTest(entriesOf: ReturnType<typeof entryFinder>): (machine: CloudMachine) => boolean {
  return (machine) => {
    const { isUnregistered, connected = revisionOf(machine) } = registrationOf(entriesOf(machine));
    return isUnregistered === true || connected !== revisionOf(machine);
  };
}

async function readReports(machines: readonly CloudMachine[], read: Sources['readReport']) {
  const reports = new Map<string, HostReport | undefined>();
  for (let i = 0; i < machines.length; i += reportsAtOnce)
    await Promise.all(
      machines.slice(i, i + reportsAtOnce).map(async ({ id, address }) => reports.set(id, await read(address))),
    );
  return reports;
}
