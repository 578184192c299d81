// The nodes of a parsed document as a tape: one integer array with four integers per node, in the order of the text,
// without objects. Both parsers write the same tape, so tapes can be compared number by number.
import { type ByteString, type ByteText, byteText, sliceInterned } from './bytes.ts';

/** The kinds of nodes. Block and flow style are distinguished, because edits keep the style. */
export const kinds = {
  blockMap: 1,
  flowMap: 2,
  blockSeq: 3,
  flowSeq: 4,
  plain: 5,
  single: 6,
  double: 7,
  literal: 8,
  folded: 9,
  alias: 10,
  /** A missing value: `key:` without anything after it. */
  empty: 11,
} as const;

const stride = 4;
const noProperties = new Int32Array(0);

/**
 * Nodes are numbered from 0. A mapping is followed by its keys and values, a sequence by its items, each with its
 * descendants. Offsets are offsets in the source, `end` is exclusive.
 */
export interface Tape {
  source: ByteText;
  bytes: Uint8Array;
  words: Int32Array;
  count: number;
  /** Whether any node has properties (an anchor or a tag). */
  hasProperties: boolean;
  /** For each node the offsets of `&` and `!`, or -1. Few documents have any, so it may end before the last node. */
  properties: Int32Array;
  /** How many more nodes may be read through aliases in the whole stream (see `readValue`). */
  aliasedNodesLeft: number;
  /** Nodes by anchor name, in order; created when the first alias is resolved. */
  anchors: ReadonlyMap<ByteString, readonly number[]> | undefined;
}

/** An empty tape. It grows as needed, and should be reused for the next document. */
export function newTape(): Tape {
  return {
    source: byteText(''),
    bytes: new Uint8Array(0),
    words: new Int32Array(stride * 1024),
    count: 0,
    hasProperties: false,
    properties: noProperties,
    aliasedNodesLeft: 500_000,
    anchors: undefined,
  };
}

/** Prepares the tape for a document of `source`. */
export function resetTape(tape: Tape, source: ByteText): void {
  tape.source = source;
  tape.bytes = source.bytes;
  tape.count = 0;
  tape.hasProperties = false;
  tape.properties = noProperties;
  tape.anchors = undefined;
}

/** A copy that stays valid when the tape is reused. */
export function copyTape(tape: Tape): Tape {
  return { ...tape, words: tape.words.slice(0, tape.count * stride) };
}

/** Appends a node without properties and children. Returns its number. */
export function pushNode(tape: Tape, kind: number, start: number, end: number): number {
  const node = tape.count++;
  const at = node * stride;
  if (at + stride > tape.words.length) grow(tape);
  const words = tape.words;
  words[at] = kind;
  words[at + 1] = start;
  words[at + 2] = end;
  words[at + 3] = node + 1;
  return node;
}

/** Ends a collection: the nodes up to `next` are its descendants, and its text ends at `end`. */
export function closeNode(tape: Tape, node: number, end: number, next = tape.count): void {
  tape.words[node * stride + 2] = end;
  tape.words[node * stride + 3] = next;
}

/** Sets the offsets of a node's anchor and tag, or -1. */
export function setProperties(tape: Tape, node: number, anchor: number, tag: number): void {
  if (anchor === -1 && tag === -1) return;
  if (2 * node >= tape.properties.length) {
    const larger = new Int32Array(4 * (node + 1)).fill(-1);
    larger.set(tape.properties);
    tape.properties = larger;
  }
  tape.properties[2 * node] = anchor;
  tape.properties[2 * node + 1] = tag;
  tape.hasProperties = true;
}

/** A part of the text. */
export function sliceOf({ source }: Tape, start: number, end: number): ByteString {
  return sliceInterned(source, start, end);
}

export function kindOf(tape: Tape, node: number): number {
  return tape.words[node * stride]!;
}

export function startOf(tape: Tape, node: number): number {
  return tape.words[node * stride + 1]!;
}

export function endOf(tape: Tape, node: number): number {
  return tape.words[node * stride + 2]!;
}

/** The number of the next node that is not a descendant. */
export function nextOf(tape: Tape, node: number): number {
  return tape.words[node * stride + 3]!;
}

export function anchorOf(tape: Tape, node: number): number {
  return tape.hasProperties ? (tape.properties[2 * node] ?? -1) : -1;
}

export function tagOf(tape: Tape, node: number): number {
  return tape.hasProperties ? (tape.properties[2 * node + 1] ?? -1) : -1;
}

export function isMap(tape: Tape, node: number): boolean {
  return kindOf(tape, node) <= kinds.flowMap;
}

export function isSeq(tape: Tape, node: number): boolean {
  const kind = kindOf(tape, node);
  return kind === kinds.blockSeq || kind === kinds.flowSeq;
}

/** Whether two tapes of the same text are equal. */
export function sameTape(a: Tape, b: Tape): boolean {
  return a.count === b.count && sameNodes(a, { from: 0, to: a.count, shift: 0 }, b, 0);
}

/** Appends the nodes [from, to) of another tape with their offsets shifted. The tape must have no anchors and tags. */
export function copyNodes(tape: Tape, source: Tape, { from, to, shift }: NodeRange): void {
  const lead = tape.count - from;
  tape.count += to - from;
  while (tape.count * stride > tape.words.length) grow(tape);
  const { words } = tape;
  const old = source.words;
  for (let i = from * stride, k = (from + lead) * stride; i < to * stride; i += stride, k += stride) {
    words[k] = old[i]!;
    words[k + 1] = old[i + 1]! + shift;
    words[k + 2] = old[i + 2]! + shift;
    words[k + 3] = old[i + 3]! + lead;
  }
}

/** Nodes [from, to) and the shift of their offsets. */
export interface NodeRange {
  readonly from: number;
  readonly to: number;
  readonly shift: number;
}

/** Whether the nodes [from, to) of `a` equal those of `b` from `at` on, apart from the shift. */
export function sameNodes(a: Tape, { from, to, shift }: NodeRange, b: Tape, at: number): boolean {
  const wordsOfA = a.words;
  const wordsOfB = b.words;
  const lead = at - from;
  for (let i = from * stride, k = at * stride; i < to * stride; i += stride, k += stride) {
    if (
      wordsOfA[i] !== wordsOfB[k] ||
      wordsOfA[i + 1]! + shift !== wordsOfB[k + 1] ||
      wordsOfA[i + 2]! + shift !== wordsOfB[k + 2] ||
      wordsOfA[i + 3]! + lead !== wordsOfB[k + 3]
    )
      return false;
  }
  if (!a.hasProperties && !b.hasProperties) return true;
  for (let node = from; node < to; node++) {
    if (moved(anchorOf(a, node), shift) !== anchorOf(b, node + lead)) return false;
    if (moved(tagOf(a, node), shift) !== tagOf(b, node + lead)) return false;
  }
  return true;
}

function moved(offset: number, shift: number): number {
  return offset === -1 ? -1 : offset + shift;
}

function grow(tape: Tape): void {
  const words = new Int32Array(tape.words.length * 2);
  words.set(tape.words);
  tape.words = words;
}
