// Converts changes of an object to text edits in the style of the surrounding lines (block or flow, indentation,
// quotes, line ends). Reports changes that would affect other parts: shared anchors, merged parents, duplicate keys.
// verify.ts checks the result independently.
import { type ByteString, columnAt, lineStart } from './bytes.ts';
import { type Change, type ChangeWithin, valueOf } from './change.ts';
import { duplicateHint } from './duplicate-keys.ts';
import {
  type FlowStyle,
  flowMap,
  flowMember,
  flowStyle,
  isJson,
  jsonStyle,
  plainFlow,
  quoteOf,
  styleBelow,
} from './flow-style.ts';
import { hasMerge, inherited, isAliased, itemAt, items, member, noNode, ownKey, pairs, resolveAlias } from './node.ts';
import { isNull, type Quote, type Value, writeScalar } from './scalar.ts';
import { endOf, isMap, isSeq, kindOf, kinds, nextOf, sliceOf, startOf, type Tape, tagOf } from './tape.ts';

/** Removes `remove` bytes at `at` and inserts `insert`. */
export interface Edit {
  readonly at: number;
  readonly remove: number;
  readonly insert: ByteString;
}

/** Why a change is not possible, with the offset. */
export interface EditProblem {
  readonly message: string;
  readonly hint?: string;
  readonly offset: number;
}

interface Editor {
  readonly tape: Tape;
  /** The style of a JSON document; undefined for YAML. */
  readonly json: FlowStyle | undefined;
  readonly edits: Edit[];
  readonly editProblems: EditProblem[];
}

/** A collection with the key node whose value it is (or noNode), and its indentation relative to the key. */
interface Place {
  readonly node: number;
  readonly key: number;
  readonly step: number;
}

type Added = readonly (readonly [key: string, change: Change])[];
type Entries = readonly (readonly [key: number, value: number])[];

/** The edits that apply `change` to the object at node `root`, sorted by offset. */
export function editObject(
  tape: Tape,
  root: number,
  change: ChangeWithin,
): { readonly edits: readonly Edit[]; readonly editProblems: readonly EditProblem[] } {
  const editor: Editor = { tape, json: isJson(tape) ? jsonStyle(tape) : undefined, edits: [], editProblems: [] };
  editWithin(editor, { node: root, key: noNode, step: 2 }, change);
  editor.edits.sort((a, b) => a.at - b.at || a.remove - b.remove);
  return editor;
}

function editWithin(editor: Editor, place: Place, change: ChangeWithin): void {
  const { tape } = editor;
  const { node } = place;
  const kind = kindOf(tape, node);
  if (kind !== kinds.alias && isAliased(tape, node)) {
    reportProblem(
      editor,
      node,
      'an alias in the document refers to this part',
      'replace the alias with a copy of the value',
    );
  } else if (isMap(tape, node)) editMap(editor, place, change);
  else if (isSeq(tape, node)) editSeq(editor, node, change);
  else if (kind === kinds.alias) overlayAlias(editor, node, change);
  else if (isNull(tape, node)) fillNull(editor, place, change);
  else reportProblem(editor, node, 'expected a mapping, found a scalar');
}

function editMap(editor: Editor, place: Place, change: ChangeWithin): void {
  const { tape } = editor;
  const added: (readonly [string, Change])[] = [];
  const removed = new Set<number>();
  for (const [key, inner] of change.members) {
    if (!editMember(editor, place, key, inner)) added.push([key, inner]);
    else if (inner.kind === 'remove') removed.add(ownKey(tape, place.node, place.node + 1, key));
  }
  if (added.length > 0 || removed.size > 0) {
    const all = pairs(tape, place.node);
    const kept = all.filter(([key]) => !removed.has(key));
    if (kept.length === 0 && all.length > 0) replaceMap(editor, place, added);
    else {
      removeMembers(editor, place.node, all, removed);
      const insert = kindOf(tape, place.node) === kinds.flowMap ? insertIntoFlow : insertIntoBlock;
      if (added.length > 0) insert(editor, place, kept, added);
    }
  }
  checkLaterMerge(editor, place.node, change);
}

