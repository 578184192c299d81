// Verifies an edit: the changed document, parsed again, must equal the original with its nodes shifted by the inserted
// bytes, plus exactly the changed members. It does not use any code of edit.ts.

import { type Change, sameValue, valueOf } from './change.ts';
import type { Edit } from './edit.ts';
import { items, keyEquals, pairs, readValue } from './node.ts';
import type { CopiedNodes } from './reparse.ts';
import { scalarText } from './scalar.ts';
import { isMap, isSeq, kindOf, kinds, nextOf, sameNodes, startOf, type Tape } from './tape.ts';

/**
 * The document before and after, and the edits between them, sorted. `base` is the start of the document in the text of
 * `before`.
 */
export interface Verification {
  readonly before: Tape;
  readonly after: Tape;
  readonly edits: readonly Edit[];
  readonly base: number;
  /** Nodes of `after` that were copied from `before`. They need no comparison. */
  readonly copied?: CopiedNodes | undefined;
}

/** Whether node b of `after` equals node a of `before` with `change` applied. */
export function verifyChange(
  verification: Verification,
  a: number,
  b: number,
  change: ReadonlyMap<number, Change>,
): boolean {
  const changeOfNode = change.get(a);
  if (changeOfNode !== undefined) return matches(verification, a, b, changeOfNode);
  return holdsChange(verification.before, a, change)
    ? descends(verification, a, b, change)
    : unchanged(verification, a, b);
}

function holdsChange(tape: Tape, a: number, change: ReadonlyMap<number, Change>): boolean {
  const end = nextOf(tape, a);
  for (const node of change.keys()) if (node > a && node < end) return true;
  return false;
}

/** Compares a collection that contains changed objects but is not changed itself. */
function descends(verification: Verification, a: number, b: number, change: ReadonlyMap<number, Change>): boolean {
  if (kindOf(verification.before, a) !== kindOf(verification.after, b)) return false;
  const [oldItems, newItems] = [childrenOf(verification.before, a), childrenOf(verification.after, b)];
  return (
    oldItems.length === newItems.length &&
    oldItems.every((old, i) => verifyChange(verification, old, newItems[i] ?? 0, change))
  );
}

function childrenOf(tape: Tape, node: number): readonly number[] {
  return isMap(tape, node) ? pairs(tape, node).flat() : isSeq(tape, node) ? [...items(tape, node)] : [];
}

function matches(verification: Verification, a: number, b: number, change: Change): boolean {
  const { before, after } = verification;
  if (change.kind === 'append') return matchesAppend(verification, a, b, change);
  if (change.kind !== 'within') return change.kind === 'set' && sameValue(readValue(after, b), change.value);
  if (isMap(before, a)) return matchesMap(verification, a, b, change.members);
  if (isSeq(before, a)) return matchesSeq(verification, a, b, change.members);
  if (kindOf(before, a) === kinds.alias) return matchesOverlay(verification, a, b, change);
  return isMap(after, b) && sameValue(readValue(after, b), valueOf(change));
}

function matchesMap(verification: Verification, a: number, b: number, members: ReadonlyMap<string, Change>): boolean {
  const { before, after } = verification;
  if (!isMap(after, b)) return false;
  const endA = nextOf(before, a);
  const endB = nextOf(after, b);
  const list = { members, names: [...members.keys()] };
  let old = pastRemoved(before, a + 1, endA, list);
  let seen = 0;
  for (let key = b + 1; key < endB;) {
    const value = nextOf(after, key);
    const change = memberOf(after, key, list);
    const same = old < endA && unchanged(verification, old, key);
    if (change !== undefined) seen++;
    if (!valueMatches(verification, same ? nextOf(before, old) : undefined, value, change)) return false;
    if (same) old = pastRemoved(before, afterPair(before, old), endA, list);
    key = nextOf(after, value);
  }
  let expected = 0;
  for (const change of members.values()) if (change.kind !== 'remove') expected++;
  return old >= endA && seen === expected;
}

/** The members of a change, with their names as an array, which is searched for each key. */
interface Members {
  readonly members: ReadonlyMap<string, Change>;
  readonly names: readonly string[];
}

