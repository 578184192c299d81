// The fast parser: one pass over a document's lines without allocating objects, about 200 MB/s. It accepts a strict
// subset of YAML's block style, which nearly all manifests use, and returns -1 for everything else: anchors and aliases
// in flow style or of keys, tags, explicit keys, tabs, explicit indentation, unusual continuation lines, forbidden
// characters, and errors. The complete parser then parses the document. A test checks that both write the same tape.

import {
  carriage,
  colon,
  dash,
  dot,
  endsWord,
  hash,
  newline,
  skipOrdinary,
  space,
  special,
  startsPlain,
} from './characters.ts';
import { parseFlow } from './flow.ts';
import { skipDouble, skipSingle } from './quoted-scalar.ts';
import {
  assignAnchor,
  closeDeeperThan,
  endOfLine,
  enterMap,
  enterSeq,
  finishPending,
  maxKeyLength,
  newScan,
  nextLine,
  restOfLine,
  type Scan,
} from './scan.ts';
import { scanSimpleLines } from './simple-lines.ts';
import { endOf, kinds, pushNode, setProperties, type Tape } from './tape.ts';
import { scanBlockScalar, scanPlain } from './unquoted-scalar.ts';

const [ampersand, asterisk] = [38, 42];

/**
 * Parses text[start, end) to the tape, which `resetTape` has prepared. Returns false if this parser does not support
 * the text.
 */
export function parseFast(tape: Tape, start: number, end: number): boolean {
  return parseFrom(newScan(tape, start, end, false), start) !== -1;
}

/**
 * Parses up to the next document marker at the start of a line, or to the end of the text. Returns that offset, or -1.
 * Does not support documents in flow style.
 */
export function parseToMarker(tape: Tape, start: number, end: number): number {
  return parseFrom(newScan(tape, start, end, true), start);
}

function parseFrom(scan: Scan, start: number): number {
  const { end } = scan;
  let at = start;
  while (at !== -1 && at < end) {
    at = scanSimpleLines(scan, at);
    if (at === -1 || (scan.toMarker && isMarker(scan, at))) break;
    at = scanLine(scan, at);
  }
  if (at === -1) return -1;
  finishPending(scan);
  closeDeeperThan(scan, -1);
  return at;
}

/** A line that starts with a key of a block mapping, with the block collections around the key, outermost first. */
export interface KeyLine {
  readonly line: number;
  readonly open: readonly Opened[];
}

/** An open block collection: its node, and the column of its keys or dashes. */
export interface Opened {
  readonly node: number;
  readonly column: number;
}

/**
 * Continues at a key line as if everything before it had been parsed, up to another key line or (undefined) to the end.
 * Returns false if other collections are open at that line. Later lines depend on earlier ones only through the open
 * collections.
 */
export function parseBetween(tape: Tape, from: KeyLine, to: KeyLine | undefined, end: number): boolean {
  const scan = newScan(tape, from.line, end, false);
  for (const { node, column } of from.open) {
    scan.nodes[scan.depth] = node;
    scan.columns[scan.depth++] = column;
  }
  const until = to === undefined ? end : to.line;
  let at = from.line;
  while (at !== -1 && at < until) at = scanLine(scan, at);
  if (at !== until) return false;
  if (to !== undefined) return meetsKey(scan, to.open);
  finishPending(scan);
  closeDeeperThan(scan, -1);
  return true;
}

/**
 * Does what `enterMap` does at a key of the innermost mapping in `open`. Returns false if other collections would be
 * open then.
 */
function meetsKey(scan: Scan, open: readonly Opened[]): boolean {
  const innermost = open[open.length - 1];
  if (innermost === undefined) return false;
  const { node, column } = innermost;
  if (scan.pendingAt !== -1 && column > scan.columns[scan.depth - 1]!) return false;
  return enterMap(scan, 0, column) && scan.depth === open.length && scan.nodes[scan.depth - 1] === node;
}

