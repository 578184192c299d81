// The updates of the next days: the decisions of mxrc in virtual time. Each update succeeds within one step, and health does not change.
import { machineUpdateMs, mayBeginUpdates } from '../../rollout/fleet/index.ts';
import { dayMs } from '../../std/duration.ts';
import { decideUpdates, type UpdateRules } from './decide.ts';
import { groupOf, type Machine, namespaceOf, revisionOf, updateOf } from './machine.ts';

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

export function forecastUpdates(observed: readonly Machine[], rules: UpdateRules, nowMs: number): Forecast {
  const machines = new Map(observed.map((each) => [each.id, each]));
  const left = new Set(observed.filter((each) => needsUpdate(each, rules)).map(({ id }) => id));
  const updates: Forecast['updates'][number][] = [];
  let isBusy = true;
  for (let atMs = nowMs; left.size > 0 && atMs < nowMs + horizonMs; atMs += machineUpdateMs) {
    const mayBegin = mayBeginUpdates(rules.mover, atMs);
    if (!isBusy && !mayBegin) continue;
    const { changes } = decideUpdates([...machines.values()], rules, atMs);
    isBusy = changes.length > 0 || atMs === nowMs;
    if (!isBusy && mayBegin && atMs > nowMs + rules.mover.machines.spreadMs) break;
    for (const { kind, machine, tags } of changes) {
      const changed = { ...machine, tags: { ...machine.tags, ...tags } };
      machines.set(machine.id, kind === 'begin' ? arrived(changed) : changed);
      if (kind !== 'begin') continue;
      left.delete(machine.id);
      const [from, to] = [revisionOf(machine), revisionOf(changed)];
      updates.push({ atMs, id: machine.id, group: groupOf(machine), from, to });
    }
    for (const each of machines.values()) if (updateOf(each) === 'running') machines.set(each.id, arrived(each));
  }
  return { updates, left: [...left] };
}

function needsUpdate(machine: Machine, { targetOf }: UpdateRules): boolean {
  const namespace = namespaceOf(machine);
  const target = namespace === undefined ? undefined : targetOf(namespace);
  return target !== undefined && target !== revisionOf(machine);
}

function arrived(machine: Machine): Machine {
  return { ...machine, report: { isIdle: true, serving: revisionOf(machine) } };
}
