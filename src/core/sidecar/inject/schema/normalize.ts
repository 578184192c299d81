// Converts JSON data to the canonical form of Go's typed clients: without unknown fields and empty values, and with
// canonical quantities. A value of a wrong type is an error. Equivalent pods become equal.

import { goJson } from '../../../formats/gotemplate/index.ts';
import type { Field, Kind, Scalar, Type } from '../../../formats/gotypes/index.ts';
import { deepFreeze, isDeepFrozen } from '../../../std/freeze.ts';
import { isObject, type JsonObject, type JsonValue, put } from '../../../std/json.ts';
import { InjectError } from '../error.ts';
import { canonicalQuantity } from './quantity.ts';

/** The path of a value. It is only formatted for errors, because most pods have none. */
type Place = string | typeof templateOutput | { readonly parent: Place; readonly key: string | number };

/** The path of a pod that a template has written. Istio reads it with encoding/json, which ignores the case of fields. */
export const templateOutput = Symbol('template output');

/**
 * Returns the value in canonical form. Parts that already have it are not copied.
 * @throws InjectError with the path of a value that has a wrong type
 */
export function normalize(type: Type, value: JsonValue | undefined, path: Place): JsonObject {
  if (value === null || value === undefined) return withRequired(type, {});
  if (!isObject(value)) throw mismatch(path, 'an object', value);
  let copy: JsonObject | undefined;
  for (const key in value) {
    const field = type.fields.get(key) ?? fieldInOtherCase(type, key, path);
    const member = value[key] ?? null;
    const normalized = field === undefined || member === null ? undefined : normalizeField(field, member, path);
    if (normalized !== member || field?.name !== key) copy ??= membersBefore(value, key);
    if (copy !== undefined && field !== undefined && normalized !== undefined) copy[field.name] = normalized;
  }
  return withRequired(type, copy ?? value);
}

function membersBefore(value: JsonObject, end: string): JsonObject {
  const copy: JsonObject = {};
  for (const key in value) {
    if (key === end) break;
    copy[key] = value[key] ?? null;
  }
  return copy;
}

function fieldInOtherCase(type: Type, key: string, path: Place): Field | undefined {
  if (typeof path === 'object') return fieldInOtherCase(type, key, path.parent);
  if (path !== templateOutput) return undefined;
  const lower = key.toLowerCase();
  return [...type.fields.values()].find(({ name }) => name.length === key.length && name.toLowerCase() === lower);
}

const zeros: Partial<Record<Kind['of'], JsonValue>> = { string: '', int: 0, bool: false };

/** Adds the scalars that Go encodes even if they are empty; lists, maps and structs are not added. */
function withRequired(type: Type, value: JsonObject): JsonObject {
  let result = value;
  for (const { name, kind } of type.required) {
    if (value[name] !== undefined || ('pointer' in kind && kind.pointer)) continue;
    const zero = zeros[kind.of];
    if (zero !== undefined) result = { ...result, [name]: zero };
  }
  return result;
}

function normalizeField({ name, kind, always }: Field, value: JsonValue, path: Place): JsonValue | undefined {
  if (typeof value === 'string' && value !== '' && kind.of === 'string') return value;
  const normalized = normalizeKind(kind, value, { parent: path, key: name });
  // Fields without `omitempty` stay if they are empty, such as the containers of a pod that has only a native sidecar.
  if (always && kind.of !== 'struct') return normalized;
  return isEmpty(kind, normalized) ? undefined : normalized;
}

/** Whether Go's `omitempty` omits a value: zero values, except for pointers. */
function isEmpty(kind: Kind, value: JsonValue): boolean {
  switch (kind.of) {
    case 'list':
      return Array.isArray(value) && value.length === 0;
    case 'map':
      return isObject(value) && isEmptyObject(value);
    case 'struct':
      return !kind.pointer && isObject(value) && isEmptyObject(value);
    case 'enum':
      return false;
    default:
      return !kind.pointer && (value === '' || value === 0 || value === false);
  }
}

