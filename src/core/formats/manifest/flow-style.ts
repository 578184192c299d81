// Detects how a flow mapping is written, so that new members look the same: separators, quotes, and in indented JSON
// one line per member. Also writes new flow mappings.
import { type ByteString, lineStart } from './bytes.ts';
import { type Change, valueOf } from './change.ts';
import { pairs } from './node.ts';
import { type Quote, writeScalar } from './scalar.ts';
import { endOf, kindOf, kinds, sliceOf, startOf, type Tape } from './tape.ts';

type Members = Iterable<readonly [key: string, change: Change]>;

export interface FlowStyle {
  /** The separator of entries: a comma and the white space after it. */
  readonly comma: ByteString;
  readonly colon: ByteString;
  readonly quote: Quote;
  readonly keyQuote: Quote;
  /** The indentation of nested mappings, if each member has its own line. */
  readonly step: ByteString | undefined;
}

/** The default style, for text without an example. */
export function plainFlow(quote: Quote): FlowStyle {
  return { comma: ', ', colon: ': ', quote, keyQuote: quote, step: undefined };
}

/** Whether the document is JSON: all keys and strings are in double quotes. */
export function isJson(tape: Tape): boolean {
  return tape.count > 1 && kindOf(tape, 0) === kinds.flowMap && kindOf(tape, 1) === kinds.double;
}

/** The style of a JSON document, from its first member. */
export function jsonStyle(tape: Tape): FlowStyle {
  const colon = tape.count > 2 && sliceOf(tape, endOf(tape, 1), startOf(tape, 2)) === ':' ? ':' : ': ';
  const step = /^\r?\n([ \t]+)$/.exec(sliceOf(tape, startOf(tape, 0) + 1, startOf(tape, 1)))?.[1];
  return { comma: colon === ':' ? ',' : ', ', colon, quote: 'double', keyQuote: 'double', step };
}

/** The style of a mapping, from its entries. `usual` is the style of the document. */
export function flowStyle(tape: Tape, map: number, usual: FlowStyle | undefined): FlowStyle {
  const entries = pairs(tape, map);
  const [first, last, before] = [entries[0], entries.at(-1), entries.at(-2)];
  const quote = usual?.quote ?? quoteOf(tape, entries, 1);
  const keyQuote = usual?.keyQuote ?? quoteOf(tape, entries, 0);
  if (first === undefined || last === undefined) return usual ?? { ...plainFlow(quote), keyQuote };
  const between = sliceOf(tape, endOf(tape, last[0]), startOf(tape, last[1]));
  const colon = keyQuote !== 'plain' && /^:[ ]?$/.test(between) ? between : ': ';
  const lead = sliceOf(tape, startOf(tape, map) + 1, startOf(tape, first[0]));
  const gap = before === undefined ? '' : sliceOf(tape, endOf(tape, before[1]), startOf(tape, last[0]));
  const comma = /^\s*,\s*$/.test(gap) ? gap : /^\s*\n\s*$/.test(lead) ? `,${lead}` : between === ':' ? ',' : ', ';
  return { comma, colon, quote, keyQuote, step: comma.includes('\n') ? usual?.step : undefined };
}

/** The style of an empty or new mapping that is the value of the first key on a line. */
export function styleBelow(tape: Tape, key: number, usual: FlowStyle): FlowStyle {
  const line = lineStart(tape.bytes, startOf(tape, key));
  const indent = sliceOf(tape, line, startOf(tape, key));
  if (usual.step === undefined || !/^[ \t]+$/.test(indent)) return { ...usual, step: undefined };
  const newline = tape.bytes[line - 2] === 13 ? '\r\n' : '\n';
  return { ...usual, comma: `,${newline}${indent}` };
}

/** The quotes of the keys (0) or values (1) if all are the same, else `plain`. */
export function quoteOf(tape: Tape, entries: readonly (readonly [number, number])[], side: 0 | 1): Quote {
  const first = entries[0];
  const kind = first === undefined ? kinds.plain : kindOf(tape, first[side]);
  if (kind !== kinds.double && kind !== kinds.single) return 'plain';
  if (entries.some((entry) => kindOf(tape, entry[side]) !== kind)) return 'plain';
  return kind === kinds.double ? 'double' : 'single';
}

/** Writes a member of a mapping with this style. */
export function flowMember([key, change]: readonly [string, Change], style: FlowStyle): ByteString {
  const value = change.kind === 'within' ? flowMap(change.members, style) : writeScalar(valueOf(change), style.quote);
  return `${writeScalar(key, style.keyQuote)}${style.colon}${value}`;
}

/** Writes a mapping that is the value of a member with this style. */
export function flowMap(members: Members, style: FlowStyle): ByteString {
  const { comma, step } = style;
  if (step === undefined || !comma.includes('\n')) {
    const inline = comma.includes('\n') ? { ...style, comma: ', ' } : style;
    return `{${Array.from(members, (entry) => flowMember(entry, inline)).join(inline.comma)}}`;
  }
  const outer = comma.slice(comma.indexOf(',') + 1);
  const inner = { ...style, comma: `,${outer}${step}` };
  return `{${outer}${step}${Array.from(members, (entry) => flowMember(entry, inner)).join(inner.comma)}${outer}}`;
}
