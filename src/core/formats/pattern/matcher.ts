// Finds the patterns that match a name, longest first, without trying all of them. Plain names are looked up in a map. An expression is tried
// only if the name has the prefix or suffix that all its matches have.
import type { Pattern } from './pattern.ts';

export interface Matcher<T> {
  /** Every item whose pattern matches, the longest pattern first, then in the order given. */
  readonly all: (name: string) => T[];
  /** Only the longest of them: none, one, or several that tie. */
  readonly longest: (name: string) => T[];
}

export interface WithPattern {
  readonly pattern: Pattern;
}

/** Items by rank: 0 is the longest pattern. */
type Rank = number;

interface TrieNode {
  readonly ranks: Rank[];
  readonly next: Map<number, TrieNode>;
}

export function createMatcher<T extends WithPattern>(items: readonly T[]): Matcher<T> {
  const ranked = [...items].sort((a, b) => b.pattern.length - a.pattern.length);
  const literals = new Map<string, Rank[]>();
  const prefixes: TrieNode = { ranks: [], next: new Map() };
  const suffixes: TrieNode = { ranks: [], next: new Map() };
  const withoutAffix: Rank[] = [];
  for (const [rank, { pattern }] of ranked.entries()) {
    if (pattern.literal) literals.set(pattern.text, [...(literals.get(pattern.text) ?? []), rank]);
    else if (pattern.prefix !== '') insertAt(prefixes, codes(pattern.prefix), rank);
    else if (pattern.suffix !== '') insertAt(suffixes, codes(pattern.suffix).toReversed(), rank);
    else withoutAffix.push(rank);
  }
  const possible = remembered((name, begin) =>
    withoutAffix.filter((rank) => {
      const pattern = ranked[rank]?.pattern;
      return pattern !== undefined && pattern.mayEndLike(name) && pattern.automaton?.after(begin) !== 0;
    }),
  );
  const candidates = (name: string): readonly Rank[] => {
    const found = [...(literals.get(name) ?? [])];
    collect(prefixes, name, 1, found);
    collect(suffixes, name, -1, found);
    return merge(
      found.sort((a, b) => a - b),
      possible(name),
    );
  };
  const all = (name: string): T[] => {
    const found: T[] = [];
    for (const rank of candidates(name)) {
      const item = ranked[rank];
      if (item?.pattern.matches(name)) found.push(item);
    }
    return found;
  };
  const longest = (name: string): T[] => {
    const found: T[] = [];
    for (const rank of candidates(name)) {
      const item = ranked[rank];
      const best = found[0];
      if (item === undefined || (best !== undefined && item.pattern.length < best.pattern.length)) break;
      if (item.pattern.matches(name)) found.push(item);
    }
    return found;
  };
  return { all, longest };
}

/** Expressions without a prefix or suffix are preselected by the first characters of a name, which the namespaces of a team share. */
const beginLength = 4;
const maxRemembered = 4096;

/** Remembers results by the first characters and the last one. The memory is cleared when it is full. */
function remembered(compute: (name: string, begin: string) => readonly Rank[]): (name: string) => readonly Rank[] {
  const known = new Map<string, readonly Rank[]>();
  return (name) => {
    const begin = name.slice(0, beginLength);
    const key = `${begin}\n${name.slice(-1)}`;
    const before = known.get(key);
    if (before !== undefined) return before;
    const found = compute(name, begin);
    if (known.size > maxRemembered) known.clear();
    known.set(key, found);
    return found;
  };
}

function codes(text: string): number[] {
  return Array.from({ length: text.length }, (_, index) => text.charCodeAt(index));
}

function insertAt(root: TrieNode, path: readonly number[], rank: Rank): void {
  let node = root;
  for (const code of path) {
    const next = node.next.get(code) ?? { ranks: [], next: new Map() };
    node.next.set(code, next);
    node = next;
  }
  node.ranks.push(rank);
}

/** Adds the ranks of all prefixes of the name (direction 1), or of all suffixes (-1). */
function collect(root: TrieNode, name: string, direction: 1 | -1, found: Rank[]): void {
  let node: TrieNode | undefined = root;
  for (let i = direction === 1 ? 0 : name.length - 1; i >= 0 && i < name.length; i += direction) {
    node = node.next.get(name.charCodeAt(i));
    if (node === undefined) return;
    found.push(...node.ranks);
  }
}

/** Merges two sorted lists. */
function merge(a: readonly Rank[], b: readonly Rank[]): readonly Rank[] {
  if (a.length === 0 || b.length === 0) return a.length === 0 ? b : a;
  const merged: Rank[] = [];
  let i = 0;
  let j = 0;
  while (i < a.length || j < b.length) merged.push((a[i] ?? Infinity) < (b[j] ?? Infinity) ? a[i++]! : b[j++]!);
  return merged;
}
