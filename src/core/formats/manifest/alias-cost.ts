// Estimates how expensive a document's aliases and merge keys are for other parsers, which search an anchor again for
// each alias and copy the members of each merge. Documents above the limit are not edited.
import { isMergeKey, items, pairs, resolveAlias } from './node.ts';
import { isMap, isSeq, kindOf, kinds, nextOf, type Tape } from './tape.ts';

/** The limit: ten thousand aliases, or merges that copy five million values. Real manifests are far below it. */
export const maxAliasCost = 1e8;

/** Reading or copying a value takes about as long as comparing this many anchors. */
const stepsPerValue = 20;

/** The steps of a parser that searches all anchors for each alias, and reads and copies the source of each merge again. */
export function aliasCost(tape: Tape): number {
  let aliases = 0;
  for (let node = 0; node < tape.count; node++) {
    if (kindOf(tape, node) !== kinds.alias) continue;
    // An alias inside of its own anchor has no end.
    if (node < nextOf(tape, resolveAlias(tape, node))) return Number.POSITIVE_INFINITY;
    aliases++;
  }
  return aliases === 0 ? 0 : costOf({ tape, aliases, known: new Map() }, 0).steps - tape.count * stepsPerValue;
}

interface Estimate {
  readonly tape: Tape;
  readonly aliases: number;
  /** Anchors come before their aliases, so the source of a merge is already here. */
  readonly known: Map<number, Cost>;
}

interface Cost {
  steps: number;
  /** The members of a mapping, including merged ones. */
  members: number;
}

function costOf(estimate: Estimate, node: number): Cost {
  const { tape, aliases, known } = estimate;
  const cost = { steps: stepsPerValue + (kindOf(tape, node) === kinds.alias ? aliases : 0), members: 0 };
  if (isSeq(tape, node)) for (const item of items(tape, node)) cost.steps += costOf(estimate, item).steps;
  if (!isMap(tape, node)) return cost;
  for (const [key, value] of pairs(tape, node)) {
    cost.steps += costOf(estimate, key).steps + costOf(estimate, value).steps;
    if (isMergeKey(tape, key)) addMerge(estimate, value, cost);
    else cost.members++;
  }
  known.set(node, cost);
  return cost;
}

function addMerge({ tape, known }: Estimate, value: number, cost: Cost): void {
  const target = resolveAlias(tape, value);
  for (const source of isSeq(tape, target) ? items(tape, target) : [target]) {
    const { steps = 0, members = 0 } = known.get(resolveAlias(tape, source)) ?? {};
    cost.steps += steps + members * stepsPerValue;
    cost.members += members;
  }
}
