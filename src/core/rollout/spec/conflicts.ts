// Finds conflicts between the patterns of a rollouts.yml (docs/reference/rollouts.md): patterns that can never win, plain names that a longer
// pattern also matches, and patterns of equal length that match the same name.
import {
  compilePattern,
  createMatcher,
  type Pattern,
  type SpendWork,
  shortestName,
} from '../../formats/pattern/index.ts';
import { type ProblemDetails, problemAt } from '../../formats/spec-file/index.ts';
import type { Problem } from '../../std/errors.ts';
import { listNames } from '../../std/list-names.ts';
import { isNamespaceName, namespaceRule } from '../../std/object-name.ts';
import { controlPlaneNamespace } from '../../workload/index.ts';
import { candidatePairs } from './candidate-pairs.ts';
import { allExcluded, pinsOutside } from './pins.ts';
import type { Bucket, Rollouts } from './rollouts.ts';

/** A bucket that has a pattern. */
type Patterned = Bucket & { readonly pattern: Pattern };

interface Search {
  readonly buckets: readonly Patterned[];
  /** Every bucket that matches a name, the longest pattern first. */
  readonly all: (name: string) => readonly Patterned[];
  /** The same, but limited by `spend`: undefined when the budget is used up. */
  readonly matching: (name: string) => readonly Patterned[] | undefined;
  readonly file: string | undefined;
  /** All searches of one call share a budget, because untrusted patterns could otherwise take very long. */
  readonly spend: SpendWork;
}

const maxWork = 20_000_000;
const maxTies = 100;
/** If more patterns tie on one name, only the pairs of the first ten are reported. */
const maxTiedPatterns = 10;

/**
 * Conflicts between the patterns. Ties are searched among `names`, or else among all valid namespace names; then each is shown with its shortest
 * name. The search is limited, and a warning reports when it ended early. `exclude` are the patterns of fairway.yml.
 */
export function findConflicts(
  rollouts: Rollouts,
  names?: readonly string[],
  exclude: readonly Pattern[] = [],
): readonly Problem[] {
  const buckets = rollouts.buckets.filter(competes);
  let left = maxWork;
  const spend = (work: number): boolean => (left -= work) > 0;
  const { all } = createMatcher(buckets);
  const tried = buckets.filter(({ pattern }) => pattern.prefix === '' && pattern.suffix === '').length;
  const matching = (name: string): readonly Patterned[] | undefined => (spend(8 * tried) ? all(name) : undefined);
  const field: Search = { buckets, matching, all, file: rollouts.file, spend };
  // Ties are searched first, because they matter more if the budget does not suffice for both.
  const ties = names === undefined ? possibleTies(field) : actualTies(field, names);
  const lost = [...unusedDefault(field, rollouts), ...buckets.flatMap((bucket) => neverWins(field, bucket) ?? [])];
  const [first] = buckets;
  const ended = first === undefined ? [] : unchecked(field, first, { ties: ties.length, spent: left <= 0 });
  return [
    ...allExcluded(rollouts, exclude, spend),
    ...pinsOutside(rollouts, exclude),
    ...lost,
    ...ties.slice(0, maxTies),
    ...ended,
  ];
}

/** No pattern competes with the name of the control plane's namespace. */
function competes(bucket: Bucket): bucket is Patterned {
  return bucket.pattern !== undefined && bucket.name !== controlPlaneNamespace;
}

/** A warning if a limit ended the search. */
function unchecked(field: Search, first: Patterned, reached: { ties: number; spent: boolean }): readonly Problem[] {
  const moreTies = `there are more than ${maxTies} ties, and only ${maxTies} are listed`;
  const tooLarge = `${field.buckets.length} patterns are too many, or too large, to compare all of them`;
  if (reached.ties <= maxTies && !reached.spent) return [];
  const hint = '`fairway validate --namespaces FILE` searches only among existing names';
  const message = reached.ties > maxTies ? moreTies : tooLarge;
  return [at(field, first, { code: 'patterns-unchecked', severity: 'warning', message, hint })];
}

function neverWins(field: Search, bucket: Patterned): Problem | undefined {
  if (winsItself(field, bucket)) return undefined;
  const found = unbeaten(field, [bucket]);
  if (found.kind !== 'none') return undefined;
  const text = JSON.stringify(bucket.name);
  if (found.beatenBy.length === 0) {
    const hint = `a namespace has ${namespaceRule}`;
    return at(field, bucket, { code: 'pattern-matches-nothing', message: `no namespace name matches ${text}`, hint });
  }
  const winners = found.beatenBy.map(({ name, line }) => `${JSON.stringify(name)} (line ${line})`).join(' and ');
  const many = found.beatenBy.length > 1;
  if (!bucket.pattern.literal)
    return at(field, bucket, {
      code: 'pattern-never-wins',
      message: `${text} can never win: ${winners} ${many ? 'are longer and match' : 'is longer and matches'} every name that it matches`,
      hint: 'remove it, or make it longer than the other',
    });
  const message = `${text} does not decide for that namespace: ${winners} ${many ? 'are longer and win' : 'is longer and wins'}`;
  const hint = 'change the longer pattern so that it does not match this name';
  return at(field, bucket, { code: 'pin-beaten', severity: 'warning', message, hint });
}

