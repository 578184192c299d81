// The classes of characters that the fast parser distinguishes.
import { isForbidden } from './forbidden.ts';

export const [newline, carriage, tab, space] = [10, 13, 9, 32];
export const [dash, dot, colon, hash] = [45, 46, 58, 35];
/** Characters that cannot start a plain scalar: indicators and white space. */
const notPlain = new Uint8Array(256);
for (const character of ',[]{}#&*!|>\'"%@`\t\r\n ') notPlain[character.charCodeAt(0)] = 1;
/** Characters in plain scalars and keys that need a check. */
export const special = new Uint8Array(256);
for (const character of ':#\t\r\n ') special[character.charCodeAt(0)] = 1;
for (let code = 0; code < 128; code++) if (isForbidden(code)) special[code] = 1;

/** The first offset from `from` on whose character needs a check, or `end`. Most bytes of a manifest pass through this loop. */
export function skipOrdinary(bytes: Uint8Array, from: number, end: number): number {
  let at = from;
  while (at < end && special[bytes[at]!] === 0) at++;
  return at;
}

export function startsPlain(bytes: Uint8Array, at: number): boolean {
  const code = bytes[at]!;
  if (code === dash || code === colon || code === 63) return !endsWord(bytes[at + 1]);
  return notPlain[code] === 0;
}

export function endsWord(code: number | undefined): boolean {
  return code === space || code === newline || code === carriage || code === tab || code === undefined;
}

export function isBlank(code: number): boolean {
  return code === space || code === newline || code === carriage || code === tab;
}
