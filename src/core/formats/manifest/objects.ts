// The Kubernetes objects of a document, and the members that most readers need: texts, numbers, labels.

import { isListKind, itemKind } from './list-items.ts';
import { hasMerge, items, member, noNode, readValue, resolveAlias } from './node.ts';
import { isNull, scalarText } from './scalar.ts';
import type { ParsedDocument } from './stream.ts';
import { isMap, isSeq, kindOf, kinds, nextOf, type Tape } from './tape.ts';

/** An object of a document: the document itself, or an item of a List. */
export interface ManifestObject {
  readonly root: number;
  readonly apiVersion: string | undefined;
  readonly kind: string | undefined;
}

/**
 * Labels or annotations. Numbers and booleans are converted to text and null to the empty string, as in the API
 * server.
 */
export type StringMap = Readonly<Record<string, string>>;

/** The objects of a document. A List is replaced by its items. */
export function objectsOf({ tape }: ParsedDocument): readonly ManifestObject[] {
  if (!isMap(tape, 0)) return [{ root: 0, apiVersion: undefined, kind: undefined }];
  return objectsBelow(tape, { root: 0, apiVersion: textAt(tape, 0, 'apiVersion'), kind: textAt(tape, 0, 'kind') }, 0);
}

function objectsBelow(tape: Tape, object: ManifestObject, depth: number): readonly ManifestObject[] {
  if (!isListKind(object.kind)) return [object];
  const list = member(tape, object.root, 'items');
  if (list === noNode || !isSeq(tape, list) || depth > 4) return [object];
  const typed = itemKind(object.kind);
  return [...items(tape, list)]
    .filter((item) => isMap(tape, item) || kindOf(tape, item) === kinds.alias)
    .flatMap((item) => objectsBelow(tape, itemObject(tape, item, { ...object, kind: typed }), depth + 1));
}

function itemObject(tape: Tape, root: number, list: ManifestObject): ManifestObject {
  const kind = textAt(tape, root, 'kind') ?? list.kind;
  return {
    root,
    kind,
    apiVersion: textAt(tape, root, 'apiVersion') ?? (list.kind === undefined ? undefined : list.apiVersion),
  };
}

/** The members of a mapping as texts; empty if the node is not a mapping. */
export function stringMap(tape: Tape, node: number): StringMap {
  if (node === noNode || !isMap(tape, node)) return {};
  if (hasMerge(tape, node)) {
    const keys = Object.keys(readValue(tape, node) ?? {});
    return Object.fromEntries(keys.map((key) => [key, textAt(tape, node, key) ?? '']));
  }
  const strings = new Map<string, string>();
  const last = nextOf(tape, node);
  for (let key = node + 1; key < last;) {
    const value = nextOf(tape, key);
    if (!isMap(tape, key) && !isSeq(tape, key))
      strings.set(scalarText(tape, key), textOf(tape, resolveAlias(tape, value)) ?? '');
    key = nextOf(tape, value);
  }
  return Object.fromEntries(strings);
}

/** The text of a scalar member; undefined if it is missing, null or not a scalar. */
export function textAt(tape: Tape, map: number, key: string): string | undefined {
  return textOf(tape, childOf(tape, map, key));
}

function textOf(tape: Tape, node: number): string | undefined {
  if (node === noNode || isMap(tape, node) || isSeq(tape, node) || isNull(tape, node)) return undefined;
  return scalarText(tape, node);
}

export function isTrue(tape: Tape, node: number): boolean {
  return node !== noNode && readValue(tape, node) === true;
}

/** The value of a member if it is a number. */
export function numberAt(tape: Tape, map: number, key: string): number | undefined {
  const node = childOf(tape, map, key);
  const value = node === noNode ? undefined : readValue(tape, node);
  return typeof value === 'number' ? value : undefined;
}

/** A member of a mapping, or noNode. */
export function childOf(tape: Tape, node: number, key: string): number {
  return node === noNode || !isMap(tape, node) ? noNode : member(tape, node, key);
}
