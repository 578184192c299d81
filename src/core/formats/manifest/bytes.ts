// Texts as bytes, and byte strings: strings in which each character is one byte of the file (Buffer's latin1 encoding).
// Offsets in both are file offsets, also with non-ASCII text. Only values that are displayed or compared are decoded.
// Callers check once whether a file is valid UTF-8.

import { encodeUtf8 } from '../../std/utf8.ts';

/** A string of bytes: all character codes are below 256. */
export type ByteString = string;

/** A text as bytes, with functions that return parts of it as byte strings. */
export interface ByteText {
  readonly bytes: Uint8Array;
  /** True if all bytes are known to be ASCII. */
  readonly ascii?: boolean;
  /**
   * The whole text. It is created on first use and doubles the memory, so normal runs use the functions below instead.
   */
  readonly text: ByteString;
  readonly slice: (start: number, end: number) => ByteString;
  readonly indexOf: (search: ByteString, from: number) => number;
}

const maxInternedLength = 32;
const interned: ByteString[] = Array.from({ length: 512 }, () => '');

/**
 * Returns `source.slice(start, end)`. Short strings are interned, because kinds, keys and versions repeat, and finding
 * a string is ten times as fast as creating one.
 */
export function sliceInterned({ bytes, slice }: ByteText, start: number, end: number): ByteString {
  if (end - start > maxInternedLength) return slice(start, end);
  if (end === start) return '';
  const hash = (end - start) * 67 + bytes[start]! * 19 + bytes[(start + end) >> 1]! * 5 + bytes[end - 1]!;
  const slot = hash & (interned.length - 1);
  const known = interned[slot]!;
  if (known.length === end - start && hasTextAt(bytes, start, known)) return known;
  const text = slice(start, end);
  interned[slot] = text;
  return text;
}

/** Decodes a byte string that contains valid UTF-8. */
export function fromByteString(bytes: ByteString): string {
  if (isAscii(bytes)) return bytes;
  let text = '';
  for (let at = 0; at < bytes.length;) {
    const length = sequenceLength(bytes.charCodeAt(at));
    text += String.fromCodePoint(codePoint(bytes, at, length));
    at += length;
  }
  return text;
}

/** Encodes a text as UTF-8. A lone surrogate becomes U+FFFD. */
export function toByteString(text: string): ByteString {
  if (isAscii(text)) return text;
  return Array.from(encodeUtf8(text), (byte) => String.fromCharCode(byte)).join('');
}

/** A ByteText of a byte string. */
export function byteText(text: ByteString): ByteText {
  const bytes = new Uint8Array(text.length);
  for (let i = 0; i < text.length; i++) bytes[i] = text.charCodeAt(i);
  return {
    text,
    bytes,
    slice: (start, end) => text.slice(start, end),
    indexOf: (search, from) => text.indexOf(search, from),
  };
}

/** Whether an ASCII or byte string is at an offset. */
export function hasTextAt(bytes: Uint8Array, at: number, text: string): boolean {
  for (let i = 0; i < text.length; i++) if (bytes[at + i] !== text.charCodeAt(i)) return false;
  return true;
}

/** Offset of the first byte that is not valid UTF-8 (Unicode 15, table 3-7), or -1. */
export function findInvalidUtf8(bytes: ByteString): number {
  for (let at = 0; at < bytes.length;) {
    const first = bytes.charCodeAt(at);
    const length = sequenceLength(first);
    if (length > 1 && !isSequence(bytes, at, length)) return at;
    if (length === 0) return at;
    at += length;
  }
  return -1;
}

/** The line that was found last. Reports go through a text in order, so counting continues there. */
const found = { text: '', line: 1, start: 0, end: 0 };

/** 1-based line and column of an offset. */
export function positionOf(text: ByteString, offset: number): { readonly line: number; readonly column: number } {
  if (found.text !== text || offset < found.start)
    Object.assign(found, { text, line: 1, start: 0, end: endOfLine(text, 0) });
  while (found.end < offset) {
    found.line++;
    found.start = found.end + 1;
    found.end = endOfLine(text, found.start);
  }
  return { line: found.line, column: offset - found.start + 1 };
}

function endOfLine(text: ByteString, from: number): number {
  const end = text.indexOf('\n', from);
  return end === -1 ? Number.POSITIVE_INFINITY : end;
}

/** 0-based column of an offset in bytes. */
export function columnAt(bytes: Uint8Array, offset: number): number {
  return offset - lineStart(bytes, offset);
}

/** Offset of the first byte of the line that holds `offset`. */
export function lineStart(bytes: Uint8Array, offset: number): number {
  let at = offset;
  while (at > 0 && bytes[at - 1] !== 10) at--;
  return at;
}

function isAscii(text: string): boolean {
  for (let i = 0; i < text.length; i++) if (text.charCodeAt(i) > 0x7f) return false;
  return true;
}

function sequenceLength(first: number): number {
  if (first < 0x80) return 1;
  if (first < 0xc2) return 0;
  if (first < 0xe0) return 2;
  if (first < 0xf0) return 3;
  return first < 0xf5 ? 4 : 0;
}

function isSequence(bytes: ByteString, at: number, length: number): boolean {
  if (at + length > bytes.length) return false;
  for (let i = 1; i < length; i++) if ((bytes.charCodeAt(at + i) & 0xc0) !== 0x80) return false;
  const code = codePoint(bytes, at, length);
  if (length === 3) return code >= 0x800 && (code < 0xd800 || code > 0xdfff);
  return length === 2 || (code >= 0x10000 && code <= 0x10ffff);
}

function codePoint(bytes: ByteString, at: number, length: number): number {
  const first = bytes.charCodeAt(at);
  if (length <= 1) return first;
  let code = first & (0xff >> (length + 1));
  for (let i = 1; i < length; i++) code = (code << 6) | (bytes.charCodeAt(at + i) & 0x3f);
  return code;
}
