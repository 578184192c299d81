// Chooses what the mover writes into the Mesh, whose size is limited. The next leader finds further stops by itself.
import type { Machines } from '../../rollout/inventory/index.ts';
import { cutText } from '../../std/cut-text.ts';
import type { Problem } from '../../std/errors.ts';
import { storedBytes } from '../../std/stored-bytes.ts';
import { validRevisionName } from '../../workload/index.ts';
import { isFailure, type MoverState, type Stop, type StuckGroup } from '../index.ts';
import type { Schedule } from './schedule.ts';

const limitBytes = 256 * 1024;

export function moverState({ waves, stops }: Schedule, nowMs: number): MoverState {
  const saved: Stop[] = [];
  let bytes = 0;
  for (const stop of byImportance(stops)) {
    bytes += storedBytes(JSON.stringify(stop));
    if (bytes > limitBytes) break;
    saved.push(stop);
  }
  const omitted = saved.length < stops.length ? { omittedStops: stops.length - saved.length } : {};
  return { seenAt: new Date(nowMs).toISOString(), waves, stops: saved, ...omitted };
}

/** Failures come first. Namespaces take turns, so that the stops of one team do not hide those of others. */
function byImportance(stops: readonly Stop[]): readonly Stop[] {
  const groups = Map.groupBy(stops, (stop) => `${stop.namespace} ${stop.because}`).values();
  return [...groups]
    .flatMap((group) => group.map((stop, turn) => ({ stop, turn })))
    .sort((a, b) => Number(isFailure(b.stop)) - Number(isFailure(a.stop)) || a.turn - b.turn)
    .map(({ stop }) => stop);
}

const [mostGroups, longestMessage] = [100, 400];

export const shortMessage = (text: string): string => cutText(text.toWellFormed(), longestMessage);

/** The first problem of each group of virtual machines. The name and the message can have text from a machine. */
export function stuckGroups(problems: readonly (Problem & { readonly stuckGroup?: string })[]): readonly StuckGroup[] {
  const found = new Map<string, StuckGroup>();
  for (const { stuckGroup: group, path = group, message, hint = "see the mover's log" } of problems) {
    if (group === undefined || found.has(group)) continue;
    const text = path === group ? message : `${path}: ${message}`;
    found.set(group, { group: shortMessage(group), message: shortMessage(text), remedy: hint });
  }
  return [...found.values()].slice(0, mostGroups);
}

const mostMachineRows = 500;

/** A revision can be text from a machine. */
export function savedMachines(rows: readonly Machines[]): readonly Machines[] {
  return rows
    .slice(0, mostMachineRows)
    .map((row) => ({ ...row, revision: row.revision && validRevisionName(row.revision) }));
}
