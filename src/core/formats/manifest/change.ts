// The changes of an object as a tree, without positions: members to set, remove, append to or descend into. Missing
// parents are created.
import type { Value } from './scalar.ts';

/**
 * One node of the tree. `append` requires a sequence or no value; `within` a mapping, or a sequence whose members are
 * indexes. The `members` of `append` change the items that exist.
 */
export type Change =
  | { readonly kind: 'set'; readonly value: Value }
  | { readonly kind: 'remove' }
  | { readonly kind: 'append'; readonly items: readonly Value[]; readonly members?: Map<string, Change> }
  | { readonly kind: 'within'; readonly members: Map<string, Change> };

export type ChangeWithin = Extract<Change, { kind: 'within' }>;

/** A tree without changes. */
export function emptyChange(): ChangeWithin {
  return { kind: 'within', members: new Map() };
}

/** Adds a change at a path. Returns false if it conflicts with another change at, above or below the path. */
export function addChange(tree: ChangeWithin, path: readonly string[], change: Change): boolean {
  const [segment, ...rest] = path;
  if (segment === undefined) return false;
  const inner = rest.reduceRight<Change>(
    (below, key) => ({ kind: 'within', members: new Map([[key, below]]) }),
    change,
  );
  return addMember(tree.members, segment, inner);
}

function addMember(members: Map<string, Change>, key: string, change: Change): boolean {
  const present = members.get(key);
  const both = present === undefined ? change : join(present, change);
  if (both !== undefined) members.set(key, both);
  return both !== undefined;
}

function join(a: Change, b: Change): Change | undefined {
  if (a.kind === 'set' || a.kind === 'remove' || b.kind === 'set' || b.kind === 'remove') return undefined;
  const members = a.members ?? new Map<string, Change>();
  for (const [key, inner] of b.members ?? []) if (!addMember(members, key, inner)) return undefined;
  if (a.kind === 'within' && b.kind === 'within') return a;
  const items = [a, b].flatMap((each) => (each.kind === 'append' ? each.items : []));
  return [...members.keys()].every((key) => /^\d+$/.test(key)) ? { kind: 'append', items, members } : undefined;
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