/** For kubectl a merge key replaces the members before it, for other parsers it does not. */
function checkLaterMerge(editor: Editor, map: number, change: ChangeWithin): void {
  const { tape } = editor;
  const merge = ownKey(tape, map, map + 1, '<<');
  if (merge === noNode) return;
  for (const key of change.members.keys()) {
    const own = ownKey(tape, map, map + 1, key);
    // New members are the last edit.
    const isBefore =
      own === noNode ? (editor.edits.at(-1)?.at ?? Number.POSITIVE_INFINITY) <= startOf(tape, merge) : own < merge;
    if (isBefore && inherited(tape, map, key, { depth: 0, searched: new Set() }) !== noNode)
      reportProblem(editor, merge, `kubectl reads "${key}" from this merge key`, `write "${key}" after the merge key`);
  }
}

/** Changes an existing member, but does not remove it. Returns false if it must be added. */
function editMember(editor: Editor, place: Place, key: string, change: Change): boolean {
  const { tape } = editor;
  const keyNode = ownKey(tape, place.node, place.node + 1, key);
  if (keyNode === noNode) {
    if (change.kind === 'remove') return true;
    if (change.kind !== 'within' || !hasMerge(tape, place.node) || member(tape, place.node, key) === noNode)
      return false;
    reportProblem(editor, place.node, `"${key}" is inherited by a merge key`, 'add the key here');
    return true;
  }
  const value = nextOf(tape, keyNode);
  const second = ownKey(tape, place.node, nextOf(tape, value), key);
  if (second !== noNode) reportProblem(editor, second, `the key "${key}" is duplicated`, duplicateHint);
  else if (change.kind === 'set') replaceValue(editor, value, change.value, indentOf(tape, keyNode, value));
  else if (change.kind === 'append') appendItems(editor, value, change);
  else if (change.kind === 'within')
    editWithin(editor, { node: value, key: keyNode, step: stepOf(tape, keyNode, value) }, change);
  return true;
}

function editSeq(editor: Editor, seq: number, change: ChangeWithin): void {
  for (const [segment, inner] of change.members) {
    const item = itemAt(editor.tape, seq, segment);
    if (item === noNode && !/^\d+$/.test(segment)) reportProblem(editor, seq, 'expected a mapping, found a list');
    else if (item === noNode)
      reportProblem(editor, seq, `the list has no item ${segment}; items can be changed, not added`);
    else if (inner.kind === 'set') replaceValue(editor, item, inner.value);
    else if (inner.kind === 'remove') reportProblem(editor, item, 'items of a list cannot be removed');
    else if (inner.kind === 'append') appendItems(editor, item, inner);
    else editWithin(editor, { node: item, key: noNode, step: 2 }, inner);
  }
}

function appendItems(
  editor: Editor,
  node: number,
  { items: added, members }: Extract<Change, { kind: 'append' }>,
): void {
  const { tape } = editor;
  if (members !== undefined) editSeq(editor, node, { kind: 'within', members });
  const last = [...items(tape, node)].at(-1);
  const quote = editor.json?.quote ?? 'plain';
  const texts = added.map((item) => writeScalar(item, quote));
  if (isNull(tape, node)) replaceValue(editor, node, added);
  else if (!isSeq(tape, node)) reportProblem(editor, node, 'expected a list');
  else if (isAliased(tape, node)) reportProblem(editor, node, 'an alias in the document refers to this list');
  else if (last === undefined) editor.edits.push({ at: startOf(tape, node) + 1, remove: 0, insert: texts.join(', ') });
  else if (kindOf(tape, node) === kinds.flowSeq) {
    editor.edits.push({ at: endOf(tape, last), remove: 0, insert: texts.map((text) => `, ${text}`).join('') });
  } else {
    const at = endOfLine(tape.bytes, endOf(tape, last));
    checkKeptLines(editor, last, [at]);
    const lead = `${newlineAt(tape.bytes, at)}${' '.repeat(columnAt(tape.bytes, startOf(tape, node)))}- `;
    editor.edits.push({ at, remove: 0, insert: texts.map((text) => lead + text).join('') });
  }
}