function isEmptyObject(value: JsonObject): boolean {
  for (const key in value) if (Object.hasOwn(value, key)) return false;
  return true;
}

/** The canonical forms of frozen values. Most of a template's output is the same objects for all pods. */
const knownForms = new WeakMap<object, { readonly kind: Kind; readonly form: JsonValue }>();

function normalizeKind(kind: Kind, value: JsonValue, path: Place): JsonValue {
  if (typeof value !== 'object' || value === null) return convert(kind, value, path);
  const known = knownForms.get(value);
  if (known?.kind === kind) return known.form;
  const form = convert(kind, value, path);
  if (isDeepFrozen(value)) knownForms.set(value, { kind, form: deepFreeze(form) });
  return form;
}

function convert(kind: Kind, value: JsonValue, path: Place): JsonValue {
  switch (kind.of) {
    case 'struct':
      return normalize(kind.type, value, path);
    case 'list':
      return normalizeList(kind.item, value, path);
    case 'map':
      return normalizeMap(kind.item, value, path);
    case 'enum':
      return value;
    default:
      return normalizeScalar(kind.of, value, path);
  }
}

function normalizeList(item: Kind, value: JsonValue, path: Place): JsonValue {
  if (!Array.isArray(value)) throw mismatch(path, 'a list', value);
  let items = value;
  for (let i = 0; i < value.length; i++) {
    const normalized = normalizeKind(item, value[i] ?? null, { parent: path, key: i });
    if (normalized === value[i]) continue;
    if (items === value) items = [...value];
    items[i] = normalized;
  }
  return items;
}

function normalizeMap(item: Kind, value: JsonValue, path: Place): JsonValue {
  if (!isObject(value)) throw mismatch(path, 'a map', value);
  let result = value;
  for (const key in value) {
    const member = value[key] ?? null;
    const isText = item.of === 'string' && typeof member === 'string';
    const normalized = isText ? member : normalizeKind(item, member, { parent: path, key });
    if (normalized === member) continue;
    if (result === value) result = { ...value };
    put(result, key, normalized);
  }
  return result;
}

function normalizeScalar(scalar: Scalar, value: JsonValue, path: Place): JsonValue {
  switch (scalar) {
    case 'string':
    case 'time':
    case 'duration':
      if (value === null) return '';
      if (typeof value === 'string') return value;
      throw mismatch(path, 'a string', value);
    case 'bool':
      if (value === null) return false;
      if (typeof value === 'boolean') return value;
      throw mismatch(path, 'true or false', value);
    case 'int':
      if (value === null) return 0;
      if (typeof value === 'number' && Number.isInteger(value)) return value;
      throw mismatch(path, 'a whole number below 2^53', value);
    case 'float':
      if (typeof value === 'number') return value;
      throw mismatch(path, 'a number', value);
    case 'intOrString':
      if (value === null) return 0;
      if (typeof value === 'string' || (typeof value === 'number' && Number.isInteger(value))) return value;
      throw mismatch(path, 'a number or a string', value);
    case 'quantity':
      return quantity(value, path);
    case 'int64':
    case 'any':
      return value;
  }
}

function quantity(value: JsonValue, path: Place): string {
  if (value === null) return '0';
  const canonical =
    typeof value === 'string' || typeof value === 'number' ? canonicalQuantity(String(value)) : undefined;
  if (canonical === undefined) throw mismatch(path, 'a quantity', value);
  return canonical;
}

function mismatch(path: Place, expected: string, value: JsonValue): InjectError {
  const text = goJson(value, { raw: true }) ?? '';
  return new InjectError(
    `${formatPath(path) || 'the pod'}: expected ${expected}, found ${text.length > 80 ? `${text.slice(0, 80)}…` : text}`,
  );
}

function formatPath(place: Place): string {
  if (typeof place === 'string') return place;
  if (place === templateOutput) return '';
  const { parent, key } = place;
  const outer = formatPath(parent);
  if (typeof key === 'number') return `${outer}[${key}]`;
  return outer === '' ? key : `${outer}.${key}`;
}
