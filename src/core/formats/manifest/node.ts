// Finds and reads nodes of a tape: members, aliases, merge keys, JSON pointers and values. The number of nodes is
// limited, so that nested aliases ("billion laughs") cannot use up the memory.
import { type ByteString, type ByteText, hasTextAt } from './bytes.ts';
import { scalarText, scalarValue, type Value } from './scalar.ts';
import { anchorOf, endOf, isMap, isSeq, kindOf, kinds, nextOf, startOf, type Tape } from './tape.ts';

/** The result of a search without a match. */
export const noNode = -1;
const maxNodes = 1_000_000;
/** Characters after the name of an anchor or alias: white space and flow indicators. */
const endsName = new Uint8Array(256);
for (const character of ' \t\n\v\f\r,[]{}') endsName[character.charCodeAt(0)] = 1;
const maxMergeDepth = 100;

/** The value of a mapping's own key (not a merged one), or noNode. */
export function ownMember(tape: Tape, map: number, key: string): number {
  const found = ownKey(tape, map, map + 1, key);
  return found === noNode ? noNode : nextOf(tape, found);
}

/**
 * The first of the mapping's own keys with this name, from node `from` on, or noNode. Call it again to find duplicates.
 */
export function ownKey(tape: Tape, map: number, from: number, key: string): number {
  const last = nextOf(tape, map);
  for (let node = from; node < last; node = nextOf(tape, nextOf(tape, node)))
    if (keyEquals(tape, node, key)) return node;
  return noNode;
}

/** The key and value nodes of a mapping, in order. */
export function pairs(tape: Tape, map: number): readonly (readonly [key: number, value: number])[] {
  const found: (readonly [number, number])[] = [];
  const last = nextOf(tape, map);
  for (let key = map + 1; key < last;) {
    const value = nextOf(tape, key);
    found.push([key, value]);
    key = nextOf(tape, value);
  }
  return found;
}

/** The items of a sequence. */
export function* items(tape: Tape, seq: number): Generator<number> {
  const last = nextOf(tape, seq);
  for (let node = seq + 1; node < last; node = nextOf(tape, node)) yield node;
}

/** Resolves an alias; returns other nodes unchanged, and noNode for an alias without an anchor. */
export function resolveAlias(tape: Tape, node: number): number {
  let found = node;
  for (let hops = 0; found !== noNode && kindOf(tape, found) === kinds.alias; hops++) {
    if (hops > 100) return noNode;
    found = anchored(tape, found);
  }
  return found;
}

/**
 * The value of a key with merge keys and aliases resolved, or noNode. Searches the mapping's own keys first, and looks
 * for merge keys in the same pass, because most mappings have none.
 */
export function member(tape: Tape, map: number, key: string, search?: MergeSearch): number {
  const last = nextOf(tape, map);
  let merges = false;
  for (let node = map + 1; node < last;) {
    const value = nextOf(tape, node);
    // Quotes and escapes only make a key longer, so a shorter one cannot match.
    const length = endOf(tape, node) - startOf(tape, node);
    if (length >= key.length && keyEquals(tape, node, key)) return resolveAlias(tape, value);
    merges ||= length === 2 && isMergeKey(tape, node);
    node = nextOf(tape, value);
  }
  return merges ? inherited(tape, map, key, search ?? { depth: 0, searched: new Set() }) : noNode;
}

/** The node at the segments of a JSON pointer below `root`, with merge keys and aliases resolved, or noNode. */
export function locate(tape: Tape, root: number, segments: readonly string[]): number {
  let node = resolveAlias(tape, root);
  for (let i = 0; i < segments.length; i++) {
    if (node === noNode) return noNode;
    const segment = segments[i]!;
    if (isMap(tape, node)) node = member(tape, node, segment);
    else if (isSeq(tape, node)) node = resolveAlias(tape, itemAt(tape, node, segment));
    else return noNode;
  }
  return node;
}

/** Whether a mapping has a merge key. */
export function hasMerge(tape: Tape, map: number): boolean {
  return ownMember(tape, map, '<<') !== noNode;
}

/** Aliases may add this many nodes to one value. Further nodes count toward the limit of the stream. */
const freeAliasedNodes = 1000;

/**
 * The value of a node with aliases and merge keys resolved; undefined if it has more than a million nodes. If the values
 * of a stream have half a million nodes more than its text, the stream is reported as a problem.
 */
export function readValue(tape: Tape, node: number): Value | undefined {
  if (tape.aliasedNodesLeft < 0) return undefined;
  const state = { left: maxNodes, depth: 0 };
  const value = readNode(tape, node, state);
  // Each item of a List could otherwise repeat the whole document for free.
  const free = Math.min(tape.count, nextOf(tape, node) - node + freeAliasedNodes);
  if (tape.hasProperties) tape.aliasedNodesLeft -= Math.max(0, maxNodes - state.left - free);
  return state.left < 0 ? undefined : value;
}

/** Whether an alias refers to the anchor of this node. */
export function isAliased(tape: Tape, node: number): boolean {
  if (anchorOf(tape, node) === -1) return false;
  const name = anchorName(tape.source, anchorOf(tape, node));
  for (let i = node + 1; i < tape.count; i++) {
    if (anchorOf(tape, i) !== -1 && anchorName(tape.source, anchorOf(tape, i)) === name) return false;
    if (kindOf(tape, i) === kinds.alias && anchorName(tape.source, startOf(tape, i)) === name) return true;
  }
  return false;
}

export function itemAt(tape: Tape, seq: number, segment: string): number {
  if (!/^(?:0|[1-9]\d*)$/.test(segment)) return noNode;
  const last = nextOf(tape, seq);
  let item = seq + 1;
  for (let index = Number(segment); index > 0 && item < last; index--) item = nextOf(tape, item);
  return item < last ? item : noNode;
}

