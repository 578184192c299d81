// Reuses the output of consecutive steady statements (steady.ts) while the parts of the data that they read are the
// same. Only the last few outputs are kept.
import type { Run, State } from './run.ts';
import type { SteadyData, SteadyReads } from './steady.ts';
import type { Value } from './value.ts';

/** A statement at the top level of a template. */
export interface Part {
  readonly run: Run;
  /** The slots of the variables that it declares. */
  readonly slots: readonly number[];
}

interface Reused {
  readonly parts: readonly Part[];
  /** For each part. */
  readonly reads: readonly SteadyReads[];
  readonly data: SteadyData;
}

/** What executing consecutive steady statements did. */
interface Effect {
  readonly text: string;
  readonly steps: number;
  readonly variables: readonly (readonly [slot: number, value: Value])[];
}

interface Entry {
  readonly identities: readonly unknown[];
  /** By the index of the group. */
  readonly effects: (Effect | undefined)[];
}

const maxEntries = 8;
/** Longer outputs are not kept. */
const maxLength = 100_000;

export function reusing({ parts, reads, data }: Reused): Run {
  const groups = groupsOf(parts, reads);
  const identities = [...new Set(reads.flatMap((each = []) => each))].map(data.identityOf);
  const entries: Entry[] = [];
  return (state, dot) => {
    const entry = entryFor(
      entries,
      identities.map((read) => read(dot)),
    );
    for (const [i, group] of groups.entries()) {
      const known = entry.effects[i];
      if (known !== undefined && fits(state, known)) apply(state, known);
      else if (group.isSteady) entry.effects[i] = record(state, dot, group);
      else for (const run of group.runs) run(state, dot);
    }
  };
}

/** Returns the entry for these identities and moves it to the front. */
function entryFor(entries: Entry[], identities: readonly unknown[]): Entry {
  const at = entries.findIndex((entry) => entry.identities.every((each, i) => each === identities[i]));
  if (at === 0 && entries[0] !== undefined) return entries[0];
  const [entry = { identities, effects: [] }] = at < 0 ? [] : entries.splice(at, 1);
  entries.unshift(entry);
  entries.length = Math.min(entries.length, maxEntries);
  return entry;
}

interface Group {
  readonly isSteady: boolean;
  readonly runs: Run[];
  readonly slots: number[];
}

function groupsOf(parts: readonly Part[], reads: readonly SteadyReads[]): readonly Group[] {
  const groups: Group[] = [];
  for (const [i, { run, slots }] of parts.entries()) {
    const isSteady = reads[i] !== undefined;
    if (groups.at(-1)?.isSteady !== isSteady) groups.push({ isSteady, runs: [], slots: [] });
    groups.at(-1)?.runs.push(run);
    groups.at(-1)?.slots.push(...slots);
  }
  return groups;
}

function record(state: State, dot: Value, { runs, slots }: Group): Effect | undefined {
  const [pieces, steps] = [state.out.length, state.steps];
  for (const run of runs) run(state, dot);
  const text = state.out.slice(pieces).join('');
  if (text.length > maxLength) return undefined;
  return { text, steps: state.steps - steps, variables: slots.map((slot) => [slot, state.vars[slot]]) };
}

/** Whether the limits allow the effect. If not, executing the statements throws the error. */
function fits({ steps, size, limits }: State, effect: Effect): boolean {
  return steps + effect.steps <= limits.steps && size + effect.text.length <= limits.output;
}

function apply(state: State, { text, steps, variables }: Effect): void {
  state.steps += steps;
  state.size += text.length;
  state.out.push(text);
  for (const [slot, value] of variables) state.vars[slot] = value;
}