/** Parses one entry with all lines of its value. Returns the start of the next line, or -1. */
function scanLine(scan: Scan, start: number): number {
  const { bytes } = scan;
  let at = scan.textLine === start ? scan.textAt : start;
  while (bytes[at] === space) at++;
  const code = bytes[at]!;
  if (at >= scan.end) return scan.end;
  if (code === newline) return at + 1;
  if (code === carriage) return bytes[at + 1] === newline ? at + 2 : -1;
  if (code === hash) return nextLine(scan, at);
  if (at === start && (code === dash || code === dot) && startsAsMarker(bytes, at)) {
    if (code === dash || endsWord(bytes[at + 3])) return -1;
  }
  return scanEntry(scan, at, at - start);
}

/** Whether a line is a document marker: `---` or `...`. */
function isMarker({ bytes }: Scan, line: number): boolean {
  const code = bytes[line];
  return (code === dash || code === dot) && startsAsMarker(bytes, line) && endsWord(bytes[line + 3]);
}

function startsAsMarker(bytes: Uint8Array, at: number): boolean {
  const code = bytes[at];
  return bytes[at + 1] === code && bytes[at + 2] === code;
}

function scanEntry(scan: Scan, from: number, fromColumn: number): number {
  const { bytes } = scan;
  let at = from;
  let column = fromColumn;
  while (bytes[at] === dash && endsWord(bytes[at + 1])) {
    if (!enterSeq(scan, at, column)) return -1;
    let next = at + 1;
    while (bytes[next] === space) next++;
    const code = bytes[next]!;
    if (next >= scan.end || code === newline || code === carriage || code === hash) return restOfLine(scan, at + 1);
    column += next - at;
    at = next;
    if (code === ampersand || code === asterisk) return scanNamed(scan, at, scan.columns[scan.depth - 1]!);
  }
  return scanKeyOrValue(scan, at, column);
}

function scanKeyOrValue(scan: Scan, at: number, column: number): number {
  const keyEnd = findKeyEnd(scan, at);
  if (keyEnd === -1) return -1;
  if (keyEnd === 0) return scanLoneValue(scan, at, column);
  if (!enterMap(scan, at, column)) return -1;
  const { bytes } = scan;
  const code = bytes[at]!;
  pushNode(scan.tape, code === 34 ? kinds.double : code === 39 ? kinds.single : kinds.plain, at, keyEnd);
  let value = keyEnd;
  while (bytes[value] !== colon) value++;
  scan.pendingAt = ++value;
  while (bytes[value] === space) value++;
  const first = bytes[value]!;
  if (value >= scan.end || first === newline || first === carriage || first === hash)
    return restOfLine(scan, scan.pendingAt);
  if (first === ampersand || first === asterisk) return scanNamed(scan, value, column);
  scan.pendingAt = -1;
  return scanValue(scan, value, column);
}

/** Parses `*name`, or `&name` and its value, which may be on later lines. Only after a key or a dash. */
function scanNamed(scan: Scan, at: number, column: number): number {
  const { bytes, tape } = scan;
  const end = endOfName(scan, at + 1);
  if (end === at + 1 || !endsWord(bytes[end])) return -1;
  const name = nameText(bytes, at + 1, end);
  scan.pendingAt = -1;
  if (bytes[at] === asterisk) {
    if (scan.anchors?.has(name) !== true) return -1;
    pushNode(tape, kinds.alias, at, end);
    return afterValue(scan, end);
  }
  scan.anchors = (scan.anchors ?? new Set()).add(name);
  let value = end;
  while (bytes[value] === space) value++;
  const first = bytes[value];
  if (value >= scan.end || first === newline || first === carriage || first === hash) {
    scan.pendingAt = end;
    scan.pendingAnchor = at;
    return restOfLine(scan, end);
  }
  const node = tape.count;
  const next = scanValue(scan, value, column);
  if (next !== -1) setProperties(tape, node, at, -1);
  return next;
}

/**
 * The end of an anchor name (YAML 1.2, ns-anchor-char). Only ASCII names are supported, so that all parsers see the
 * same name.
 */
