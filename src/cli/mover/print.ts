// What `fairway mover serve --dry-run` prints: the updates of the next days, and what keeps machines from theirs.
import { listNames } from '../../core/std/list-names.ts';
import { pluralize } from '../../core/std/pluralize.ts';
import {
  decideUpdates,
  forecastUpdates,
  isUpdating,
  type Machine,
  tagKeys,
  type UpdateRules,
} from '../../core/vm/updates/index.ts';
import type { Io } from '../shared/io.ts';
import { table, writeLine, writeProblems } from '../shared/print.ts';

export function printForecast(machines: readonly Machine[], rules: UpdateRules, io: Io): void {
  if (machines.length === 0)
    return writeLine(io.stdout, `No running machine of this cluster has the tag ${tagKeys.group}.`);
  const { updates, left } = forecastUpdates(machines, rules, io.nowMs());
  const { problems } = decideUpdates(machines, rules, io.nowMs());
  const [waiting, updating] = [updates.length + left.length, machines.filter(isUpdating).length];
  writeLine(
    io.stdout,
    `${pluralize(machines.length, 'machine')}: ${waiting} waiting for an update, ${updating} being updated.`,
  );
  const lines = Map.groupBy(updates, ({ atMs, group, from, to }) =>
    [new Date(atMs).toISOString().slice(0, 10), group, `${from || 'none'} → ${to}`].join('\0'),
  );
  const rows = Array.from(lines, ([key, some]) => [...key.split('\0'), listNames(some.map(({ id }) => id))]);
  if (rows.length > 0)
    io.stdout.write(`\n${table([['DAY (UTC)', 'GROUP', 'REVISION', 'MACHINES'], ...rows], io.columns)}`);
  const because = rules.isPaused === true ? 'the Mesh is paused' : 'of unavailable machines, failures or freezes';
  if (left.length > 0) writeLine(io.stdout, `Not scheduled, because ${because}: ${listNames(left)}`);
  writeProblems(problems, io);
  if (waiting + updating + problems.length > 0) io.exitCode = 1;
}