/** A list may have its dashes in the column of its key. No other value may begin there. */
function indentOf(tape: Tape, key: number, value: number): string {
  if (kindOf(tape, value) !== kinds.blockSeq) return '';
  return columnAt(tape.bytes, startOf(tape, value)) > columnAt(tape.bytes, startOf(tape, key)) ? '' : '  ';
}

function replaceValue(editor: Editor, node: number, value: Value, indent = ''): void {
  const { tape } = editor;
  if (kindOf(tape, node) !== kinds.alias && isAliased(tape, node)) {
    reportProblem(
      editor,
      node,
      'an alias in the document refers to this value',
      'replace the alias with a copy of the value',
    );
    return;
  }
  const tag = tagOf(tape, node);
  // The tag would stay, and apply to the new value.
  if (tag !== -1 && /^!!(?:null|binary|bool|int|float|timestamp)\b/.test(sliceOf(tape, tag, startOf(tape, node))))
    reportProblem(editor, node, 'this value has a tag for its type', 'remove the tag, which begins with !!');
  const kind = kindOf(tape, node);
  const quote =
    editor.json !== undefined || kind === kinds.double ? 'double' : kind === kinds.single ? 'single' : 'plain';
  const start = startOf(tape, node);
  const text = indent + writeScalar(value, quote);
  editor.edits.push({ at: start, remove: endOf(tape, node) - start, insert: kind === kinds.empty ? ` ${text}` : text });
}

/**
 * Changes `labels: *base` to `labels: {<<: *base, key: value}`, which kubectl reads as the same members and the new
 * one.
 */
function overlayAlias(editor: Editor, node: number, change: ChangeWithin): void {
  const { tape } = editor;
  const target = resolveAlias(tape, node);
  const members = [...change.members];
  if (target === noNode || !isMap(tape, target) || members.some(([, inner]) => inner.kind !== 'set')) {
    reportProblem(
      editor,
      node,
      'the change would affect the value that an alias refers to',
      'replace the alias with a copy of the value',
    );
    return;
  }
  const rest = members.map((entry) => `, ${flowMember(entry, plainFlow('plain'))}`).join('');
  editor.edits.push({ at: startOf(tape, node), remove: 0, insert: '{<<: ' });
  editor.edits.push({ at: endOf(tape, node), remove: 0, insert: `${rest}}` });
}

