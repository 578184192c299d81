// Parses plain and block scalars for the fast parser.
import {
  carriage,
  colon,
  dash,
  endsWord,
  hash,
  isBlank,
  newline,
  skipOrdinary,
  space,
  special,
  tab,
} from './characters.ts';
import { endOfLine, firstText, lineAfter, restOfLine, type Scan } from './scan.ts';
import { closeNode, kinds, pushNode } from './tape.ts';

/** Parses a plain scalar with its continuation lines. */
export function scanPlain(scan: Scan, start: number, column: number): number {
  const { bytes, tape } = scan;
  let last = scanPlainLine(scan, start);
  let next = lineAfter(scan, scan.lineEnd);
  for (let first = firstText(scan, next); last !== -1; first = firstText(scan, next)) {
    if (first >= scan.end || first - scan.textLine <= column || bytes[first] === hash) break;
    const code = bytes[first]!;
    if (scan.commented || code === tab || (code === dash && endsWord(bytes[first + 1]))) return -1;
    last = scanPlainLine(scan, first);
    next = lineAfter(scan, scan.lineEnd);
  }
  if (last === -1) return -1;
  pushNode(tape, kinds.plain, start, last);
  scan.lastEnd = last;
  return next;
}

/** The end of the plain scalar on this line, or -1 if the line looks like a key or contains a tab. */
function scanPlainLine(scan: Scan, start: number): number {
  const { bytes, end } = scan;
  scan.commented = false;
  let last = skipOrdinary(bytes, start, end);
  let at = last;
  for (; at < end; at++) {
    const code = bytes[at]!;
    if (special[code] !== 0) {
      if (code === space) continue;
      if (code === newline || code === carriage) break;
      if (code === tab || (code === colon && endsWord(bytes[at + 1]))) return -1;
      if (code === hash && at > start && bytes[at - 1] === space) {
        scan.commented = true;
        break;
      }
      if (code !== hash && code !== colon) return -1;
    }
    last = at + 1;
  }
  if (bytes[at] === carriage && bytes[at + 1] !== newline) return -1;
  scan.lineEnd = at;
  return last;
}

/** Parses a block scalar (`|` or `>`): all lines that are indented deeper. */
export function scanBlockScalar(scan: Scan, start: number, column: number): number {
  const { bytes } = scan;
  let header = start + 1;
  if (bytes[header] === dash || bytes[header] === 43) header++;
  const body = restOfLine(scan, header);
  if (body === -1) return -1;
  const node = pushNode(scan.tape, bytes[start] === 124 ? kinds.literal : kinds.folded, start, header);
  const first = firstText(scan, body);
  const indent = first - scan.textLine;
  if (first >= scan.end || indent <= column) {
    scan.lastEnd = header;
    return body;
  }
  const end = blankLinesAreShort(scan, body, first, indent) ? skipBlockLines(scan, body, indent, column) : -1;
  if (end === -1) return -1;
  let last = end;
  while (isBlank(bytes[last - 1]!)) last--;
  closeNode(scan.tape, node, last);
  scan.lastEnd = last;
  return end;
}

/** The start of the first line after the block scalar, or -1 if a line is indented between the scalar and its parent. */
function skipBlockLines(scan: Scan, body: number, indent: number, column: number): number {
  const { bytes, end } = scan;
  let line = body;
  while (line < end) {
    let at = line;
    const deep = line + indent;
    while (at < deep && bytes[at] === space) at++;
    if (at !== deep) {
      const code = bytes[at]!;
      if (at < end && code !== newline && code !== carriage) return at - line <= column ? line : -1;
    }
    const lineEnd = endOfLine(bytes, at, end);
    if (lineEnd === -1) return -1;
    line = lineEnd + 1;
  }
  return end;
}

/** Whether no blank line before the first text is longer than the indentation, which YAML forbids. */
function blankLinesAreShort({ bytes }: Scan, body: number, first: number, indent: number): boolean {
  for (let line = body; line < first - indent;) {
    const end = endOfLine(bytes, line, first);
    if (end - line > indent) return false;
    line = end + 1;
  }
  return true;
}
