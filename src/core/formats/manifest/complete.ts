// The complete parser: writes the events of js-yaml to the same tape as the fast parser. It supports all of YAML 1.2
// and is ten times slower. Aliases are never expanded.
import { COLLECTION_STYLE, EVENT_ID, type Event, SCALAR_STYLE } from 'js-yaml';
import type { ByteString } from './bytes.ts';
import { eventsOf, type ParseFailure, startsWithBrace } from './events.ts';
import { lineEnd, startsComment } from './repair.ts';
import { closeNode, endOf, kinds, pushNode, setProperties, sliceOf, type Tape } from './tape.ts';

const scalarKinds: Readonly<Record<number, number>> = {
  [SCALAR_STYLE.PLAIN]: kinds.plain,
  [SCALAR_STYLE.SINGLE_QUOTED]: kinds.single,
  [SCALAR_STYLE.DOUBLE_QUOTED]: kinds.double,
  [SCALAR_STYLE.LITERAL_BLOCK]: kinds.literal,
  [SCALAR_STYLE.FOLDED_BLOCK]: kinds.folded,
};

interface Frame {
  readonly node: number;
  readonly flow: boolean;
  readonly map: boolean;
  /** In `[a: b]`, the mapping has flow style, but no brackets of its own. */
  readonly hasBrackets: boolean;
  children: number;
}

interface Walk {
  readonly tape: Tape;
  readonly shift: number;
  readonly frames: Frame[];
  /** The offset after the last node. */
  cursor: number;
}

/** Parses text[start, end) to the tape. Returns the error, or undefined. */
export function parseComplete(tape: Tape, start: number, end: number): ParseFailure | undefined {
  const source = sliceOf(tape, start, end);
  const events = eventsOf(source, start);
  if ('message' in events) return events;
  const walk: Walk = { tape, shift: start, frames: [], cursor: start };
  const anchors = new Set<ByteString>();
  for (const event of events) {
    const lost =
      event.type === EVENT_ID.DOCUMENT || event.type === EVENT_ID.POP ? undefined : noteAnchor(anchors, event, source);
    if (lost !== undefined)
      return { message: `the alias *${lost} has no anchor before it`, offset: start + source.indexOf(`*${lost}`) };
    if (event.type === EVENT_ID.DOCUMENT) continue;
    if (event.type === EVENT_ID.POP) closeFrame(walk);
    else openNode(walk, event);
  }
  return undefined;
}

type NodeEvent = Exclude<Event, { type: typeof EVENT_ID.DOCUMENT | typeof EVENT_ID.POP }>;

/** Records an anchor. Returns the name of an alias without an anchor. */
function noteAnchor(anchors: Set<ByteString>, event: NodeEvent, source: ByteString): ByteString | undefined {
  const name = event.anchorStart === -1 ? undefined : source.slice(event.anchorStart, event.anchorEnd);
  if (event.type === EVENT_ID.ALIAS) return name !== undefined && anchors.has(name) ? undefined : name;
  if (name !== undefined) anchors.add(name);
  return undefined;
}

function openNode(walk: Walk, event: NodeEvent): void {
  const { tape, shift, frames } = walk;
  const parent = frames.at(-1);
  passIndicator(walk, parent);
  const node = writeNode(walk, event);
  if (event.type !== EVENT_ID.ALIAS) {
    const anchor = event.anchorStart === -1 ? -1 : event.anchorStart - 1 + shift;
    const tag = event.tagStart === -1 ? -1 : event.tagStart + shift;
    setProperties(tape, node, anchor, tag);
  }
  if (parent !== undefined) parent.children++;
  if (event.type === EVENT_ID.MAPPING || event.type === EVENT_ID.SEQUENCE) {
    const flow = event.style === COLLECTION_STYLE.FLOW;
    const map = event.type === EVENT_ID.MAPPING;
    const hasBrackets = flow && (!map || startsWithBrace(tape.source.text, event.start + shift));
    frames.push({ node, flow, map, hasBrackets, children: 0 });
    walk.cursor = hasBrackets ? event.start + shift + 1 : afterProperties(walk, event);
  } else walk.cursor = endOf(tape, node);
}

