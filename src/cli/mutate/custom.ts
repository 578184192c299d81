// The user's own mutators: an ES module that exports `mutator`, or a patch declared in YAML or JSON.
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { byteText, readDocument } from '../../core/formats/manifest/index.ts';
import { declaredMutator, type Mutator } from '../../core/rollout/mutate/index.ts';
import { SpecError, UsageError } from '../../core/std/errors.ts';
import { asObject, type JsonObject } from '../../core/std/json.ts';
import type { Io } from '../shared/io.ts';
import { systemFailure } from '../shared/system-error.ts';

/** The mutators of these files, in their order. @throws UsageError, SpecError */
export async function loadMutators(files: readonly string[], { cwd }: Io): Promise<readonly Mutator[]> {
  const mutators: Mutator[] = [];
  for (const file of files) {
    const path = resolve(cwd, file);
    mutators.push(/\.[mc]?[jt]s$/.test(file) ? await fromModule(path, file) : fromDeclaration(path, file));
  }
  return mutators;
}

async function fromModule(path: string, file: string): Promise<Mutator> {
  const module: unknown = await import(pathToFileURL(path).href).catch((cause: unknown) => {
    throw new UsageError(`${file} cannot be loaded: ${cause instanceof Error ? cause.message : String(cause)}`, {
      cause,
    });
  });
  const found = (module as { readonly mutator?: unknown }).mutator;
  if (!isMutator(found)) {
    throw new UsageError(`${file} exports no mutator`, {
      hint: 'export const mutator = { name, target, scope, applies(subject), mutate(subject) }',
    });
  }
  return guarded(found, file);
}

/** Reports an exception of a user's module as the user's error instead of a bug of Fairway. */
function guarded(mutator: Mutator, file: string): Mutator {
  const blame = <T>(run: () => T): T => {
    try {
      return run();
    } catch (cause) {
      const message = cause instanceof Error ? cause.message : String(cause);
      throw new UsageError(`mutator "${mutator.name}" of ${file} failed: ${message}`, { cause });
    }
  };
  return {
    ...mutator,
    origin: file,
    applies: (subject) => blame(() => checked(mutator.applies(subject), isVerdict, verdictText)),
    mutate: (subject) => blame(() => checked(mutator.mutate(subject), isPatch, patchText)),
  };
}

const verdictText =
  "applies must return {kind: 'applies', remarks: []}, {kind: 'skips', remark: {severity, code, message}} or {kind: 'fails', code, message}";

const patchText = 'mutate must return a list of {op, path, value}, with add, replace, remove or test as op';

function isPatch(value: unknown): boolean {
  return Array.isArray(value) && value.map(asObject).every(isOperation);
}

function isOperation({ op, path, value }: JsonObject): boolean {
  const needsValue = op === 'add' || op === 'replace' || op === 'test';
  return typeof path === 'string' && (needsValue ? value !== undefined : op === 'remove');
}

function checked<T>(value: T, isValid: (value: unknown) => boolean, message: string): T {
  if (!isValid(value)) throw new TypeError(message);
  return value;
}

function isVerdict(value: unknown): boolean {
  const { kind, remarks, remark } = asObject(value);
  if (kind === 'applies') return Array.isArray(remarks) && remarks.every(hasText);
  return kind === 'skips' ? hasText(remark) : kind === 'fails' && hasText(value);
}

const hasText = (value: unknown): boolean =>
  ['code', 'message'].every((key) => typeof asObject(value)[key] === 'string');

function isMutator(value: unknown): value is Mutator {
  if (typeof value !== 'object' || value === null) return false;
  const { name, target, scope, applies, mutate } = value as Partial<Record<keyof Mutator, unknown>>;
  const texts =
    Array.isArray(scope) && scope.every((pointer) => typeof pointer === 'string' && pointer.startsWith('/'));
  const functions = typeof applies === 'function' && typeof mutate === 'function';
  return typeof name === 'string' && (target === 'template' || target === 'workload') && texts && functions;
}

function fromDeclaration(path: string, file: string): Mutator {
  const { value, problems } = readDocument(byteText(readText(path, file)));
  if (value === undefined) {
    throw new SpecError(problems.map((problem) => ({ ...problem, file })));
  }
  const mutator = declaredMutator(value, file);
  if ('name' in mutator) return mutator;
  throw new SpecError(mutator);
}

function readText(path: string, file: string): string {
  try {
    return readFileSync(path, 'latin1');
  } catch (cause) {
    throw systemFailure(cause, `read ${file}`);
  }
}
