// Turns a tree into plain values that a schema can check, and the schema's issues into problems with positions.
import { closest } from '../../std/closest.ts';
import type { Problem } from '../../std/errors.ts';
import { asObject, type JsonObject, objectAt, objectsAt, valueAt } from '../../std/json.ts';
import { isNull, type ListNode, type MapNode, type Place, type SpecNode, shortened } from './node.ts';
import { type Named, problemAt } from './parsed.ts';

/** The part of zod's issues that is needed here. */
export interface Issue {
  readonly code?: string | undefined;
  /** The expected type, for wrong types. */
  readonly expected?: string | undefined;
  readonly path: readonly PropertyKey[];
  readonly message: string;
  readonly keys?: readonly string[];
  readonly values?: readonly unknown[];
  readonly errors?: readonly (readonly Issue[])[];
}

export interface Located extends Named {
  readonly code: string;
  /** JSON Schema without references. It has the valid keys, for "did you mean". */
  readonly schema: object;
}

/**
 * Plain values according to YAML's core schema. Objects have no prototype, so that no key is special. Aliases of one anchor share one value, so
 * that a small file cannot fill the memory.
 */
export function plainValue(node: SpecNode, known = new Map<unknown, unknown>()): unknown {
  if (node.kind === 'scalar') return scalarValue(node.text, node.quoted, isNull(node));
  const content = node.kind === 'list' ? node.items : node.entries;
  const value = known.get(content) ?? (node.kind === 'list' ? plainList(node, known) : plainObject(node, known));
  known.set(content, value);
  return value;
}

function plainList({ items }: ListNode, known: Map<unknown, unknown>): unknown[] {
  return items.map((item) => plainValue(item, known));
}

function plainObject({ entries }: MapNode, known: Map<unknown, unknown>): object {
  const object = Object.create(null) as Record<string, unknown>;
  for (const { key, value } of entries) object[key.text] = plainValue(value, known);
  return object;
}

function scalarValue(text: string, quoted: boolean, nothing: boolean): unknown {
  if (quoted) return text;
  if (nothing) return null;
  if (/^(?:true|True|TRUE|false|False|FALSE)$/.test(text)) return text.toLowerCase() === 'true';
  return /^[-+]?(?:\.\d+|\d+(?:\.\d*)?)(?:[eE][-+]?\d+)?$/.test(text) ? Number(text) : text;
}

/** A problem for each issue, at the wrong value or at the unknown key. */
export function issueProblems(root: SpecNode, issues: readonly Issue[], located: Located): Problem[] {
  return issues.flatMap((issue) => {
    if (issue.code === 'unrecognized_keys') return unknownKeys(root, issue, located);
    const node = find(root, issue.path);
    if (node === undefined) return [missing(root, issue, located)];
    const message = `${before(issue.path)}${wording(issue, node)}`;
    return [problemAt({ at: node.at }, { code: located.code, message, hint: hintOf(issue, node, located) }, located)];
  });
}

/** The path of a value, for the start of a message. */
function before(path: readonly PropertyKey[]): string {
  return path.length === 0 ? '' : `${path.map(String).join('.')}: `;
}

function missing(root: SpecNode, { path }: Issue, located: Located): Problem {
  const parent = find(root, path.slice(0, -1)) ?? root;
  const message = `${before(path.slice(0, -1))}${String(path.at(-1))} is missing`;
  return problemAt(parent, { code: located.code, message, hint: 'add it' }, located);
}

function unknownKeys(root: SpecNode, { path, keys = [] }: Issue, located: Located): Problem[] {
  const map = find(root, path);
  const legal = validKeys(asObject(located.schema), path);
  const places = new Map(map?.kind === 'map' ? map.entries.map(({ key }) => [key.text, key.at]) : []);
  return keys.map((key) => {
    const place: Place = places.get(key) ?? root.at;
    const near = closest(key, legal);
    const hint = near === undefined ? `valid keys are ${legal.join(', ')}` : `did you mean ${near}?`;
    return problemAt(
      { at: place },
      { code: located.code, message: `unknown key ${JSON.stringify(key)}`, hint },
      located,
    );
  });
}

function validKeys(schema: JsonObject, path: readonly PropertyKey[]): readonly string[] {
  return schemasAt(schema, path).flatMap((each) => Object.keys(objectAt(each, 'properties')));
}

/** The alternatives of a JSON Schema for the value at a path. */
function schemasAt(schema: JsonObject, path: readonly PropertyKey[]): readonly JsonObject[] {
  const [alternatives, properties] = [objectsAt(schema, 'anyOf'), objectAt(schema, 'properties')];
  if (alternatives.length > 0) return alternatives.flatMap((each) => schemasAt(each, path));
  if (path.length === 0) return [schema];
  const inner = valueAt(properties, [String(path[0])]) ?? schema['items'] ?? schema['additionalProperties'];
  return schemasAt(asObject(inner), path.slice(1));
}

function find(root: SpecNode, path: readonly PropertyKey[]): SpecNode | undefined {
  let node: SpecNode | undefined = root;
  for (const part of path) {
    if (node?.kind === 'map') node = node.entries.find(({ key }) => key.text === String(part))?.value;
    else node = node?.kind === 'list' ? node.items[Number(part)] : undefined;
  }
  return node;
}

function wording({ message }: Issue, node: SpecNode): string {
  if (node.kind !== 'scalar') return message;
  return isNull(node) ? 'the value is missing' : `${JSON.stringify(shortened(node.text))} is not valid: ${message}`;
}

function hintOf({ values, code, expected, errors, path }: Issue, node: SpecNode, { schema }: Located): string {
  const forms = errors?.flat() ?? [];
  const options = values ?? forms.flatMap((issue) => issue.values ?? []);
  if (options.length > 0 && node.kind === 'scalar') {
    const near = closest(node.text, options.map(String));
    if (near !== undefined) return `did you mean ${near}?`;
    if (forms.every((issue) => issue.values !== undefined)) return `one of: ${options.join(', ')}`;
  }
  if (expected === 'boolean') return 'write true or false, without quotes';
  return code === 'invalid_type' && expected === 'string' && node.kind === 'scalar' && !node.quoted && !isNull(node)
    ? textHint(node.text, schemasAt(asObject(schema), path))
    : 'docs/reference/fleet-file.md describes the valid values';
}

/** Quotes do not help a number that lacks its unit. */
function textHint(text: string, [{ pattern, examples } = {}]: readonly JsonObject[]): string {
  const needsMore = typeof pattern === 'string' && !new RegExp(pattern).test(text) && Array.isArray(examples);
  return needsMore
    ? `write a value such as ${examples.filter((each) => typeof each === 'string').join(' or ')}`
    : 'quote the text, because YAML reads it as something else';
}