/** Treats null as an empty mapping: `labels:` gets lines below it, `labels: null` becomes a flow mapping. */
function fillNull(editor: Editor, place: Place, change: ChangeWithin): void {
  const { tape } = editor;
  const added = [...change.members].filter(([, inner]) => inner.kind !== 'remove');
  const start = startOf(tape, place.node);
  const lineEnd = endOfLine(tape.bytes, start);
  const alone = place.key !== noNode && /^[ \t]*(?:#.*)?$/.test(sliceOf(tape, start, lineEnd).replace(/^[&!]\S*/, ''));
  if (kindOf(tape, place.node) === kinds.empty && alone && editor.json === undefined) {
    const indent = columnAt(tape.bytes, startOf(tape, place.key)) + place.step;
    const text = blockLines(added, {
      indent,
      step: place.step,
      newline: newlineAt(tape.bytes, lineEnd),
      quote: 'plain',
    });
    editor.edits.push({ at: lineEnd, remove: 0, insert: text });
    return;
  }
  const text = flowMap(added, styleOfValue(editor, place.key));
  const end = endOf(tape, place.node);
  editor.edits.push({ at: start, remove: end - start, insert: start === end ? ` ${text}` : text });
}

function styleOfValue({ tape, json }: Editor, key: number): FlowStyle {
  if (json === undefined) return plainFlow('plain');
  return key === noNode ? json : styleBelow(tape, key, json);
}

function insertIntoFlow(editor: Editor, place: Place, entries: Entries, added: Added): void {
  const { tape } = editor;
  const map = place.node;
  const last = entries.at(-1);
  const open = startOf(tape, map) + 1;
  if (last === undefined) {
    fillFlow(editor, place, added);
    return;
  }
  const style = flowStyle(tape, map, editor.json);
  const body = added.map((entry) => flowMember(entry, style));
  if (kindOf(tape, last[1]) === kinds.empty) {
    const blanks = /^\s*/.exec(sliceOf(tape, open, endOf(tape, map)))?.[0] ?? '';
    editor.edits.push({ at: open + blanks.length, remove: 0, insert: `${body.join(style.comma)}${style.comma}` });
  } else {
    const insert = body.map((member_) => style.comma + member_).join('');
    editor.edits.push({ at: endOf(tape, last[1]), remove: 0, insert });
  }
}

/** Adds the first members to `{}`. In indented JSON each gets its own line. */
function fillFlow(editor: Editor, { node, key }: Place, added: Added): void {
  const { tape, json } = editor;
  const open = startOf(tape, node) + 1;
  const isEmpty = open + 1 === endOf(tape, node);
  const style =
    json !== undefined && isEmpty && key !== noNode ? styleBelow(tape, key, json) : flowStyle(tape, node, json);
  const inline = isEmpty ? style : { ...style, step: undefined };
  editor.edits.push({ at: open, remove: 0, insert: flowMap(added, inline).slice(1, -1) });
}

function insertIntoBlock(editor: Editor, place: Place, entries: Entries, added: Added): void {
  const { tape } = editor;
  const first = startOf(tape, place.node);
  const style = {
    indent: columnAt(tape.bytes, first),
    step: place.step,
    quote: quoteOf(tape, entries, 1),
  };
  const at = insertionLine(
    tape,
    place,
    entries,
    added.some(([, change]) => change.kind === 'within'),
  );
  if (at !== noNode) {
    editor.edits.push({ at, remove: 0, insert: blockLines(added, { ...style, newline: newlineAt(tape.bytes, at) }) });
    return;
  }
  const newline = newlineAt(tape.bytes, endOfLine(tape.bytes, first));
  const lines = blockLines(added, { ...style, newline }).slice(newline.length + style.indent);
  editor.edits.push({ at: first, remove: 0, insert: `${lines}${newline}${' '.repeat(style.indent)}` });
}

/**
 * Returns the end of the line after which new members are inserted. A subtree is inserted directly below its parent's
 * key, so that comments stay above the entries that they describe. A scalar is inserted after the last entry that takes
 * one line.
 */
function insertionLine(tape: Tape, place: Place, entries: Entries, subtree: boolean): number {
  const first = startOf(tape, place.node);
  if (subtree && place.key !== noNode) {
    const lineEnd = endOfLine(tape.bytes, endOf(tape, place.key));
    if (lineEnd < first) return lineEnd;
  }
  for (let i = entries.length - 1; i >= 0; i--) {
    const [key, value] = entries[i]!;
    const kind = kindOf(tape, value);
    const end = Math.max(endOf(tape, value), endOf(tape, key));
    const block = kind === kinds.blockMap || kind === kinds.blockSeq || kind === kinds.literal || kind === kinds.folded;
    if (!block && lineStart(tape.bytes, startOf(tape, key)) === lineStart(tape.bytes, end))
      return endOfLine(tape.bytes, end);
  }
  return noNode;
}

interface BlockStyle {
  readonly indent: number;
  readonly step: number;
  readonly newline: ByteString;
  readonly quote: Quote;
}

/** The members as lines. Each starts with its line break. */
function blockLines(members: Added, style: BlockStyle): ByteString {
  let lines = '';
  for (const [key, change] of members) {
    lines += `${style.newline}${' '.repeat(style.indent)}${writeScalar(key, 'plain')}:`;
    if (change.kind === 'set' || change.kind === 'append') lines += ` ${writeScalar(valueOf(change), style.quote)}`;
    else if (change.kind === 'within') {
      lines += blockLines([...change.members], { ...style, indent: style.indent + style.step, quote: 'plain' });
    }
  }
  return lines;
}

/** At least one member stays. A member goes with the separator after it, and those at the end with the one before them. */
function removeMembers(editor: Editor, map: number, entries: Entries, removed: ReadonlySet<number>): void {
  const { tape } = editor;
  const isBlock = kindOf(tape, map) === kinds.blockMap;
  const last = entries.findLastIndex(([key]) => !removed.has(key));
  for (let i = 0; i < last; i++) {
    const [key, value] = entries[i]!;
    if (!removed.has(key)) continue;
    const [next] = entries[i + 1]!;
    cut(
      editor,
      startOf(tape, key),
      isBlock && !removed.has(next) ? commentsStart(tape, value, next) : startOf(tape, next),
    );
  }
  if (last === entries.length - 1) return;
  const [from, to] = [endOf(tape, entries[last]![1]), endOf(tape, entries.at(-1)![1])];
  checkKeptLines(editor, entries[last]![1], [from, to]);
  if (isBlock) cut(editor, endOfLine(tape.bytes, from), endOfLine(tape.bytes, to));
  else cut(editor, from, to);
}

/** A `|+` scalar includes the blank lines after it. Reports a problem if the node ends with such a scalar, and a blank line follows an offset. */
function checkKeptLines(editor: Editor, node: number, offsets: readonly number[]): void {
  const { tape } = editor;
  const leaf = nextOf(tape, node) - 1;
  if (!/^[|>]\d?\+/.test(sliceOf(tape, startOf(tape, leaf), endOf(tape, leaf)))) return;
  if (offsets.some((at) => /^.*\r?\n *\r?\n/.test(sliceOf(tape, at, Math.min(at + 4096, tape.bytes.length)))))
    reportProblem(
      editor,
      leaf,
      'the change would affect the blank lines that this text keeps',
      'remove its + indicator',
    );
}

/** Where the comment lines above a key begin, or else the key. */
function commentsStart(tape: Tape, previous: number, key: number): number {
  const from = endOfLine(tape.bytes, endOf(tape, previous));
  const at = sliceOf(tape, from, Math.max(from, startOf(tape, key))).indexOf('#');
  return at === -1 ? startOf(tape, key) : from + at;
}

/** For a mapping that loses all its members. */
function replaceMap(editor: Editor, { node, key }: Place, added: Added): void {
  const at = startOf(editor.tape, node);
  const insert = added.length === 0 ? '{}' : flowMap(added, styleOfValue(editor, key));
  editor.edits.push({ at, remove: endOf(editor.tape, node) - at, insert });
}

function cut(editor: Editor, from: number, to: number): void {
  editor.edits.push({ at: from, remove: to - from, insert: '' });
}

function reportProblem(editor: Editor, node: number, message: string, hint?: string): void {
  const offset = startOf(editor.tape, node);
  editor.editProblems.push(hint === undefined ? { message, offset } : { message, hint, offset });
}

/** The indentation of a block mapping relative to its key. */
function stepOf(tape: Tape, key: number, value: number): number {
  if (kindOf(tape, value) !== kinds.blockMap) return 2;
  const step = columnAt(tape.bytes, startOf(tape, value)) - columnAt(tape.bytes, startOf(tape, key));
  return step > 0 ? step : 2;
}

/** The end of the line at an offset, before its line break. */
function endOfLine(bytes: Uint8Array, offset: number): number {
  let end = offset;
  while (end < bytes.length && bytes[end] !== 10) end++;
  return end < bytes.length && end > offset && bytes[end - 1] === 13 ? end - 1 : end;
}

/** The line break after an offset at the end of a line. */
function newlineAt(bytes: Uint8Array, offset: number): ByteString {
  const code = offset < bytes.length ? bytes[offset] : bytes[bytes.lastIndexOf(10) - 1];
  return code === 13 ? '\r\n' : '\n';
}
