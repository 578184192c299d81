// Mutators: pure, named functions that return a JSON Patch (RFC 6902) for a workload, and declare which paths they may change.
import type { Value } from '../../formats/manifest/index.ts';
import { escapeSegment, pointerSegments } from '../../std/json-pointer.ts';
import type { Subject, Target } from './subject.ts';

/** RFC 6902 without `move` and `copy`, which edits by position cannot express. */
export type PatchOperation =
  | { readonly op: 'add' | 'replace' | 'test'; readonly path: string; readonly value: Value }
  | { readonly op: 'remove'; readonly path: string };

/** A message about a workload. Warnings fail a run with `--strict`, notes do not. */
export interface Remark {
  readonly severity: 'note' | 'warning';
  readonly code: string;
  readonly message: string;
  /** What to do about it. */
  readonly hint?: string;
}

/** Whether a mutator changes a workload, and why not. */
export type Verdict =
  | { readonly kind: 'applies'; readonly remarks: readonly Remark[] }
  | { readonly kind: 'skips'; readonly remark: Remark }
  /** The mutator cannot decide, and the run fails. */
  | { readonly kind: 'fails'; readonly code: string; readonly message: string; readonly hint?: string };

export interface Mutator {
  readonly name: string;
  readonly target: Target;
  /** The file of a user's mutator, whose errors are the user's. Absent for built-in mutators, whose errors are bugs. */
  readonly origin?: string;
  /** JSON pointers below the target. A patch outside of them is an error of the mutator. */
  readonly scope: readonly string[];
  readonly applies: (subject: Subject) => Verdict;
  /** Called only if `applies` agrees. Paths are below the target. Returns no operations if the workload is already correct. */
  readonly mutate: (subject: Subject) => readonly PatchOperation[];
}

export const applies: Verdict = { kind: 'applies', remarks: [] };

/** The verdict to leave a workload unchanged, with a note that explains the reason. */
export function skips(code: string, message: string): Verdict {
  return { kind: 'skips', remark: { severity: 'note', code, message } };
}

/** The operations that set the value at `path`, and create parents that are missing or null. */
export function setMember(
  subject: Subject,
  target: Target,
  path: readonly string[],
  value: Value,
): readonly PatchOperation[] {
  for (let depth = 1; depth < path.length; depth++) {
    const state = subject.stateAt(target, path.slice(0, depth));
    if (state !== 'absent' && state !== 'null') continue;
    const rest = path.slice(depth).reduceRight<Value>((inner, segment) => ({ [segment]: inner }), value);
    return [{ op: state === 'absent' ? 'add' : 'replace', path: pointerOf(path.slice(0, depth)), value: rest }];
  }
  const present = subject.at(target, path);
  if (present === value) return [];
  return [{ op: present === undefined ? 'add' : 'replace', path: pointerOf(path), value }];
}

const knownPaths = new WeakMap<readonly string[], string>();

/** The JSON pointer of a path. Cached, because a mutator uses the same path for every workload. */
export function pointerOf(path: readonly string[]): string {
  const known = knownPaths.get(path);
  if (known !== undefined) return known;
  const pointer = path.map((segment) => `/${escapeSegment(segment)}`).join('');
  knownPaths.set(path, pointer);
  return pointer;
}

/** The names of the members that a mutator may set: the last segments of its scope. For `LIST/-` that is the list. */
export function namesOf({ scope }: Mutator): readonly string[] {
  return scope.map((pointer) => pointerSegments(pointer).findLast((segment) => segment !== '-') ?? '');
}
