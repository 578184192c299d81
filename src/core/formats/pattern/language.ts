// Searches all valid namespace names for the shortest one that some patterns match and others do not. The search is limited; if it reaches a
// limit, the answer is "unknown".
import { type Automaton, createAutomaton, maxStates, type State } from './automaton.ts';
import { alphabet, dash, type Program } from './program.ts';

export type Example =
  { readonly kind: 'name'; readonly name: string } | { readonly kind: 'none' } | { readonly kind: 'unknown' };

const maxNameLength = 63;
const maxVisits = 20_000;

/** Takes work from a budget that several searches share. Returns false when the budget is used up; searches then answer "unknown". */
export type SpendWork = (work: number) => boolean;

interface Search {
  /** First the automata that must accept the name, then those that must not. */
  readonly automata: readonly Automaton[];
  readonly inside: number;
  readonly seen: Set<string | number>;
  readonly spend: SpendWork;
  /** Work of one visit: each automaton takes a step for each symbol, and a new state costs more in a large automaton. */
  readonly visitWork: number;
}

/** The states after a name. `before` links to the visit without the last character. */
interface Visit {
  readonly states: readonly State[];
  readonly symbol: number;
  readonly before: Visit | undefined;
}

/** The shortest valid namespace name that every automaton of `inside` accepts and none of `outside`. */
export function shortestName(
  inside: readonly Automaton[],
  outside: readonly Automaton[] = [],
  spend: SpendWork = () => true,
): Example {
  const automata = [...inside, ...outside];
  const visitWork = alphabet.length * automata.reduce((sum, { size }) => sum + 1 + size / 8, 0);
  const search: Search = { automata, inside: inside.length, seen: new Set(), spend, visitWork };
  let level: Visit[] = [{ states: search.automata.map(({ start }) => start), symbol: -1, before: undefined }];
  for (let length = 1; length <= maxNameLength && level.length > 0; length++) {
    const next: Visit[] = [];
    for (const visit of level) {
      const found = expandVisit(search, visit, next);
      if (found !== undefined) return found;
    }
    if (search.seen.size > maxVisits) return { kind: 'unknown' };
    level = next;
  }
  return { kind: 'none' };
}

/** Adds the new visits that are one character longer. Returns a result if it finds an example or reaches a limit. */
function expandVisit(search: Search, visit: Visit, next: Visit[]): Example | undefined {
  if (!search.spend(search.visitWork)) return { kind: 'unknown' };
  for (let symbol = 0; symbol < alphabet.length; symbol++) {
    if (visit.before === undefined && symbol === dash) continue;
    const states = stepAll(search, visit.states, symbol);
    if (states === 'unknown') return { kind: 'unknown' };
    if (states === 'dead') continue;
    const key = keyOf(states, symbol === dash);
    if (search.seen.has(key)) continue;
    search.seen.add(key);
    const reached = { states, symbol, before: visit };
    if (symbol !== dash && isExample(search, states)) return { kind: 'name', name: nameOf(reached) };
    next.push(reached);
  }
  return undefined;
}

function stepAll(
  { automata, inside }: Search,
  states: readonly State[],
  symbol: number,
): readonly State[] | 'dead' | 'unknown' {
  const next: State[] = [];
  for (let index = 0; index < automata.length; index++) {
    const state = automata[index]?.step(states[index] ?? 0, symbol);
    if (state === undefined) return 'unknown';
    if (state === 0 && index < inside) return 'dead';
    next.push(state);
  }
  return next;
}

/** A number where that is exact, because numbers are faster as keys. */
function keyOf(states: readonly State[], dashed: boolean): string | number {
  if (states.length > 4) return `${dashed} ${states.join(' ')}`;
  return states.reduce((key, state) => key * (maxStates + 1) + state, dashed ? 1 : 0);
}

function isExample({ automata, inside }: Search, states: readonly State[]): boolean {
  return automata.every(({ accepts }, index) => accepts(states[index] ?? 0) === index < inside);
}

function nameOf(visit: Visit): string {
  let name = '';
  for (let at: Visit | undefined = visit; at?.before !== undefined; at = at.before)
    name = (alphabet[at.symbol] ?? '') + name;
  return name;
}

/** The automaton of a plain name. */
export function literalAutomaton(name: string): Automaton {
  const steps: Program['steps'] = [
    ...Array.from(name, (char, index) => ({
      kind: 'symbol' as const,
      accepts: Array.from(alphabet, (symbol) => symbol === char),
      to: index + 1,
    })),
    { kind: 'match' },
  ];
  return createAutomaton({ start: 0, steps });
}
