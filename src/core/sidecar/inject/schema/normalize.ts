// Converts JSON data to the canonical form of Go's typed clients: without unknown fields and empty values, and with
// canonical quantities. A value of a wrong type is an error. Equivalent pods become equal.

import { goJson } from '../../../formats/gotemplate/index.ts';
import type { Field, Kind, Scalar, Type } from '../../../formats/gotypes/index.ts';
import { isObject, type JsonObject, type JsonValue, put } from '../../../std/json.ts';
import { InjectError } from '../error.ts';
import { canonicalQuantity } from './quantity.ts';

/** The path of a value. It is only formatted for errors, because most pods have none. */
type Place = string | typeof templateOutput | { readonly parent: Place; readonly key: string | number };

/** The path of a pod that a template has written. Istio reads it with encoding/json, which ignores the case of fields. */
export const templateOutput = Symbol('template output');

/** Returns a new object in canonical form. @throws InjectError with the path of a value that has a wrong type */
export function normalize(type: Type, value: JsonValue | undefined, path: Place): JsonObject {
  if (value === null || value === undefined) return defaults(type);
  if (!isObject(value)) throw mismatch(path, 'an object', value);
  const result: JsonObject = {};
  for (const key in value) {
    const field = type.fields.get(key) ?? fieldInOtherCase(type, key, path);
    const member = value[key] ?? null;
    if (field === undefined || member === null) continue;
    const normalized = normalizeField(field, member, path);
    if (normalized !== undefined) result[field.name] = normalized;
  }
  for (const field of type.required) if (result[field.name] === undefined) addZero(result, field);
  return result;
}

function fieldInOtherCase(type: Type, key: string, path: Place): Field | undefined {
  if (typeof path === 'object') return fieldInOtherCase(type, key, path.parent);
  if (path !== templateOutput) return undefined;
  const lower = key.toLowerCase();
  return [...type.fields.values()].find(({ name }) => name.length === key.length && name.toLowerCase() === lower);
}

function defaults(type: Type): JsonObject {
  const result: JsonObject = {};
  for (const field of type.required) addZero(result, field);
  return result;
}

/** Adds a scalar that Go encodes even if it is empty; lists, maps and structs are not added. */
function addZero(result: JsonObject, { name, kind }: Field): void {
  if ('pointer' in kind && kind.pointer) return;
  if (kind.of === 'string') result[name] = '';
  else if (kind.of === 'int') result[name] = 0;
  else if (kind.of === 'bool') result[name] = false;
}

function normalizeField({ name, kind, always }: Field, value: JsonValue, path: Place): JsonValue | undefined {
  const isText = kind.of === 'string' && typeof value === 'string';
  const normalized = isText ? value : normalizeKind(kind, value, { parent: path, key: name });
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

function normalizeKind(kind: Kind, value: JsonValue, path: Place): JsonValue {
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
  const items: JsonValue[] = [];
  for (let i = 0; i < value.length; i++) items.push(normalizeKind(item, value[i] ?? null, { parent: path, key: i }));
  return items;
}

function normalizeMap(item: Kind, value: JsonValue, path: Place): JsonValue {
  if (!isObject(value)) throw mismatch(path, 'a map', value);
  const result: JsonObject = {};
  for (const key in value) {
    const member = value[key] ?? null;
    const isText = item.of === 'string' && typeof member === 'string';
    put(result, key, isText ? member : normalizeKind(item, member, { parent: path, key }));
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
