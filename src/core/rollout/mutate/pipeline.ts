// Runs all mutators for one workload, checks that each patch stays in its mutator's scope, and merges the patches into one change.
// Every mutator reads the original object, so their order does not matter. Two mutators that set the same path are a bug.
import {
  addChange,
  type Change,
  type ChangeWithin,
  emptyChange,
  sameValue,
  type Value,
} from '../../formats/manifest/index.ts';
import { InvariantError, UsageError } from '../../std/errors.ts';
import { isObject } from '../../std/json.ts';
import { pointerSegments } from '../../std/json-pointer.ts';
import { findItem } from './find-item.ts';
import { foldMembers } from './fold-members.ts';
import { type Mutator, type PatchOperation, pointerOf, type Remark, type Verdict } from './mutator.ts';
import type { State, Subject } from './subject.ts';
import { hasTwoHandlers } from './two-handlers.ts';

export type Failure = Extract<Verdict, { kind: 'fails' }>;

/** The result for one workload. `change` is undefined if nothing changes. */
export interface Mutation {
  readonly change: ChangeWithin | undefined;
  readonly remarks: readonly Remark[];
  readonly failures: readonly Failure[];
  /** Names of the mutators that skipped the workload. */
  readonly skipped: readonly string[];
}

/**
 * The merged change of all mutators, below the workload's root.
 * @throws InvariantError for a patch outside its mutator's scope, or two mutators that set one path; UsageError if the mutator is a user's
 */
export function runMutators(mutators: readonly Mutator[], subject: Subject): Mutation {
  const tree = emptyChange();
  const remarks: Remark[] = [];
  const failures: Failure[] = [];
  const skipped: string[] = [];
  for (const mutator of mutators) {
    const verdict = mutator.applies(subject);
    if (verdict.kind === 'applies') {
      remarks.push(...verdict.remarks);
      failures.push(...addPatch(tree, mutator, subject, remarks));
    } else if (verdict.kind === 'fails') failures.push(verdict);
    else {
      skipped.push(mutator.name);
      if (!remarks.some(({ message }) => message === verdict.remark.message)) remarks.push(verdict.remark);
    }
  }
  return { change: tree.members.size > 0 ? tree : undefined, remarks, failures, skipped };
}

/** The operations of one mutator, for callers that send patches; none if it does not apply. */
export function patchOf(mutator: Mutator, subject: Subject): readonly PatchOperation[] {
  return mutator.applies(subject).kind === 'applies' ? checkedPatch(mutator, subject) : [];
}

function checkedPatch(mutator: Mutator, subject: Subject): readonly PatchOperation[] {
  const operations = mutator.mutate(subject);
  for (const operation of operations) checkScope(mutator, operation);
  return operations;
}

/** Adds the operations to the tree. Adds warnings to `remarks`, and returns a failure for each `test` operation that fails. */
function addPatch(tree: ChangeWithin, mutator: Mutator, subject: Subject, remarks: Remark[]): readonly Failure[] {
  const failures: Failure[] = [];
  const base = mutator.target === 'template' ? pointerSegments(subject.template) : [];
  const patch = foldMembers(checkedPatch(mutator, subject));
  for (const operation of patch) {
    const path = pointerSegments(operation.path);
    const list = path.at(-1) === '-' ? path.slice(0, -1) : undefined;
    const present = subject.at(mutator.target, list ?? path);
    const failure =
      operation.op === 'add' ? (itemOfNothing(mutator, path, subject) ?? insertion(mutator, path, subject)) : undefined;
    if (failure !== undefined) failures.push(failure);
    else if (operation.op === 'test') failures.push(...failedTest(mutator, present, operation));
    else if (list !== undefined)
      remarks.push(...addItem(tree, [...base, ...list], { mutator, operation, present }, patch));
    else if (changes(operation, present)) {
      addOperation(tree, [...base, ...path], { mutator, operation, present });
      if (mutator.origin !== undefined) remarks.push(...replacementWarnings({ mutator, operation, present }));
    }
  }
  return failures;
}

const nothing: readonly State[] = ['absent', 'null'];

/** A number in a path is a list index or a map key. Below a missing parent it is ambiguous, which is a failure. */
function itemOfNothing({ name, target }: Mutator, path: readonly string[], subject: Subject): Failure | undefined {
  const depth = path.findIndex(
    (segment, at) => at > 0 && /^\d+$/.test(segment) && nothing.includes(subject.stateAt(target, path.slice(0, at))),
  );
  if (depth === -1) return undefined;
  const message = `mutator "${name}": ${pointerOf(path)} names an item, and there is no ${pointerOf(path.slice(0, depth))}`;
  return { kind: 'fails', code: 'patch-no-list', message, hint: 'add the whole list, or end the path with /-' };
}

/** In JSON Patch, `add` inserts before an item. Each further run would insert again, and replacing the item would lose it. */
function insertion({ name, target }: Mutator, path: readonly string[], subject: Subject): Failure | undefined {
  if (!/^\d+$/.test(path.at(-1) ?? '') || !Array.isArray(subject.at(target, path.slice(0, -1)))) return undefined;
  const message = `mutator "${name}": add cannot insert an item at ${pointerOf(path)}`;
  return { kind: 'fails', code: 'patch-inserts', message, hint: 'end the path with /- to append, or use op: replace' };
}