function endOfName({ bytes, end }: Scan, from: number): number {
  let at = from;
  while (at < end && isNameByte(bytes[at]!)) at++;
  return at;
}

function isNameByte(code: number): boolean {
  return (
    (code >= 97 && code <= 122) ||
    (code >= 65 && code <= 90) ||
    (code >= 48 && code <= 57) ||
    code === 45 ||
    code === 95
  );
}

function nameText(bytes: Uint8Array, from: number, to: number): string {
  let name = '';
  for (let at = from; at < to; at++) name += String.fromCharCode(bytes[at]!);
  return name;
}

/** The end of the key that starts here; 0 if the line has no key; -1 if this parser does not support it. */
function findKeyEnd(scan: Scan, at: number): number {
  const { bytes, end } = scan;
  const first = bytes[at]!;
  if (first === 34 || first === 39) return quotedKeyEnd(scan, at, first);
  if (first === 123 || first === 91) return 0;
  if (!startsPlain(bytes, at)) return -1;
  let last = skipOrdinary(bytes, at, end);
  for (let i = last; i < end; i++) {
    const code = bytes[i]!;
    if (special[code] === 0) last = i + 1;
    else if (code === colon) {
      if (endsWord(bytes[i + 1])) return i - at > maxKeyLength ? -1 : last;
      last = i + 1;
    } else if (code === newline) return 0;
    else if (code === hash) {
      if (bytes[i - 1] === space) return 0;
      last = i + 1;
    } else if (code === carriage) return bytes[i + 1] === newline ? 0 : -1;
    else if (code !== space) return -1;
  }
  return 0;
}

function quotedKeyEnd(scan: Scan, at: number, quote: number): number {
  const { bytes, end } = scan;
  const line = endOfLine(bytes, at, end);
  if (line === -1) return -1;
  const close = quote === 34 ? skipDouble(bytes, at, line, -1) : skipSingle(bytes, at, line, -1);
  if (close === -1) return 0;
  let after = close;
  while (bytes[after] === space) after++;
  if (bytes[after] !== colon) return 0;
  return !endsWord(bytes[after + 1]) || close - at > maxKeyLength ? -1 : close;
}

/**
 * Parses a value that is not after a key on the same line: below a key or a dash, after a dash, or a document that is
 * one flow collection.
 */
function scanLoneValue(scan: Scan, at: number, column: number): number {
  const { depth } = scan;
  const node = scan.tape.count;
  if (depth === 0) {
    const code = scan.bytes[at]!;
    return !scan.toMarker && scan.tape.count === 0 && (code === 123 || code === 91) ? scanValue(scan, at, -1) : -1;
  }
  const parent = scan.columns[depth - 1]!;
  if (scan.pendingAt === -1 || column <= parent) return -1;
  scan.pendingAt = -1;
  const next = scanValue(scan, at, parent);
  if (next !== -1) assignAnchor(scan, node);
  return next;
}

/** Parses the value at `at`. `column` is that of its parent. Returns the start of the next line, or -1. */
function scanValue(scan: Scan, at: number, column: number): number {
  const { bytes, tape, end } = scan;
  switch (bytes[at]!) {
    case 123:
    case 91: {
      const node = tape.count;
      if (parseFlow(tape, { bytes, end, column }, at) === -1) return -1;
      return afterValue(scan, endOf(tape, node));
    }
    case 34:
      return quotedValue(scan, kinds.double, at, skipDouble(bytes, at, end, column));
    case 39:
      return quotedValue(scan, kinds.single, at, skipSingle(bytes, at, end, column));
    case 124:
    case 62:
      return scanBlockScalar(scan, at, column);
    default:
      return startsPlain(bytes, at) ? scanPlain(scan, at, column) : -1;
  }
}

function quotedValue(scan: Scan, kind: number, start: number, end: number): number {
  if (end === -1) return -1;
  pushNode(scan.tape, kind, start, end);
  return afterValue(scan, end);
}

function afterValue(scan: Scan, end: number): number {
  scan.lastEnd = end;
  return restOfLine(scan, end);
}
