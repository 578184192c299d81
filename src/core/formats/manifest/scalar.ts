// Scalars: the text of a node, its value as kubectl resolves it (YAML 1.1), and the text of new values, which are
// quoted if YAML 1.1 or 1.2 would resolve them differently. Numbers are never rounded: integers that a double cannot
// represent become a bigint.
import { CHOMPING_MODE, getScalarValue, SCALAR_STYLE, type ScalarEvent } from 'js-yaml';
import { fromBase64 } from '../../std/base64.ts';
import { resolveExact } from '../../std/plain-scalar.ts';
import { decodeUtf8 } from '../../std/utf8.ts';
import { type ByteString, columnAt, fromByteString, toByteString } from './bytes.ts';
import { endOf, kindOf, kinds, sliceOf, startOf, type Tape, tagOf } from './tape.ts';

/** A JSON value, or an integer that a double cannot represent. */
export type Value = null | boolean | number | bigint | string | readonly Value[] | { readonly [key: string]: Value };

/** The quotes of a new scalar. With `plain`, a string that would not stay a string is still quoted. */
export type Quote = 'plain' | 'single' | 'double';

/** The text of a scalar node, without escapes and folded. */
export function scalarText(tape: Tape, node: number): string {
  const kind = kindOf(tape, node);
  const raw = sliceOf(tape, startOf(tape, node), endOf(tape, node));
  switch (kind) {
    case kinds.empty:
      return '';
    case kinds.plain:
      if (raw.includes('\n')) return folded(raw, SCALAR_STYLE.PLAIN);
      return tape.source.ascii === true ? raw : fromByteString(raw);
    case kinds.single:
      if (raw.includes('\n')) return folded(raw.slice(1, -1), SCALAR_STYLE.SINGLE_QUOTED);
      return fromByteString(raw.slice(1, -1)).replaceAll("''", "'");
    case kinds.double:
      if (/[\\\n]/.test(raw)) return folded(withoutQuoteEscapes(raw.slice(1, -1)), SCALAR_STYLE.DOUBLE_QUOTED);
      return fromByteString(raw.slice(1, -1));
    default:
      return blockText(tape, node);
  }
}

/** The value of a scalar node. */
export function scalarValue(tape: Tape, node: number): Value {
  const kind = kindOf(tape, node);
  const tag = tagOf(tape, node);
  const tagText = tag === -1 ? '' : sliceOf(tape, tag, startOf(tape, node));
  if (tagText.startsWith('!!str')) return scalarText(tape, node);
  if (tagText.startsWith('!!binary')) return decodeUtf8(fromBase64(scalarText(tape, node)));
  if (kind === kinds.empty) return null;
  return kind === kinds.plain || /^!!(?:int|float|bool|null)\s/.test(tagText)
    ? resolvePlain(scalarText(tape, node))
    : scalarText(tape, node);
}

/** Whether a scalar is null: empty, `~` or `null`, unquoted and without a tag. */
export function isNull(tape: Tape, node: number): boolean {
  const kind = kindOf(tape, node);
  if (kind === kinds.empty) return true;
  const length = endOf(tape, node) - startOf(tape, node);
  return kind === kinds.plain && (length === 1 || length === 4) && scalarValue(tape, node) === null;
}

/** The first characters of texts that may not be strings. Most texts start with another one. */
const mayResolve: readonly boolean[] = Array.from({ length: 128 }, (_, code) =>
  '~nNyYtTfFoO-+.0123456789'.includes(String.fromCharCode(code)),
);

const resolved = new Map<string, Value>();

/** Resolves a plain scalar as YAML 1.1 does. Results are cached, because the same few texts repeat. */
export function resolvePlain(text: string): Value {
  if (text !== '' && mayResolve[text.charCodeAt(0)] !== true) return text;
  const known = resolved.get(text);
  if (known !== undefined) return known;
  const value = resolveExact(text);
  if (resolved.size < 256) resolved.set(text, value);
  return value;
}

const writtenPlain = new Map<string, ByteString>();

