// The position of a YAML reader, and how it skips spaces, comments and line ends.
import { put } from '../../std/json.ts';
import { isNumberKey } from '../../std/number-keys.ts';

/** JSON data. */
export type Json = null | boolean | number | string | readonly Json[] | { readonly [key: string]: Json };

/** The text is invalid YAML, or uses a feature that is not supported. */
export class YamlError extends Error {
  /** 1-based. */
  readonly line: number;
  constructor(message: string, line: number) {
    super(`line ${line}: ${message}`);
    this.name = 'YamlError';
    this.line = line;
  }
}

/** A value that ends with its line and can be read again if only its text has changed (similar.ts). */
export interface Place {
  /** The map or the list that contains the value. */
  readonly holder: Record<string | number, Json>;
  readonly key: string | number;
  /** The offset after the colon or the dash. */
  readonly start: number;
  readonly end: number;
  /** The column of the key or the dash. */
  readonly indent: number;
  readonly depth: number;
}

export interface Reader {
  readonly text: string;
  /** The places of the values, in order; undefined if they are not needed, or if values depend on others. */
  places: Place[] | undefined;
  /** Anchored values with the lengths of their texts, including what their aliases repeat. */
  readonly anchors: Map<string, { readonly value: Json; readonly size: number }>;
  at: number;
  lineStart: number;
  depth: number;
  nodes: number;
  /** The characters that all aliases so far stand for. Keys that are numbers count too, so that their aliases count more. */
  repeated: number;
}

export const maxDepth = 200;

export const maxNodes = 500_000;

/** An alias costs the reader nothing, but each user of the result copies or prints its value. */
export const maxRepeated = 50_000;

const maxNumberKeys = 200;

/** Sets a member of a map. */
export function setKey(reader: Reader, map: Record<string, Json>, key: string, value: Json): void {
  if (isNumberKey(key)) {
    reader.repeated += maxRepeated / maxNumberKeys;
    if (reader.repeated > maxRepeated)
      fail(reader, `too many keys are numbers; at most ${maxNumberKeys} are allowed, and fewer with aliases`);
  }
  put(map, key, value);
}

export const [newline, space, tab, hash, dash, colon, comma] = [10, 32, 9, 35, 45, 58, 44];

export function fail(reader: Reader, message: string): never {
  let line = 1;
  for (let i = reader.text.indexOf('\n'); i >= 0 && i < reader.at; i = reader.text.indexOf('\n', i + 1)) line++;
  throw new YamlError(message, line);
}

export function column(reader: Reader): number {
  return reader.at - reader.lineStart;
}

export function isMarker({ text, at, lineStart }: Reader, marker: string): boolean {
  return at === lineStart && text.startsWith(marker, at) && isBlank(text.charCodeAt(at + 3));
}

/** A space, a line end or the end of the text. */
export function isBlank(code: number): boolean {
  return code === space || code === newline || code === tab || code === 13 || Number.isNaN(code);
}

/** Skips spaces, comments and line ends. Returns false at the end of the text. Tabs may indent only between brackets. */
export function toContent(reader: Reader, isInBrackets = false): boolean {
  const { text } = reader;
  for (;;) {
    const code = text.charCodeAt(reader.at);
    if (code === space || code === 13 || (isInBrackets && code === tab)) reader.at++;
    else if (code === newline) reader.lineStart = ++reader.at;
    else if (code === hash && isCommentPlace(reader)) toLineEnd(reader);
    else if (code === tab) skipTab(reader);
    else return !Number.isNaN(code);
  }
}

function isCommentPlace({ text, at, lineStart }: Reader): boolean {
  return at === lineStart || isBlank(text.charCodeAt(at - 1));
}

function skipTab(reader: Reader): void {
  const rest = /^[ \t]*(?=$|\n|\r|#)/.exec(reader.text.slice(reader.at, reader.at + 200));
  if (rest === null && reader.text.slice(reader.lineStart, reader.at).trimEnd() === '') {
    fail(reader, 'found character that cannot start any token');
  }
  reader.at++;
}

export function toLineEnd(reader: Reader): void {
  const end = reader.text.indexOf('\n', reader.at);
  reader.at = end < 0 ? reader.text.length : end;
}

export function skipSpaces(reader: Reader): void {
  const { text } = reader;
  for (let code = text.charCodeAt(reader.at); code === space || code === tab; code = text.charCodeAt(reader.at))
    reader.at++;
}

/** Whether the rest of the line is empty or a comment. */
export function atLineEnd(reader: Reader): boolean {
  skipSpaces(reader);
  const code = reader.text.charCodeAt(reader.at);
  return Number.isNaN(code) || code === newline || code === 13 || (code === hash && isCommentPlace(reader));
}