/** A warning if the patterns together match every name, as `.*` does, so that the default bucket has no namespaces. */
function unusedDefault(field: Search, { defaultBucket }: Rollouts): readonly Problem[] {
  const every = compilePattern('.*');
  // Any other pattern wins over one of length 0.
  const found =
    every.kind === 'pattern' && unbeaten(field, [{ ...defaultBucket, pattern: { ...every.pattern, length: 0 } }]);
  if (found === false || found.kind !== 'none') return [];
  const winners = found.beatenBy.map(({ name, line }) => `${JSON.stringify(name)} (line ${line})`).join(' and ');
  const name = JSON.stringify(defaultBucket.name);
  const message = `${name} has no effect: ${winners} ${found.beatenBy.length > 1 ? 'match' : 'matches'} every name`;
  const hint = `${name} already selects all namespaces that no pattern matches`;
  return [at(field, defaultBucket, { code: 'default-unused', severity: 'warning', message, hint })];
}

/** Whether it is a valid plain name that no longer pattern matches; this needs no search. */
function winsItself({ matching }: Search, { pattern }: Patterned): boolean {
  return (
    pattern.literal &&
    isNamespaceName(pattern.text) &&
    (matching(pattern.text) ?? []).every((other) => other.pattern.length <= pattern.length)
  );
}

function at({ file }: Search, { line, column }: Bucket, problem: ProblemDetails): Problem {
  return problemAt({ at: { line, column } }, problem, { file });
}

type Unbeaten =
  | { readonly kind: 'name'; readonly name: string }
  | { readonly kind: 'none'; readonly beatenBy: readonly Patterned[] }
  | { readonly kind: 'unknown' };

const maxRounds = 12;

/**
 * The shortest name that all of these patterns match and no longer pattern matches. If a longer pattern matches the name that was found, the
 * search starts again without the names of that pattern. So only relevant patterns make the search slower.
 */
function unbeaten(field: Search, buckets: readonly [Patterned, ...Patterned[]]): Unbeaten {
  const [{ pattern }] = buckets;
  const beatenBy: Patterned[] = [];
  for (let round = 0; round < maxRounds; round++) {
    const inside = buckets.map((bucket) => bucket.pattern.automaton);
    const outside = beatenBy.map((bucket) => bucket.pattern.automaton);
    if (![...inside, ...outside].every((automaton) => automaton !== undefined)) return { kind: 'unknown' };
    const example = shortestName(inside as [], outside as [], field.spend);
    if (example.kind !== 'name') return example.kind === 'none' ? { kind: 'none', beatenBy } : example;
    const longer = field.matching(example.name)?.filter((other) => other.pattern.length > pattern.length);
    if (longer === undefined) return { kind: 'unknown' };
    if (longer.length === 0) return example;
    beatenBy.push(...longer.slice(0, 1));
  }
  return { kind: 'unknown' };
}

function possibleTies(field: Search): readonly Problem[] {
  const found: Problem[] = [];
  for (const equals of Map.groupBy(field.buckets, ({ pattern }) => pattern.length).values()) {
    for (const [a, b] of candidatePairs(equals)) {
      if (!field.spend(1) || found.length > maxTies) return found;
      const problem = possibleTie(field, a, b);
      if (problem !== undefined) found.push(problem);
    }
  }
  return found;
}

function possibleTie(field: Search, a: Patterned, b: Patterned): Problem | undefined {
  const found = unbeaten(field, [a, b]);
  return found.kind === 'name' ? tie(field, a, b, JSON.stringify(found.name)) : undefined;
}

function pairs<T>(items: readonly T[]): [T, T][] {
  return items.flatMap((a, index) => items.slice(index + 1).map((b): [T, T] => [a, b]));
}

/** One problem per pair of patterns, with the first name and the number of further names. */
function actualTies(field: Search, names: readonly string[]): Problem[] {
  const tied = new Map<string, { readonly pair: [Patterned, Patterned]; readonly names: string[] }>();
  for (const name of names) {
    const matching = field.all(name);
    const equals = matching.filter(({ pattern }) => pattern.length === matching[0]?.pattern.length);
    for (const pair of pairs(equals.slice(0, maxTiedPatterns))) {
      const key = JSON.stringify(pair.map((bucket) => bucket.name));
      const known = tied.get(key) ?? { pair, names: [] };
      known.names.push(name);
      tied.set(key, known);
    }
  }
  return Array.from(tied.values(), ({ pair: [a, b], names: [first = '', ...rest] }) =>
    tie(field, a, b, listNames([JSON.stringify(first), ...rest], 1)),
  );
}

function tie(field: Search, a: Patterned, b: Patterned, shown: string): Problem {
  const [first, second] = [a, b].sort((x, y) => x.line - y.line || x.column - y.column) as [Patterned, Patterned];
  const message = `${JSON.stringify(second.name)} and ${JSON.stringify(first.name)} (line ${first.line}) have equal length and both match ${shown}`;
  return at(field, second, {
    code: 'pattern-tie',
    message,
    hint: 'make one of them longer, or change it so that it does not match these names',
  });
}