/** Writes a new scalar. Plain strings are cached, because the same few repeat. */
export function writeScalar(value: Value, quote: Quote): ByteString {
  if (typeof value === 'string') {
    const known = quote === 'plain' ? writtenPlain.get(value) : undefined;
    if (known !== undefined) return known;
    const written = toByteString(writeString(value, quote));
    if (quote === 'plain' && writtenPlain.size < 256) writtenPlain.set(value, written);
    return written;
  }
  if (typeof value === 'bigint' || typeof value !== 'object' || value === null) return String(value);
  const flow = Array.isArray(value)
    ? `[${value.map((item: Value) => writeScalar(item, quote)).join(', ')}]`
    : `{${Object.entries(value)
        .map(([key, item]) => `${writeScalar(key, quote)}: ${writeScalar(item, quote)}`)
        .join(', ')}}`;
  return flow;
}

function writeString(text: string, quote: Quote): string {
  if (quote === 'plain' && isPlainString(text)) return text;
  if (quote === 'single' && /^[\x20-\x7e\u00a0-\ud7ff]*$/.test(text)) return `'${text.replaceAll("'", "''")}'`;
  return JSON.stringify(text).replaceAll('\x7f', '\\u007f');
}

/**
 * Whether all parsers read an unquoted text as this string, in block and in flow style. Returns false in case of doubt.
 */
export function isPlainString(text: string): boolean {
  if (!/^[A-Za-z0-9_][-A-Za-z0-9_./]*$/.test(text)) return false;
  if (/^(?:y|n|yes|no|on|off|true|false|null)$/i.test(text)) return false;
  if (!/^[0-9_]/.test(text)) return true;
  return /^\d+-\d/.test(text) && !/^\d{4}-\d{1,2}-\d{1,2}/.test(text);
}

/** kubectl accepts `\'`, which js-yaml does not know. */
function withoutQuoteEscapes(raw: ByteString): ByteString {
  return raw.includes("\\'") ? raw.replaceAll(/\\['\\]/g, (pair) => (pair === "\\'" ? "'" : pair)) : raw;
}

function folded(raw: ByteString, style: ScalarEvent['style']): string {
  const text = fromByteString(raw);
  return getScalarValue(text, { ...blankEvent, style, valueEnd: text.length });
}

const blankEvent: ScalarEvent = {
  type: 4,
  valueStart: 0,
  valueEnd: 0,
  anchorStart: -1,
  anchorEnd: -1,
  tagStart: -1,
  tagEnd: -1,
  style: SCALAR_STYLE.PLAIN,
  chomping: CHOMPING_MODE.CLIP,
  indent: -1,
  fast: false,
};

/** The text of a block scalar: without indentation, folded if its style is `>`, and chomped by its header's indicator. */
function blockText(tape: Tape, node: number): string {
  const { text } = tape.source;
  const start = startOf(tape, node);
  const headerEnd = text.indexOf('\n', start);
  if (headerEnd === -1) return '';
  const header = text.slice(start, headerEnd).split(/[ #\r]/)[0] ?? '';
  const body = fromByteString(text.slice(headerEnd + 1, endOfBlanks(text, Math.max(headerEnd, endOf(tape, node)))));
  const digit = /[1-9]/.exec(header)?.[0];
  const first = /^(?:[ ]*\r?\n)*( *)[^ \r\n]/.exec(body)?.[1]?.length ?? 0;
  return getScalarValue(body, {
    ...blankEvent,
    style: kindOf(tape, node) === kinds.literal ? SCALAR_STYLE.LITERAL_BLOCK : SCALAR_STYLE.FOLDED_BLOCK,
    valueEnd: body.length,
    indent: digit === undefined ? first : Math.min(first, parentColumn(tape, node) + Number(digit)),
    chomping: header.includes('-')
      ? CHOMPING_MODE.STRIP
      : header.includes('+')
        ? CHOMPING_MODE.KEEP
        : CHOMPING_MODE.CLIP,
  });
}

function endOfBlanks(text: ByteString, from: number): number {
  const lineEnd = text.indexOf('\n', from);
  if (lineEnd === -1) return text.length;
  let end = lineEnd + 1;
  for (let at = end; at < text.length && ' \t\r\n'.includes(text.charAt(at)); at++)
    if (text.charAt(at) === '\n') end = at + 1;
  return end;
}

/** The column of the innermost block collection around the node. */
function parentColumn(tape: Tape, node: number): number {
  for (let i = node - 1; i >= 0; i--) {
    const kind = kindOf(tape, i);
    const holds = (kind === kinds.blockMap || kind === kinds.blockSeq) && endOf(tape, i) >= endOf(tape, node);
    if (holds && startOf(tape, i) < startOf(tape, node)) return columnAt(tape.bytes, startOf(tape, i));
  }
  return 0;
}
