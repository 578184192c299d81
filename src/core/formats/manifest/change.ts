// The changes of an object as a tree, without positions: members to set, remove, append to or descend into. Missing
// parents are created.
import type { Value } from './scalar.ts';

/**
 * One node of the tree. `append` requires a sequence or no value; `within` a mapping, or a sequence whose members are
 * indexes.
 */
export type Change =
  | { readonly kind: 'set'; readonly value: Value }
  | { readonly kind: 'remove' }
  | { readonly kind: 'append'; readonly items: readonly Value[] }
  | { readonly kind: 'within'; readonly members: Map<string, Change> };

export type ChangeWithin = Extract<Change, { kind: 'within' }>;

/** A tree without changes. */
export function emptyChange(): ChangeWithin {
  return { kind: 'within', members: new Map() };
}

/** Adds a change at a path. Returns false if it conflicts with another change at, above or below the path. */
export function addChange(tree: ChangeWithin, path: readonly string[], change: Change): boolean {
  let at = tree;
  for (const segment of path.slice(0, -1)) {
    const next = at.members.get(segment) ?? emptyChange();
    if (next.kind !== 'within') return false;
    at.members.set(segment, next);
    at = next;
  }
  const last = path.at(-1);
  if (last === undefined) return false;
  const present = at.members.get(last);
  const joined = present === undefined ? change : bothAppend(present, change);
  if (joined !== undefined) at.members.set(last, joined);
  return joined !== undefined;
}

function bothAppend(a: Change, b: Change): Change | undefined {
  return a.kind === 'append' && b.kind === 'append' ? { kind: 'append', items: [...a.items, ...b.items] } : undefined;
}

/** The value that a tree creates if there was none before. */
export function valueOf(change: Change): Value {
  if (change.kind === 'set') return change.value;
  if (change.kind === 'remove') return null;
  if (change.kind === 'append') return change.items;
  const members = [...change.members].filter(([, member]) => member.kind !== 'remove');
  return Object.fromEntries(members.map(([key, member]) => [key, valueOf(member)]));
}

/** Whether two values are equal. Shared parts are compared once, so that aliases do not make it slow. */
export function sameValue(a: unknown, b: unknown, compared?: Map<object, Set<object>>): boolean {
  if (Object.is(a, b)) return true;
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return false;
  if (Array.isArray(a) !== Array.isArray(b)) return false;
  const seen = compared ?? new Map<object, Set<object>>();
  const known = seen.get(a);
  if (known?.has(b) === true) return true;
  seen.set(a, (known ?? new Set()).add(b));
  const keys = Object.keys(a);
  if (keys.length !== Object.keys(b).length) return false;
  return keys.every(
    (key) => Object.hasOwn(b, key) && sameValue(a[key as keyof typeof a], b[key as keyof typeof b], seen),
  );
}