/** The first key from `key` on that is not removed. */
function pastRemoved(tape: Tape, key: number, end: number, members: Members): number {
  let at = key;
  while (at < end && memberOf(tape, at, members)?.kind === 'remove') at = afterPair(tape, at);
  return at;
}

/**
 * The change of the member with a key. There are few members and many keys, so keys are compared without decoding them.
 */
function memberOf(tape: Tape, key: number, { members, names }: Members): Change | undefined {
  for (let i = 0; i < names.length; i++) if (keyEquals(tape, key, names[i]!)) return members.get(names[i]!);
  return undefined;
}

function valueMatches(
  verification: Verification,
  old: number | undefined,
  value: number,
  change: Change | undefined,
): boolean {
  if (old === undefined)
    return change !== undefined && sameValue(readValue(verification.after, value), valueOf(change));
  return change === undefined ? unchanged(verification, old, value) : matches(verification, old, value, change);
}

/** The next key of a mapping. */
function afterPair(tape: Tape, key: number): number {
  return nextOf(tape, nextOf(tape, key));
}

function matchesSeq(verification: Verification, a: number, b: number, members: ReadonlyMap<string, Change>): boolean {
  if (!isSeq(verification.after, b)) return false;
  const [oldItems, newItems] = [[...items(verification.before, a)], [...items(verification.after, b)]];
  return (
    oldItems.length === newItems.length &&
    oldItems.every((old, i) => valueMatches(verification, old, newItems[i] ?? 0, members.get(String(i))))
  );
}

function matchesAppend(
  verification: Verification,
  a: number,
  b: number,
  change: Extract<Change, { kind: 'append' }>,
): boolean {
  const { before, after } = verification;
  if (!isSeq(after, b)) return false;
  const oldItems = isSeq(before, a) ? [...items(before, a)] : [];
  const newItems = [...items(after, b)];
  const gained = newItems.slice(oldItems.length).map((item) => readValue(after, item));
  const isKept = (old: number, i: number) =>
    valueMatches(verification, old, newItems[i] ?? 0, change.members?.get(String(i)));
  return oldItems.every(isKept) && sameValue(gained, change.items);
}

/** Checks that `*base` was changed to `{<<: *base, …}`. */
function matchesOverlay(
  verification: Verification,
  a: number,
  b: number,
  change: Extract<Change, { kind: 'within' }>,
): boolean {
  const { after } = verification;
  if (!isMap(after, b)) return false;
  const [merge, ...added] = pairs(after, b);
  if (merge === undefined || nameOf(after, merge[0]) !== '<<' || !unchanged(verification, a, merge[1])) return false;
  const values = added.map(([key, value]) => [nameOf(after, key), readValue(after, value)]);
  return sameValue(Object.fromEntries(values), valueOf(change)) && added.length === change.members.size;
}

/** Whether all nodes below are equal and shifted by the inserted bytes before them, so that no edit is inside. */
function unchanged(verification: Verification, a: number, b: number): boolean {
  const { before, after } = verification;
  const to = nextOf(before, a);
  if (nextOf(after, b) - b !== to - a) return false;
  if (isCopy(verification, a, b, to)) return true;
  const shift = shiftAt(verification.edits, startOf(before, a), kindOf(before, a) !== kinds.empty) - verification.base;
  return sameNodes(before, { from: a, to, shift }, after, b);
}

function isCopy({ copied }: Verification, a: number, b: number, to: number): boolean {
  if (copied === undefined) return false;
  return (to <= copied.until && a === b) || (a >= copied.from && b - a === copied.lead);
}

/** The shift of the text at an offset. Text that starts at an insertion comes after it. */
function shiftAt(edits: readonly Edit[], offset: number, inclusive: boolean): number {
  let shift = 0;
  for (const edit of edits) {
    if (edit.at > offset || (edit.at === offset && !inclusive)) break;
    shift += edit.insert.length - edit.remove;
  }
  return shift;
}

function nameOf(tape: Tape, key: number): string {
  return isMap(tape, key) || isSeq(tape, key) ? '' : scalarText(tape, key);
}
