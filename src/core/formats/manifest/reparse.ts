// Incremental parsing: parses a document again after edits, but only the lines around them. The nodes before them are
// copied. The nodes after them are copied too, if the parser reaches a later key with the same open collections as
// before, because the result of the fast parser depends only on the open collections and the following bytes. A test
// checks that the tape equals that of parsing the whole text. Returns undefined if it cannot guarantee that.
import { type ByteText, columnAt, lineStart } from './bytes.ts';
import type { Edit } from './edit.ts';
import { type KeyLine, type Opened, parseBetween } from './fast.ts';
import { closeNode, copyNodes, endOf, kindOf, kinds, nextOf, resetTape, startOf, type Tape } from './tape.ts';

/** The document before the edits, parsed by the fast parser. */
export interface OriginalDocument {
  readonly tape: Tape;
  readonly start: number;
  readonly end: number;
}

/** The document after the edits. Its buffer may be longer than `length`. */
export interface EditedDocument extends ByteText {
  readonly length: number;
}

/** The copied nodes: those before `until`, and those from `from` on, whose numbers have increased by `lead`. */
export interface CopiedNodes {
  readonly until: number;
  readonly from: number;
  readonly lead: number;
}

/** A key with the block collections around it. */
interface KeyPlace {
  readonly key: number;
  readonly open: readonly Opened[];
}

/**
 * Parses `text`, the document after the edits (sorted, at least one), to the tape; undefined if the whole document must
 * be parsed.
 */
export function reparse(
  tape: Tape,
  text: EditedDocument,
  before: OriginalDocument,
  edits: readonly Edit[],
): CopiedNodes | undefined {
  const { start, end } = before;
  const bytes = before.tape.bytes;
  if (before.tape.hasProperties || kindOf(before.tape, 0) !== kinds.blockMap || (start > 0 && bytes[start - 1] !== 10))
    return undefined;
  const [first, last] = [edits[0], edits[edits.length - 1]];
  if (first === undefined || last === undefined) return undefined;
  const path = keysAround(before.tape, first.at);
  const from = path.findLast(({ key, open }) => key > (open[open.length - 1]?.node ?? key) + 1);
  if (from === undefined) return undefined;
  const to = keyAfter(before.tape, path.slice(0, path.indexOf(from) + 1), last.at + last.remove);
  resetTape(tape, text);
  copyNodes(tape, before.tape, { from: 0, to: from.key, shift: -start });
  const shift = text.length - end;
  const goal = to === undefined ? undefined : lineOf(before.tape, to, shift);
  if (!parseBetween(tape, lineOf(before.tape, from, -start), goal, text.length)) return undefined;
  if (to === undefined) return { until: from.key, from: before.tape.count, lead: 0 };
  const lead = tape.count - to.key;
  copyRest(tape, before.tape, to, shift);
  return { until: from.key, from: to.key, lead };
}

/** The keys whose values contain the offset, outermost first. */
function keysAround(tape: Tape, offset: number): readonly KeyPlace[] {
  const path: KeyPlace[] = [];
  const open: Opened[] = [];
  for (let node = 0; ;) {
    open.push({ node, column: columnAt(tape.bytes, startOf(tape, node)) });
    const map = kindOf(tape, node) === kinds.blockMap;
    const child = lastChildBefore(tape, node, offset);
    if (child === node) return path;
    if (map) path.push({ key: child, open: [...open] });
    node = map ? nextOf(tape, child) : child;
    const kind = kindOf(tape, node);
    if ((kind !== kinds.blockMap && kind !== kinds.blockSeq) || startOf(tape, node) >= offset) return path;
  }
}

/**
 * The last key of a mapping that ends before the offset, or the last item of a sequence that starts before it; the
 * collection itself if there is none.
 */
function lastChildBefore(tape: Tape, node: number, offset: number): number {
  const map = kindOf(tape, node) === kinds.blockMap;
  let found = node;
  for (let child = node + 1; child < nextOf(tape, node);) {
    if ((map ? endOf(tape, child) : startOf(tape, child)) >= offset) break;
    found = child;
    child = nextOf(tape, map ? nextOf(tape, child) : child);
  }
  return found;
}

/** The first key after the offset whose line also starts after it. Innermost mappings are searched first. */
function keyAfter(tape: Tape, path: readonly KeyPlace[], offset: number): KeyPlace | undefined {
  for (const { key, open } of path.toReversed()) {
    const map = open[open.length - 1]?.node ?? 0;
    let next = nextOf(tape, nextOf(tape, key));
    while (next < nextOf(tape, map) && lineStart(tape.bytes, startOf(tape, next)) < offset)
      next = nextOf(tape, nextOf(tape, next));
    if (next < nextOf(tape, map)) return { key: next, open };
  }
  return undefined;
}

/** The line of a key with its offset shifted. A key that is not the first of its mapping is the first on its line. */
function lineOf(tape: Tape, { key, open }: KeyPlace, shift: number): KeyLine {
  return { line: lineStart(tape.bytes, startOf(tape, key)) + shift, open };
}

function copyRest(tape: Tape, before: Tape, { key, open }: KeyPlace, shift: number): void {
  const moved = tape.count - key;
  copyNodes(tape, before, { from: key, to: before.count, shift });
  for (const { node } of open) closeNode(tape, node, endOf(before, node) + shift, nextOf(before, node) + moved);
}