function changes(operation: PatchOperation, present: Value | undefined): boolean {
  if (operation.op === 'remove') return present !== undefined;
  return operation.op !== 'test' && (present === undefined || !sameValue(present, operation.value));
}

interface PlannedOperation {
  readonly mutator: Mutator;
  readonly operation: PatchOperation;
  readonly present: Value | undefined;
}

/** In JSON Patch, `add` replaces a map or list that exists. Its author rarely means that. */
function replacementWarnings({ mutator, operation, present }: PlannedOperation): readonly Remark[] {
  if (operation.op !== 'add' || !losesMembers(present, operation.value)) return [];
  const message = `mutator "${mutator.name}": add replaces ${operation.path}, and so removes what it contains`;
  const hint = 'add one key with its own path, or one item with /-; to replace everything, use op: replace';
  return [{ severity: 'warning', code: 'patch-replaces', message, hint }];
}

function losesMembers(present: Value | undefined, value: Value): boolean {
  if (Array.isArray(present) && Array.isArray(value))
    return present.some((item) => !value.some((other) => sameValue(item, other)));
  return isObject(present) && isObject(value) && Object.keys(present).some((key) => !Object.hasOwn(value, key));
}

/** A new map is added member by member, so that several mutators can add members to the same new parent. */
function addOperation(
  tree: ChangeWithin,
  path: readonly string[],
  { mutator, operation, present }: PlannedOperation,
): void {
  if (operation.op === 'remove') return addLeaf(tree, path, { kind: 'remove' }, mutator);
  if (operation.op === 'test') return undefined;
  const { value } = operation;
  const isNew = present === undefined || present === null;
  if (!isNew || typeof value !== 'object') return addLeaf(tree, path, { kind: 'set', value }, mutator);
  for (const [place, leaf] of leavesOf(value, path)) addLeaf(tree, place, { kind: 'set', value: leaf }, mutator);
  return undefined;
}

/** Appends an item unless the list already has it, so that a second run changes nothing. */
function addItem(
  tree: ChangeWithin,
  path: readonly string[],
  { mutator, operation, present }: PlannedOperation,
  patch: readonly PatchOperation[],
): readonly Remark[] {
  if (operation.op !== 'add') return [];
  const found = findItem(Array.isArray(present) ? present : [], operation, patch);
  if (found === 'missing') addLeaf(tree, path, { kind: 'append', items: [operation.value] }, mutator);
  if (found !== 'different') return [];
  const message = `mutator "${mutator.name}" does not append to ${operation.path}: an item with its name has other values`;
  return [{ severity: 'warning', code: 'patch-item-differs', message, hint: 'edit or remove that item' }];
}

function addLeaf(tree: ChangeWithin, path: readonly string[], change: Change, mutator: Mutator): void {
  if (!addChange(tree, path, change) || hasTwoHandlers(tree, path)) {
    const message = `mutator "${mutator.name}" changes /${path.join('/')}, which another mutator changes too`;
    if (mutator.origin === undefined) throw new InvariantError(message);
    throw new UsageError(`${message} (${mutator.origin})`, { hint: 'leave the place to one of them' });
  }
}

type Leaf = readonly [path: readonly string[], value: Value];

function leavesOf(value: Value, path: readonly string[]): readonly Leaf[] {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return [[path, value]];
  const members = Object.entries(value);
  return members.length === 0 ? [[path, value]] : members.flatMap(([key, inner]) => leavesOf(inner, [...path, key]));
}

/** Every path that an operation writes must be in the mutator's scope. It may create missing parents. @throws InvariantError, UsageError */
function checkScope(mutator: Mutator, operation: PatchOperation): void {
  const path = pointerSegments(operation.path);
  if (isInScope(mutator, path)) return;
  const written = operation.op === 'add' || operation.op === 'replace' ? leavesOf(operation.value, path) : [[path]];
  for (const [place = path] of written) {
    if (isInScope(mutator, place)) continue;
    const message = `mutator "${mutator.name}" wrote /${place.join('/')}, which is outside of its scope`;
    if (mutator.origin === undefined) throw new InvariantError(message);
    throw new UsageError(`${message} (${mutator.origin})`, { hint: `its scope is ${mutator.scope.join(', ')}` });
  }
}

function isInScope({ scope }: Mutator, path: readonly string[]): boolean {
  return scope.some((pointer) => startsWith(path, pointerSegments(pointer)));
}

function startsWith(path: readonly string[], prefix: readonly string[]): boolean {
  return prefix.every((segment, i) => path[i] === segment);
}

function failedTest(
  mutator: Mutator,
  present: Value | undefined,
  { path, value }: { readonly path: string; readonly value: Value },
): readonly Failure[] {
  if (present !== undefined && sameValue(present, value)) return [];
  const message = `mutator "${mutator.name}": the test of ${path} fails`;
  return [{ kind: 'fails', code: 'patch-test-failed', message }];
}
