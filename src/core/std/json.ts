// Access to untrusted JSON data. Each getter returns a value of the requested type, or an empty value or undefined if
// the data has another type.

import { unicodeEscape } from './escape-controls.ts';
import { nestsBeyond } from './nesting.ts';
import { isNumberKey, makeSparse } from './number-keys.ts';

export interface JsonObject {
  [key: string]: JsonValue;
}
export type JsonValue = null | boolean | number | string | JsonValue[] | JsonObject;

export function isObject(value: unknown): value is JsonObject {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** The value if it is an object, else a new empty one. */
export function asObject(value: unknown): JsonObject {
  return isObject(value) ? value : {};
}

/** The value if it is an array, else an empty one. */
export function asList(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [];
}

/** The items of an array as texts. Objects are left out, because one with a member `toString` cannot be converted. */
export function asTexts(value: unknown): string[] {
  return asList(value)
    .filter((item) => typeof item !== 'object')
    .map(String);
}

/** The own member if it is an object, else a new empty one. */
export function objectAt(parent: JsonObject, key: string): JsonObject {
  const value = parent[key];
  // `__proto__` is the only inherited member that is an object. This is faster than `Object.hasOwn`.
  return isObject(value) && value !== Object.prototype ? value : {};
}

/** The objects in an own member that is an array; other items are left out. */
export function objectsAt(parent: JsonObject, key: string): JsonObject[] {
  const value = parent[key];
  return Array.isArray(value) ? value.filter(isObject) : [];
}

/** The own member if it is a string. Inherited properties (`constructor`) do not count. */
export function textAt(parent: JsonObject, key: string): string | undefined {
  const value = parent[key];
  return typeof value === 'string' ? value : undefined;
}

/** The value at a path of keys, or undefined. For data whose members have its own type, as JSON's have. */
export function valueAt<T>(value: T | undefined, path: readonly string[]): T | undefined {
  let at = value;
  for (const key of path) {
    if (typeof at !== 'object' || at === null || !Object.hasOwn(at, key)) return undefined;
    at = (at as Readonly<Record<string, T>>)[key];
  }
  return at;
}

/** The `name` of a container, volume or variable, or '' if it has none. */
export function nameOf(item: JsonObject): string {
  return textAt(item, 'name') ?? '';
}

/** A member that holds a map of strings, such as labels. The values are not checked. */
export function textsAt(parent: JsonObject, key: string): Record<string, string> {
  return objectAt(parent, key) as Record<string, string>;
}

/** A deep copy. */
export function clone<T extends JsonValue>(value: T): T {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map((item) => clone(item)) as T;
  const copy: JsonObject = { ...value };
  for (const key in copy) {
    const member = copy[key] ?? null;
    if (typeof member === 'object') put(copy, key, clone(member));
  }
  return copy as T;
}

/** The object without the keys whose value is undefined, so that they do not hide a default. */
export function withoutUndefined<T extends object>(object: T): Defined<T> {
  return Object.fromEntries(Object.entries(object).filter(([, value]) => value !== undefined)) as Defined<T>;
}

type Defined<T> = { [K in keyof T as undefined extends T[K] ? never : K]: T[K] } & {
  [K in keyof T as undefined extends T[K] ? K : never]?: Exclude<T[K], undefined>;
};

/** Like `Object.fromEntries`, for keys of untrusted data. */
export function objectOf<T>(entries: Iterable<readonly [string, T]>): Record<string, T> {
  const object: Record<string, T> = {};
  for (const [key, value] of entries) put(object, key, value);
  return object;
}

/** Sets a member; `__proto__` becomes an ordinary one, and a number needs no more memory than another key. */
export function put<T>(target: Record<string, T>, key: string, value: T): void {
  if (isNumberKey(key)) makeSparse(target);
  if (key === '__proto__')
    Object.defineProperty(target, key, { value, enumerable: true, configurable: true, writable: true });
  else target[key] = value;
}

/** Recursive functions, also `JSON.stringify`, overflow the stack at some thousand levels. */
const maxLevels = 200;

/** Parses JSON text that holds an object; undefined for any other text, and for one with too many levels. */
export function parseObject(text: string): JsonObject | undefined {
  // Callers pass '' for a missing annotation, and an exception is slow.
  if (text === '' || nestsBeyond(text, maxLevels)) return undefined;
  try {
    const data: unknown = JSON.parse(text);
    return isObject(data) ? data : undefined;
  } catch {
    return undefined;
  }
}

/** Deep equality of JSON data; the order of keys does not matter. */
export function sameJson(a: JsonValue | undefined, b: JsonValue | undefined): boolean {
  if (a === b) return true;
  if (Array.isArray(a)) return Array.isArray(b) && a.length === b.length && a.every((item, i) => sameJson(item, b[i]));
  if (!isObject(a) || !isObject(b)) return false;
  const keys = Object.keys(a);
  if (keys.length !== Object.keys(b).length) return false;
  return keys.every((key) => Object.hasOwn(b, key) && sameJson(a[key], b[key]));
}

/** JSON text as Go's encoding/json writes it: `<`, `>`, `&`, U+2028 and U+2029 are escaped. */
export function marshalJson(value: JsonValue): string {
  return JSON.stringify(value).replace(/[<>&\u2028\u2029]/g, unicodeEscape);
}