function afterProperties({ cursor, shift }: Walk, event: Exclude<NodeEvent, { type: typeof EVENT_ID.ALIAS }>): number {
  return Math.max(cursor, event.anchorEnd + shift, event.tagEnd + shift);
}

function writeNode(walk: Walk, event: NodeEvent): number {
  const { tape, shift } = walk;
  switch (event.type) {
    case EVENT_ID.ALIAS:
      return pushNode(tape, kinds.alias, event.anchorStart - 1 + shift, event.anchorEnd + shift);
    case EVENT_ID.SCALAR:
      return writeScalar(walk, event);
    case EVENT_ID.MAPPING:
    case EVENT_ID.SEQUENCE: {
      const flow = event.style === COLLECTION_STYLE.FLOW;
      const map = event.type === EVENT_ID.MAPPING;
      const kind = map ? (flow ? kinds.flowMap : kinds.blockMap) : flow ? kinds.flowSeq : kinds.blockSeq;
      return pushNode(tape, kind, event.start + shift, event.start + shift);
    }
  }
}

function writeScalar(walk: Walk, event: Extract<Event, { type: typeof EVENT_ID.SCALAR }>): number {
  const { tape, shift } = walk;
  const kind = scalarKinds[event.style] ?? kinds.plain;
  if (event.valueStart === -1 || (kind === kinds.plain && event.valueStart === event.valueEnd)) {
    const at = afterProperties(walk, event);
    return pushNode(tape, kinds.empty, at, at);
  }
  const start = event.valueStart + shift;
  const end = event.valueEnd + shift;
  if (kind === kinds.plain) return pushNode(tape, kind, start, end);
  if (kind === kinds.single || kind === kinds.double) return pushNode(tape, kind, start - 1, end + 1);
  return writeBlockScalar(walk, kind, end);
}

/** js-yaml reports the lines of a block scalar. The tape needs the range from `|` on, without blank lines at the end. */
function writeBlockScalar(walk: Walk, kind: number, bodyEnd: number): number {
  const { tape } = walk;
  const { text } = tape.source;
  const header = skipToContent(text, walk.cursor, '|>');
  let end = header + 1;
  while (end < text.length && '+-0123456789'.includes(text.charAt(end))) end++;
  const headerEnd = lineEnd(text, end);
  let last = bodyEnd;
  while (last > headerEnd && ' \t\r\n'.includes(text.charAt(last - 1))) last--;
  return pushNode(tape, kind, header, last > headerEnd ? last : end);
}

function closeFrame(walk: Walk): void {
  const frame = walk.frames.pop();
  if (frame === undefined) return;
  const { tape } = walk;
  if (frame.hasBrackets) {
    const close = skipToContent(tape.source.text, walk.cursor, frame.map ? '}' : ']');
    walk.cursor = close + 1;
  }
  closeNode(tape, frame.node, walk.cursor);
}

/** Moves the cursor after the `:` of a value or the `-` of an item, which is the position of an empty node. */
function passIndicator(walk: Walk, parent: Frame | undefined): void {
  if (parent === undefined) return;
  const { tape } = walk;
  const { text } = tape.source;
  const value = parent.map && parent.children % 2 === 1;
  const item = !parent.map && !parent.flow;
  if (!value && !item) return;
  const at = skipBlanksAndComments(text, walk.cursor);
  if (text.charAt(at) === (value ? ':' : '-')) walk.cursor = at + 1;
}

function skipBlanksAndComments(text: ByteString, from: number): number {
  let at = from;
  for (; at < text.length; at++) {
    const character = text.charAt(at);
    if (character === '#' && startsComment(text, at)) at = lineEnd(text, at);
    else if (!' \t\r\n'.includes(character)) break;
  }
  return at;
}

/** Offset of the first of these characters outside of comments. */
function skipToContent(text: ByteString, from: number, characters: string): number {
  let at = from;
  for (; at < text.length; at++) {
    const character = text.charAt(at);
    if (characters.includes(character)) return at;
    if (character === '#' && startsComment(text, at)) at = lineEnd(text, at);
  }
  return at;
}
