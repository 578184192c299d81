// Finds the end of quoted scalars for the fast parser. Lines after the first must be indented deeper than the parent.
// The search stops at the first line that is not, so that an unclosed quote is not searched to the end of the stream.

import { isForbidden } from './forbidden.ts';

const escapes = new Uint8Array(256);
for (const character of '0abtnvfre "/\\N_LP\t') escapes[character.charCodeAt(0)] = 1;

/** Characters in quoted text that need a check. */
const special = new Uint8Array(256);
for (const code of [34, 39, 92, 10, 13]) special[code] = 1;
for (let code = 0; code < 128; code++) if (isForbidden(code)) special[code] = 1;

/** The offset after the closing quote of the single-quoted text that starts at `open`, or -1. */
export function skipSingle(bytes: Uint8Array, open: number, end: number, column: number): number {
  for (let at = open + 1; at < end; at++) {
    const code = bytes[at]!;
    if (special[code] === 0) continue;
    if (code === 39) {
      if (bytes[at + 1] !== 39) return at + 1;
      at++;
    } else if (code === 10) {
      at = beforeText(bytes, at, column);
      if (at === -1) return -1;
    } else if (code !== 34 && code !== 92 && !isLineEnd(bytes, at)) return -1;
  }
  return -1;
}

/** The offset after the closing quote of the double-quoted text that starts at `open`, or -1. */
export function skipDouble(bytes: Uint8Array, open: number, end: number, column: number): number {
  for (let at = open + 1; at < end; at++) {
    const code = bytes[at]!;
    if (special[code] === 0) continue;
    if (code === 34) return at + 1;
    if (code === 92) {
      if (escapes[bytes[at + 1]!] !== 1 && !isJsonEscape(bytes, at)) return -1;
      at++;
    } else if (code === 10) {
      at = beforeText(bytes, at, column);
      if (at === -1) return -1;
    } else if (code !== 39 && !isLineEnd(bytes, at)) return -1;
  }
  return -1;
}

/** Go writes `&`, `<` and `>` as `\u0026` and so on. Other printable ASCII is left out: it could hide a key from a search for bytes. */
function isJsonEscape(bytes: Uint8Array, at: number): boolean {
  return /^u(?:0026|003[cCeE]|(?!00[2-7])[\da-fA-F]{4})$/.test(String.fromCharCode(...bytes.subarray(at + 1, at + 6)));
}

/** Whether a carriage return is part of a line break. On its own it would be a line break too. */
function isLineEnd(bytes: Uint8Array, at: number): boolean {
  return bytes[at] === 13 && bytes[at + 1] === 10;
}

/** The offset before the first character of the next line, or -1 if the line is not indented enough. */
function beforeText(bytes: Uint8Array, lineEnd: number, column: number): number {
  let first = lineEnd + 1;
  while (bytes[first] === 32) first++;
  const code = bytes[first];
  if (code === 9 || (code !== 10 && code !== 13 && first - lineEnd - 1 <= column)) return -1;
  return first - 1;
}
