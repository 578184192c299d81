// A shortcut of the fast parser for most lines of a manifest: `key:`, `key: word` and `key: "word"`, each with or without
// a dash. It changes nothing before it knows the form of a line, so it can leave any other line to `fast.ts`.
import { colon, dash, newline, space } from './characters.ts';
import { enterMap, enterSeq, maxKeyLength, type Scan } from './scan.ts';
import { kinds, pushNode } from './tape.ts';

const quote = 34;
const [inWord, startsWord] = [1, 2];
/** The characters of a word stand for themselves, in quotes or not. Its first one is a letter, a digit, `_` or `/`. */
const classes = new Uint8Array(256).fill(inWord, 33, 127);
for (const character of ':#"\\') classes[character.charCodeAt(0)] = 0;
for (let code = 33; code < 127; code++) if (/[\w/]/.test(String.fromCharCode(code))) classes[code] = startsWord;

/** Parses simple lines from the start of a line on. Returns the start of the first other line, or -1. */
export function scanSimpleLines(scan: Scan, from: number): number {
  const { bytes } = scan;
  for (let line = from, text = skipSpaces(bytes, from); ;) {
    const key = bytes[text] === dash && bytes[text + 1] === space ? text + 2 : text;
    const keyEnd = endOfWord(bytes, key);
    if (keyEnd === key || bytes[keyEnd] !== colon || keyEnd - key > maxKeyLength) return line;
    const lineEnd = endOfValue(bytes, keyEnd + 1);
    if (lineEnd === -1) return line;
    const next = skipSpaces(bytes, lineEnd + 1);
    // A plain value can continue on a line that is indented deeper, also after an empty one.
    const mayContinue = next - lineEnd - 1 > key - line || bytes[next]! < space;
    if (next >= scan.end || (mayContinue && lineEnd > keyEnd + 1)) return line;
    if ((key !== text && !enterSeq(scan, text, text - line)) || !enterMap(scan, key, key - line)) return -1;
    pushEntry(scan, key, keyEnd, lineEnd);
    line = lineEnd + 1;
    text = next;
  }
}

function pushEntry(scan: Scan, key: number, keyEnd: number, lineEnd: number): void {
  const { bytes, tape } = scan;
  const value = keyEnd + 2;
  pushNode(tape, kinds.plain, key, keyEnd);
  if (value > lineEnd) scan.pendingAt = lineEnd;
  else {
    pushNode(tape, bytes[value] === quote ? kinds.double : kinds.plain, value, lineEnd);
    scan.lastEnd = lineEnd;
  }
}

/** The end of the line, if nothing or a space and a word follow the colon; else -1. */
function endOfValue(bytes: Uint8Array, afterColon: number): number {
  const code = bytes[afterColon];
  if (code !== space) return code === newline ? afterColon : -1;
  const isQuoted = bytes[afterColon + 1] === quote;
  const word = afterColon + (isQuoted ? 2 : 1);
  let end = endOfWord(bytes, word);
  if (end === word || (isQuoted && bytes[end++] !== quote)) return -1;
  return bytes[end] === newline ? end : -1;
}

/** Returns `from` if no word starts there. */
function endOfWord(bytes: Uint8Array, from: number): number {
  if (classes[bytes[from]!] !== startsWord) return from;
  let at = from + 1;
  while (classes[bytes[at]!]! > 0) at++;
  return at;
}

function skipSpaces(bytes: Uint8Array, from: number): number {
  let at = from;
  while (bytes[at] === space) at++;
  return at;
}
