// Parses one document: with the fast parser, or with the complete one if the fast one does not support the text. Also
// creates the problems for syntax errors and for templates that were not rendered.
import type { Problem } from '../../std/errors.ts';
import { type ByteString, type ByteText, hasTextAt, positionOf } from './bytes.ts';
import { isBlank } from './characters.ts';
import { parseComplete } from './complete.ts';
import { parseFast } from './fast.ts';
import { parseFlow } from './flow.ts';
import { endOf, kindOf, kinds, resetTape, startOf, type Tape } from './tape.ts';

/** The parser that was used, or what is wrong with the document. */
export type ParseResult = { readonly path: 'fast' | 'complete' } | { readonly path: 'none'; readonly problem: Problem };

const fast: ParseResult = { path: 'fast' };

/** Parses text[start, end) to the tape. */
export function parseDocument(tape: Tape, source: ByteText, start: number, end: number): ParseResult {
  resetTape(tape, source);
  if (parseFast(tape, start, end)) return fast;
  resetTape(tape, source);
  const failure = parseComplete(tape, start, end);
  const template = failure === undefined ? templateNode(tape) : templateLine(source, start, end);
  if (template !== -1) return { path: 'none', problem: notRendered(source.text, template) };
  if (failure === undefined) return { path: 'complete' };
  const { message, offset } = failure;
  return {
    path: 'none',
    problem: { code: 'yaml-invalid', severity: 'error', message, ...positionOf(source.text, offset) },
  };
}

/** The problem for a character that YAML forbids. */
export function forbiddenCharacter(text: ByteString, offset: number): Problem {
  const code = text.charCodeAt(offset);
  return {
    code: 'control-character',
    severity: 'error',
    message: `the control character 0x${code.toString(16).padStart(2, '0')} is not allowed in YAML`,
    ...(code === 0 ? { hint: 'a text with zero bytes is often UTF-16: convert it to UTF-8' } : {}),
    ...positionOf(text, offset),
  };
}

/** The end of the first JSON value in a chunk, if another one follows it: JSON values in a stream need no separators. */
export function endOfJsonValue(tape: Tape, source: ByteText, start: number, end: number): number {
  const { bytes } = source;
  const open = skipWhite(bytes, start, end);
  if (bytes[open] !== 123) return end;
  resetTape(tape, source);
  const close = parseFlow(tape, { bytes, end, column: -1 }, open);
  if (close === -1) return end;
  const next = skipWhite(bytes, close, end);
  return next < end && bytes[next] === 123 ? next : end;
}

/** The first node that starts with `{{`. YAML parses it as a mapping in a key, but it is a template. */
function templateNode(tape: Tape): number {
  for (let node = 0; node < tape.count; node++) {
    if (kindOf(tape, node) !== kinds.flowMap || endOf(tape, node) - startOf(tape, node) < 4) continue;
    if (hasTextAt(tape.bytes, startOf(tape, node), '{{')) return startOf(tape, node);
  }
  return -1;
}

/** The first line of an invalid document with `{{` in the place of a key or a value. */
function templateLine(source: ByteText, start: number, end: number): number {
  const text = source.slice(start, end);
  for (let at = text.indexOf('{{'); at !== -1;) {
    if (endsBeforeValue(text.slice(text.lastIndexOf('\n', at) + 1, at))) return start + at;
    const lineEnd = text.indexOf('\n', at);
    at = lineEnd === -1 ? -1 : text.indexOf('{{', lineEnd);
  }
  return -1;
}

/** Whether a key or a value follows this part of a line: it is empty, or ends with dashes or a colon. */
function endsBeforeValue(part: ByteString): boolean {
  if (/[#'"{]/.test(part)) return false;
  return /^[ \t]*(?:- +)*$/.test(part) || (part.endsWith(' ') && part.trimEnd().endsWith(':'));
}

function notRendered(text: ByteString, offset: number): Problem {
  return {
    code: 'template-not-rendered',
    severity: 'error',
    message: '"{{" is in the place of a key or a value: the template has not been rendered',
    hint: 'render it first (helm template … | fairway mutate -), or name the file in .fairwayignore',
    ...positionOf(text, offset),
  };
}

function skipWhite(bytes: Uint8Array, from: number, end: number): number {
  let at = from;
  while (at < end && isBlank(bytes[at]!)) at++;
  return at;
}
