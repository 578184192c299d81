// The updates of the next days: the decisions of mxrc in virtual time. Each update succeeds within one step, and health does not change.
import { machineUpdateMs, mayBeginUpdates } from '../../rollout/fleet/index.ts';
import { dayMs } from '../../std/duration.ts';
import { decideNamespace, delayMsOf, rolloutStartMs, rolloutTag, sortMachines, type UpdateRules } from './decide.ts';
import {
  groupOf,
  hasCluster,
  type Machine,
  namespaceOf,
  revisionOf,
  targetFor,
  updateOf,
  withTags,
} from './machine.ts';

export interface Forecast {
  /** Sorted by time. */
  readonly updates: readonly {
    readonly atMs: number;
    readonly id: string;
    readonly group: string;
    readonly from: string;
    readonly to: string;
  }[];
  /** The IDs of machines that need another revision, and whose update does not begin in the next 60 days. */
  readonly left: readonly string[];
}

const horizonMs = 60 * dayMs;

interface Rollout {
  readonly target: string;
  readonly startMs: number;
  readonly rules: UpdateRules;
  readonly steps: readonly { readonly nowMs: number; readonly mayBegin: boolean }[];
}

/** Each group is simulated alone, because the groups of a namespace share only the start of the roll-out. */
export function forecastUpdates(all: readonly Machine[], rules: UpdateRules, nowMs: number): Forecast {
  const observed = all.filter(hasCluster);
  const times = Array.from({ length: horizonMs / machineUpdateMs }, (_, i) => nowMs + i * machineUpdateMs);
  const steps = times.map((atMs) => ({ nowMs: atMs, mayBegin: mayBeginUpdates(rules.mover, atMs) }));
  const updates = [...Map.groupBy(sortMachines(observed, rules), namespaceOf)].flatMap(([namespace, machines]) => {
    const target = namespace === undefined ? undefined : rules.targetOf(namespace);
    if (target === undefined) return [];
    const rollout = { target, startMs: rolloutStartMs(machines, target, nowMs) ?? nowMs, rules, steps };
    return [...Map.groupBy(machines, groupOf).values()].flatMap((group) => forecastGroup(group, rollout));
  });
  const begun = new Set(updates.map(({ id }) => id));
  const left = observed.filter((each) => needsUpdate(each, rules) && !begun.has(each.id));
  return { updates: updates.sort((a, b) => a.atMs - b.atMs), left: left.map(({ id }) => id) };
}

/** After a step without changes, the next one that can have any is when a further machine is due. */
function forecastGroup(observed: readonly Machine[], { target, startMs, rules, steps }: Rollout): Forecast['updates'] {
  const machines = new Map(observed.map((each) => [each.id, withTags(each, rolloutTag(target, startMs))]));
  const dueTimes = observed.map((each) => startMs + delayMsOf(each, rules));
  const updates: Forecast['updates'][number][] = [];
  let [isBusy, nextDueMs] = [true, startMs];
  for (const step of steps) {
    const { nowMs: atMs, mayBegin } = step;
    if (!isBusy && (!mayBegin || atMs < nextDueMs)) continue;
    const { changes } = decideNamespace([...machines.values()], target, { ...rules, ...step });
    isBusy = changes.length > 0 || step === steps[0];
    nextDueMs = mayBegin ? (dueTimes.find((dueMs) => dueMs > atMs) ?? Number.POSITIVE_INFINITY) : atMs;
    for (const { kind, machine, tags } of changes) {
      const changed = withTags(machine, tags);
      machines.set(machine.id, kind === 'begin' || kind === 'retry' ? arrived(changed) : changed);
      const [from, to] = [revisionOf(machine), revisionOf(changed)];
      if (kind === 'begin') updates.push({ atMs, id: machine.id, group: groupOf(machine), from, to });
    }
    for (const each of machines.values()) if (updateOf(each) === 'running') machines.set(each.id, arrived(each));
  }
  return updates;
}

function needsUpdate(machine: Machine, { targetOf }: UpdateRules): boolean {
  const target = targetFor(machine, targetOf);
  return target !== undefined && target !== revisionOf(machine);
}

function arrived(machine: Machine): Machine {
  return { ...machine, report: { isIdle: true, serving: revisionOf(machine) } };
}
