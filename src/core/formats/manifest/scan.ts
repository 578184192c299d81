// The state of the fast parser: its position, the open collections, and the key or dash whose value has not been read
// yet.
import { carriage, hash, newline, space, tab } from './characters.ts';
import { closeNode, kindOf, kinds, pushNode, setProperties, type Tape } from './tape.ts';

export const maxKeyLength = 1000;
const maxDepth = 100;
const nodes = new Int32Array(maxDepth + 2);
const columns = new Int32Array(maxDepth + 2);

/**
 * Open collections are a stack of (node, column). `pendingAt` is the offset after a `:` or `-` without a value yet, or
 * after the anchor of that value, which is at `pendingAnchor`.
 */
export interface Scan {
  readonly tape: Tape;
  readonly bytes: Uint8Array;
  readonly end: number;
  /** Whether the document ends at the next marker (`---`, `...`). Otherwise a marker is not supported. */
  readonly toMarker: boolean;
  readonly nodes: Int32Array;
  readonly columns: Int32Array;
  depth: number;
  pendingAt: number;
  pendingAnchor: number;
  /** The names of all previous anchors. */
  anchors: Set<string> | undefined;
  lastEnd: number;
  /** Result of scanPlain: the end of the line, and whether the text ended at a comment. */
  lineEnd: number;
  commented: boolean;
  /** Result of firstText: the last line that it reached, and the offset of that line's text. */
  textLine: number;
  textAt: number;
}

export function newScan(tape: Tape, start: number, end: number, toMarker: boolean): Scan {
  return {
    tape,
    bytes: tape.bytes,
    end,
    toMarker,
    nodes,
    columns,
    depth: 0,
    pendingAt: -1,
    pendingAnchor: -1,
    anchors: undefined,
    lastEnd: start,
    lineEnd: 0,
    commented: false,
    textLine: -1,
    textAt: 0,
  };
}

/** Assigns the pending anchor to the node. */
export function assignAnchor(scan: Scan, node: number): void {
  if (scan.pendingAnchor === -1) return;
  setProperties(scan.tape, node, scan.pendingAnchor, -1);
  scan.pendingAnchor = -1;
}

export function enterSeq(scan: Scan, at: number, column: number): boolean {
  const { columns: open } = scan;
  if (scan.pendingAt !== -1) {
    const top = open[scan.depth - 1]!;
    if (column > top || (column === top && topKind(scan) === kinds.blockMap))
      return openCollection(scan, kinds.blockSeq, at, column);
    finishPending(scan);
  }
  closeDeeperThan(scan, column);
  if (scan.depth === 0) return scan.tape.count === 0 && openCollection(scan, kinds.blockSeq, at, column);
  scan.pendingAt = at + 1;
  return open[scan.depth - 1] === column && topKind(scan) === kinds.blockSeq;
}

export function enterMap(scan: Scan, at: number, column: number): boolean {
  const { columns: open } = scan;
  if (scan.pendingAt !== -1) {
    if (column > open[scan.depth - 1]!) return openCollection(scan, kinds.blockMap, at, column);
    finishPending(scan);
  }
  closeDeeperThan(scan, column);
  if (scan.depth > 1 && open[scan.depth - 1] === column && topKind(scan) === kinds.blockSeq) closeTop(scan);
  if (scan.depth === 0) return scan.tape.count === 0 && openCollection(scan, kinds.blockMap, at, column);
  return open[scan.depth - 1] === column && topKind(scan) === kinds.blockMap;
}

function openCollection(scan: Scan, kind: number, at: number, column: number): boolean {
  if (scan.depth >= maxDepth) return false;
  const node = pushNode(scan.tape, kind, at, at);
  assignAnchor(scan, node);
  scan.nodes[scan.depth] = node;
  scan.columns[scan.depth] = column;
  scan.depth++;
  scan.pendingAt = kind === kinds.blockSeq ? at + 1 : -1;
  return true;
}

export function closeDeeperThan(scan: Scan, column: number): void {
  while (scan.depth > 0 && scan.columns[scan.depth - 1]! > column) closeTop(scan);
}

function closeTop(scan: Scan): void {
  scan.depth--;
  closeNode(scan.tape, scan.nodes[scan.depth]!, scan.lastEnd);
}

function topKind(scan: Scan): number {
  return kindOf(scan.tape, scan.nodes[scan.depth - 1]!);
}

/** Adds an empty node for a key or dash without a value. */
export function finishPending(scan: Scan): void {
  if (scan.pendingAt === -1) return;
  assignAnchor(scan, pushNode(scan.tape, kinds.empty, scan.pendingAt, scan.pendingAt));
  scan.lastEnd = scan.pendingAt;
  scan.pendingAt = -1;
}

/** Checks that only white space and a comment follow a value. Returns the start of the next line, or -1. */
export function restOfLine(scan: Scan, from: number): number {
  const { bytes } = scan;
  let at = from;
  while (bytes[at] === space) at++;
  const code = bytes[at]!;
  if (at >= scan.end) return scan.end;
  if (code === newline) return at + 1;
  if (code === carriage) return bytes[at + 1] === newline ? at + 2 : -1;
  return code === hash && at > from ? nextLine(scan, at) : -1;
}

/** Like nextLine, but faster if `at` is already the end of the line. */
export function lineAfter(scan: Scan, at: number): number {
  return at < scan.end && scan.bytes[at] === newline ? at + 1 : nextLine(scan, at);
}

export function nextLine({ bytes, end }: Scan, at: number): number {
  const lineEnd = endOfLine(bytes, at, end);
  return lineEnd === -1 ? -1 : Math.min(lineEnd + 1, end);
}

/**
 * The end of the line from an offset on, or `end`; -1 if there is a forbidden character or a lone carriage return
 * before it.
 */
export function endOfLine(bytes: Uint8Array, from: number, end: number): number {
  for (let at = from; at < end; at++) {
    const code = bytes[at]!;
    if (code >= space && code !== 127) continue;
    if (code === newline) return at;
    if (code !== tab && (code !== carriage || bytes[at + 1] !== newline)) return -1;
  }
  return end;
}

/** Offset of the next character that is not a space or line break, from the start of a line. A tab counts as text. */
export function firstText(scan: Scan, from: number): number {
  const { bytes, end } = scan;
  let line = from;
  let at = from;
  for (; at < end; at++) {
    const code = bytes[at]!;
    if (code === space) continue;
    if (code !== newline && code !== carriage) break;
    line = at + 1;
  }
  scan.textLine = line;
  scan.textAt = at;
  return at;
}
