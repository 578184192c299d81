// Finds duplicate keys, which YAML forbids. kubectl uses the last one and other parsers the first, so what they decide
// is ambiguous.
import { inherited, isMergeKey, keyText, noNode, ownKey } from './node.ts';
import { endOf, isMap, isSeq, kindOf, kinds, nextOf, startOf, type Tape } from './tape.ts';

/** What to do about a duplicate key. */
export const duplicateHint = 'remove one of them: kubectl uses the last, other parsers the first';

const fewKeys = 64;

/** A key that its mapping already has. */
export interface DuplicateKey {
  readonly map: number;
  readonly key: number;
  readonly text: string;
}

/** The duplicate keys of a mapping and of the mappings in it, except for those in lists. */
export function duplicateKeys(tape: Tape, map: number): readonly DuplicateKey[] {
  const found: DuplicateKey[] = [];
  if (isMap(tape, map)) addDuplicates(tape, map, found);
  return found;
}

/** The duplicate keys of a whole document, also those in lists. */
export function allDuplicateKeys(tape: Tape): readonly DuplicateKey[] {
  const roots = [0];
  for (let node = 0; node < nextOf(tape, 0); node++)
    if (isSeq(tape, node))
      for (let item = node + 1; item < nextOf(tape, node); item = nextOf(tape, item)) roots.push(item);
  return roots.flatMap((root) => duplicateKeys(tape, root));
}

export function hasKeyTwice(tape: Tape, map: number, key: string): boolean {
  const first = isMap(tape, map) ? ownKey(tape, map, map + 1, key) : noNode;
  return first !== noNode && ownKey(tape, map, nextOf(tape, nextOf(tape, first)), key) !== noNode;
}

/**
 * Keys are compared only if an earlier one has the same mark, one of 32. This costs a tenth of a set of their texts,
 * which only large mappings need.
 */
function addDuplicates(tape: Tape, map: number, found: DuplicateKey[]): void {
  const last = nextOf(tape, map);
  let texts: Set<string> | undefined;
  let marks = 0;
  let count = 0;
  for (let key = map + 1; key < last;) {
    const value = nextOf(tape, key);
    const mark = markOf(tape, key);
    if (count++ === fewKeys) texts = textsBefore(tape, map, key);
    if (texts === undefined ? (marks & mark) !== 0 && isRepeated(tape, map, key) : texts.has(keyText(tape, key)))
      found.push({ map, key, text: keyText(tape, key) });
    if (count > 1 && count < fewKeys && isMergeKey(tape, key)) found.push(...replacedByMerge(tape, map, key));
    texts?.add(keyText(tape, key));
    marks |= mark;
    if (isMap(tape, value)) addDuplicates(tape, value, found);
    key = nextOf(tape, value);
  }
}

/** For kubectl a merge key replaces the members before it. */
function replacedByMerge(tape: Tape, map: number, merge: number): readonly DuplicateKey[] {
  return [...textsBefore(tape, map, merge)]
    .filter((text) => inherited(tape, map, text, { depth: 0, searched: new Set() }) !== noNode)
    .map((text) => ({ map, key: merge, text }));
}

function textsBefore(tape: Tape, map: number, end: number): Set<string> {
  const texts = new Set<string>();
  for (let key = map + 1; key < end; key = nextOf(tape, nextOf(tape, key))) texts.add(keyText(tape, key));
  return texts;
}

/** One bit, from the length and the last two characters. */
function markOf(tape: Tape, key: number): number {
  const quote = quoteOf(tape, key);
  const end = endOf(tape, key) - quote;
  const length = end - startOf(tape, key) - quote;
  return 1 << (length < 2 ? length : length + 3 * tape.bytes[end - 1]! + 7 * tape.bytes[end - 2]!);
}

function isRepeated(tape: Tape, map: number, key: number): boolean {
  for (let other = map + 1; other < key; other = nextOf(tape, nextOf(tape, other)))
    if (sameText(tape, other, key)) return true;
  return false;
}

/** Compares the bytes between the quotes; different escapes of one character count as different. */
function sameText(tape: Tape, a: number, b: number): boolean {
  const { bytes } = tape;
  const [fromA, fromB] = [startOf(tape, a) + quoteOf(tape, a), startOf(tape, b) + quoteOf(tape, b)];
  const length = endOf(tape, a) - quoteOf(tape, a) - fromA;
  if (length !== endOf(tape, b) - quoteOf(tape, b) - fromB) return false;
  for (let i = 0; i < length; i++) if (bytes[fromA + i] !== bytes[fromB + i]) return false;
  return true;
}

/** The length of a quote around the key. */
function quoteOf(tape: Tape, key: number): number {
  const kind = kindOf(tape, key);
  return kind === kinds.single || kind === kinds.double ? 1 : 0;
}