export function keyEquals(tape: Tape, node: number, key: string): boolean {
  const start = startOf(tape, node);
  const end = endOf(tape, node);
  switch (kindOf(tape, node)) {
    case kinds.plain:
      return end - start === key.length && hasTextAt(tape.bytes, start, key);
    case kinds.single:
    case kinds.double:
      return end - start >= key.length + 2 && scalarText(tape, node) === key;
    default:
      return false;
  }
}

interface Budget {
  left: number;
  depth: number;
}

function readNode(tape: Tape, at: number, budget: Budget): Value {
  const node = resolveAlias(tape, at);
  // 64 bytes that an alias copies count as a node.
  if (node !== at && node !== noNode) budget.left -= (endOf(tape, node) - startOf(tape, node)) >> 6;
  if (node === noNode || --budget.left < 0 || budget.depth > 500) return null;
  if (!isMap(tape, node) && !isSeq(tape, node)) return scalarValue(tape, node);
  budget.depth++;
  const value = isMap(tape, node) ? readMap(tape, node, budget) : readSeq(tape, node, budget);
  budget.depth--;
  return value;
}

function readSeq(tape: Tape, node: number, budget: Budget): Value {
  const values: Value[] = [];
  for (const item of items(tape, node)) {
    if (budget.left < 0) break;
    values.push(readNode(tape, item, budget));
  }
  return values;
}

/** As for kubectl, a merge key replaces the members before it. YAML's own rule would keep them. */
function readMap(tape: Tape, node: number, budget: Budget): Value {
  const values: Record<string, Value> = {};
  const last = nextOf(tape, node);
  for (let key = node + 1; key < last && budget.left >= 0;) {
    const value = nextOf(tape, key);
    if (isMergeKey(tape, key)) mergeInto(values, tape, value, budget);
    else setOwn(values, keyText(tape, key), readNode(tape, value, budget));
    key = nextOf(tape, value);
  }
  return values;
}

function mergeInto(values: Record<string, Value>, tape: Tape, merge: number, budget: Budget): void {
  for (const source of mergeSources(tape, merge).toReversed()) {
    if (budget.left < 0) break;
    const merged = readNode(tape, source, budget);
    if (merged === null || typeof merged !== 'object' || Array.isArray(merged)) continue;
    for (const [key, value] of Object.entries(merged)) setOwn(values, key, value);
  }
}

/** Sets a member of any name. An assignment does not work for `__proto__`. */
function setOwn(values: Record<string, Value>, key: string, value: Value): void {
  if (key === '__proto__')
    Object.defineProperty(values, key, { value, writable: true, enumerable: true, configurable: true });
  else values[key] = value;
}

/** The text of a key, with an alias resolved; '' for a collection. */
export function keyText(tape: Tape, key: number): string {
  const node = resolveAlias(tape, key);
  return node === noNode || isMap(tape, node) || isSeq(tape, node) ? '' : scalarText(tape, node);
}

/** Whether a key is an unquoted `<<`. */
export function isMergeKey(tape: Tape, key: number): boolean {
  return endOf(tape, key) - startOf(tape, key) === 2 && kindOf(tape, key) === kinds.plain && keyEquals(tape, key, '<<');
}

/** The mappings in the value of a merge key. The first one has priority. */
function mergeSources(tape: Tape, merge: number): readonly number[] {
  if (merge === noNode) return [];
  const target = resolveAlias(tape, merge);
  if (target === noNode) return [];
  return isSeq(tape, target) ? [...items(tape, target)] : [merge];
}

interface MergeSearch {
  readonly depth: number;
  /** Merged mappings without the key. Each is searched once, even if several merge keys refer to it. */
  readonly searched: Set<number>;
}

/** The value of a key in the mappings that a merge key names. */
export function inherited(tape: Tape, map: number, key: string, { depth, searched }: MergeSearch): number {
  if (depth > maxMergeDepth) return noNode;
  for (const source of mergeSources(tape, ownMember(tape, map, '<<'))) {
    const target = resolveAlias(tape, source);
    if (target === noNode || !isMap(tape, target) || searched.has(target)) continue;
    searched.add(target);
    const found = member(tape, target, key, { depth: depth + 1, searched });
    if (found !== noNode) return found;
  }
  return noNode;
}

/** The last node before the alias with its anchor. */
function anchored(tape: Tape, alias: number): number {
  tape.anchors ??= anchorsOf(tape);
  const nodes = tape.anchors.get(anchorName(tape.source, startOf(tape, alias))) ?? [];
  let [from, to] = [0, nodes.length];
  while (from < to) {
    const middle = (from + to) >> 1;
    if ((nodes[middle] ?? alias) < alias) from = middle + 1;
    else to = middle;
  }
  return nodes[from - 1] ?? noNode;
}

function anchorsOf(tape: Tape): ReadonlyMap<ByteString, readonly number[]> {
  const anchors = new Map<ByteString, number[]>();
  for (let node = 0; node < tape.count; node++) {
    const anchor = anchorOf(tape, node);
    if (anchor === -1) continue;
    const name = anchorName(tape.source, anchor);
    const nodes = anchors.get(name);
    if (nodes === undefined) anchors.set(name, [node]);
    else nodes.push(node);
  }
  return anchors;
}

/** The name after `&` or `*`. */
function anchorName({ bytes, slice }: ByteText, at: number): ByteString {
  let end = at + 1;
  while (end < bytes.length && endsName[bytes[end]!] === 0) end++;
  return slice(at + 1, end);
}
