// Reads Kubernetes manifests for the commands of `fairway pod`: the objects of each document, with the items of Lists,
// and the line and column of each field. It does not check what the objects are.

import {
  byteText,
  copyTape,
  duplicateHint,
  duplicateKeys,
  listItems,
  locate,
  noNode,
  positionOf,
  readValue,
  startOf,
  type Tape,
  transformStream,
  type Value,
} from '../../../core/formats/manifest/index.ts';
import { ManifestError, type Problem } from '../../../core/std/errors.ts';
import { formatFieldPath } from '../../../core/std/field-path.ts';
import { isObject } from '../../../core/std/json.ts';
import type { Io } from '../../shared/io.ts';
import { requireText } from '../../shared/read-text.ts';

export type Fields = Readonly<Record<string, unknown>>;
export type FieldPath = readonly (string | number)[];

/** An object of a file, and its path in the document. */
export interface ManifestSource {
  readonly file: string;
  /** Number of the document; the first is 1. */
  readonly index: number;
  readonly tape: Tape;
  readonly object: Fields;
  readonly path: FieldPath;
}

/**
 * The objects of all files (`-` is standard input), in order. @throws UsageError if a file cannot be read,
 * ManifestError if its YAML is invalid
 */
export async function readManifests(files: readonly string[], io: Io): Promise<readonly ManifestSource[]> {
  const texts = await Promise.all(files.map(async (file) => requireText(file, io)));
  return texts.flatMap(({ name, text }) => sourcesOf(name, text));
}

function sourcesOf(file: string, text: string): readonly ManifestSource[] {
  const documents: { readonly index: number; readonly tape: Tape; readonly value: Value | undefined }[] = [];
  const { problems } = transformStream(byteText(Buffer.from(text).toString('latin1')), ({ number, tape }) => {
    documents.push({ index: number, tape: copyTape(tape), value: readValue(tape, 0) });
    return [];
  });
  const all = [...problems, ...documents.flatMap(({ tape }) => duplicateProblems(tape))];
  if (all.length > 0) throw new ManifestError(all.map((problem) => ({ ...problem, file })));
  return documents.flatMap(({ index, tape, value }) => {
    if (value === undefined) throw new ManifestError([{ ...tooLarge, file, document: index }]);
    return objectsOf(withNumbers(value)).map((found) => ({ file, index, tape, ...found }));
  });
}

/** The duplicate keys of all mappings, also of those in lists. */
function duplicateProblems(tape: Tape): readonly Problem[] {
  const nodes = Array.from({ length: tape.count }, (_, node) => node);
  const duplicates = nodes.flatMap((node) => duplicateKeys(tape, node).filter(({ map }) => map === node));
  return duplicates.map(({ key, text }) => ({
    code: 'yaml-duplicate-key',
    severity: 'error',
    message: `the key ${JSON.stringify(text)} is duplicated`,
    hint: duplicateHint,
    ...positionOf(tape.source.text, startOf(tape, key)),
  }));
}

const tooLarge: Problem = {
  code: 'too-many-aliases',
  severity: 'error',
  message: 'the document has more than a million values with its aliases resolved',
  hint: 'replace the aliases, or leave the document out',
};

/** Rounds integers above 2^53, such as the longest grace period, because the pod engine computes with numbers. */
function withNumbers(value: unknown): unknown {
  if (typeof value === 'bigint') return Number(value);
  if (Array.isArray(value)) return value.map(withNumbers);
  if (!isObject(value)) return value;
  return Object.fromEntries(Object.entries(value).map(([key, member]) => [key, withNumbers(member)]));
}

/** The object itself, or the items of a list. */
function objectsOf(value: unknown): readonly { readonly object: Fields; readonly path: FieldPath }[] {
  if (!isObject(value)) return [];
  const items = listItems(value);
  if (items === undefined) return [{ object: value, path: [] }];
  return items.flatMap((object, index) => (isObject(object) ? [{ object, path: ['items', index] }] : []));
}

/**
 * Adds file, document, line and column to problems whose paths begin at the object. The path then begins at the
 * document's root. A missing field has the position of its parent.
 */
export function placed(source: ManifestSource, problems: readonly Problem[]): readonly Problem[] {
  const { file, index } = source;
  const parentPath = formatFieldPath(source.path);
  const fullPath = (path = '') => [parentPath, path].filter((part) => part !== '').join('.');
  return problems.map((problem) => ({
    ...problem,
    file,
    ...(index > 1 ? { document: index } : {}),
    ...placeOf(source, fullPath(problem.path)),
    ...(problem.path === undefined ? {} : { path: fullPath(problem.path) }),
  }));
}

function placeOf({ tape }: ManifestSource, path: string): { readonly line: number; readonly column: number } {
  const parts = path.split(/[.[\]]/).filter((part) => part !== '');
  for (let length = parts.length; length > 0; length--) {
    const node = locate(tape, 0, parts.slice(0, length));
    if (node !== noNode) return positionOf(tape.source.text, startOf(tape, node));
  }
  return positionOf(tape.source.text, startOf(tape, 0));
}

export function fields(value: unknown): Fields {
  return isObject(value) ? value : {};
}
