// Estimates how expensive a document's aliases and merge keys are for other parsers, which search an anchor again for
// each alias and copy the members of each merge. Documents above the limit are not edited.
import { isMergeKey, items, pairs, resolveAlias } from './node.ts';
import { isMap, isSeq, kindOf, kinds, nextOf, type Tape } from './tape.ts';

/** The limit: ten thousand aliases, or merges that copy a hundred million members. Real manifests are far below it. */
export const maxAliasCost = 1e8;

/** The steps of a parser that searches all anchors for each alias and copies all members of each merge. */
export function aliasCost(tape: Tape): number {
  let aliases = 0;
  let copies = 0;
  const known = new Map<number, number>();
  for (let node = 0; node < tape.count; node++) {
    if (kindOf(tape, node) === kinds.alias) {
      // An alias inside of its own anchor has no end.
      if (node < nextOf(tape, resolveAlias(tape, node))) return Number.POSITIVE_INFINITY;
      aliases++;
    } else if (isMap(tape, node)) copies = Math.max(copies, membersOf(tape, node, known));
  }
  return aliases * aliases + copies;
}

/**
 * The number of members of a mapping including merged ones. Anchors come before their aliases, so most targets are
 * already counted.
 */
function membersOf(tape: Tape, map: number, known: Map<number, number>): number {
  const found = known.get(map);
  if (found !== undefined) return found;
  known.set(map, 0);
  let members = 0;
  for (const [key, value] of pairs(tape, map)) {
    members++;
    if (!isMergeKey(tape, key)) continue;
    const target = resolveAlias(tape, value);
    for (const source of target !== -1 && isSeq(tape, target) ? items(tape, target) : [target]) {
      const merged = source === -1 ? source : resolveAlias(tape, source);
      if (merged !== -1 && isMap(tape, merged)) members += membersOf(tape, merged, known);
    }
  }
  known.set(map, members);
  return members;
}
