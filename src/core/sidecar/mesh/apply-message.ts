// Converts configuration data into the JSON that protobuf writes for a message: names of fields and enumerations,
// durations in seconds, no zero values. Values of a wrong type are reported and left out; unknown fields are left out.
import type { Field, Kind, Type } from '../../formats/gotypes/index.ts';
import { parseDurationMs } from '../../std/duration.ts';
import { isObject, type JsonObject, type JsonValue, put } from '../../std/json.ts';

/** Called for each value of a wrong type. */
export type ReportInvalid = (path: string, expected: string, value: JsonValue) => void;

interface At {
  readonly path: string;
  readonly reportInvalid: ReportInvalid;
}

/** Copies the fields of `source` to `target`, and returns `target`. Null values are ignored. */
export function applyMessage(type: Type, target: JsonObject, source: JsonObject, at: At): JsonObject {
  for (const [key, value] of Object.entries(source)) {
    const field = type.fields.get(key) ?? type.fields.get(camel(key));
    if (field === undefined || value === null) continue;
    const path = at.path === '' ? field.name : `${at.path}.${field.name}`;
    const converted = convert(field.kind, value, { ...at, path });
    if (converted === undefined) continue;
    if (isZero(field, converted)) delete target[field.name];
    else target[field.name] = converted;
  }
  return target;
}

function camel(name: string): string {
  return name.replace(/_([a-z])/g, (_all, letter: string) => letter.toUpperCase());
}

function isZero({ kind }: Field, value: JsonValue): boolean {
  if (kind.of === 'enum') return typeof value === 'string' && kind.numbers.get(value) === 0;
  if (kind.of === 'list') return Array.isArray(value) && value.length === 0;
  if (kind.of === 'map') return isObject(value) && Object.keys(value).length === 0;
  if (kind.of === 'struct') return false;
  return !kind.pointer && (value === '' || value === 0 || value === false);
}

/** Undefined if the value has a wrong type. */
function convert(kind: Kind, value: JsonValue, at: At): JsonValue | undefined {
  switch (kind.of) {
    case 'struct':
      return isObject(value) ? convertMessage(kind.type, value, at) : reject(at, 'a map', value);
    case 'list':
      return Array.isArray(value)
        ? value.flatMap((item) => convertItem(kind.item, item, at) ?? [])
        : reject(at, 'a list', value);
    case 'map':
      return isObject(value) ? convertMap(kind.item, value, at) : reject(at, 'a map', value);
    case 'enum':
      return convertEnum(kind.numbers, value, at);
    default:
      return convertScalar(kind.of, value, at);
  }
}

/** In a list or a map, Istio reads null as an empty text or message. Helm writes null for a missing value. */
function convertItem(kind: Kind, value: JsonValue, at: At): JsonValue | undefined {
  if (value !== null) return convert(kind, value, at);
  return kind.of === 'string' ? '' : convert(kind, kind.of === 'struct' ? {} : null, at);
}

function convertMessage(type: Type, value: JsonObject, at: At): JsonValue {
  const ordered: JsonObject = {};
  const converted = applyMessage(type, {}, value, at);
  for (const name of type.fields.keys()) if (converted[name] !== undefined) ordered[name] = converted[name];
  return ordered;
}

function convertMap(item: Kind, value: JsonObject, at: At): JsonValue {
  const result: JsonObject = {};
  for (const key of Object.keys(value).sort()) {
    const converted = convertItem(item, value[key] ?? null, { ...at, path: `${at.path}.${key}` });
    if (converted !== undefined) put(result, key, converted);
  }
  return result;
}

function convertEnum(numbers: ReadonlyMap<string, number>, value: JsonValue, at: At): JsonValue | undefined {
  if (typeof value === 'string' && numbers.has(value)) return value;
  const name = [...numbers].find(([, number]) => number === value)?.[0];
  return name ?? reject(at, `one of ${[...numbers.keys()].join(', ')}`, value);
}

function convertScalar(scalar: string, value: JsonValue, at: At): JsonValue | undefined {
  switch (scalar) {
    case 'string':
      return typeof value === 'string' ? value : reject(at, 'a string', value);
    case 'bool':
      return typeof value === 'boolean' ? value : reject(at, 'true or false', value);
    case 'int':
      return parseInteger(value) ?? reject(at, 'a whole number', value);
    case 'int64':
      return parseInteger(value)?.toFixed(0) ?? reject(at, 'a whole number', value);
    case 'float':
      return parseNumber(value) ?? reject(at, 'a number', value);
    case 'duration':
      return durationText(value) ?? reject(at, 'a duration such as 5s', value);
    default:
      return value;
  }
}

/** Protobuf's JSON allows quoted numbers, and `helm --set` quotes fractions. */
function parseNumber(value: JsonValue): number | undefined {
  const number = typeof value === 'string' && /^-?\d+(?:\.\d+)?(?:e[-+]?\d+)?$/i.test(value) ? Number(value) : value;
  return typeof number === 'number' && Number.isFinite(number) ? number : undefined;
}

function parseInteger(value: JsonValue): number | undefined {
  const number = typeof value === 'string' && /^-?\d+$/.test(value) ? Number(value) : value;
  return typeof number === 'number' && Number.isInteger(number) ? number : undefined;
}

/** Converts a Go duration into seconds, the form of protobuf's JSON. */
function durationText(value: JsonValue): string | undefined {
  const ms = typeof value === 'string' ? parseDurationMs(value) : undefined;
  if (ms === undefined) return undefined;
  const seconds = ms / 1000;
  return Number.isInteger(seconds) ? `${seconds}s` : `${seconds.toFixed(Number.isInteger(ms) ? 3 : 9)}s`;
}

function reject({ path, reportInvalid }: At, expected: string, value: JsonValue): undefined {
  reportInvalid(path, expected, value);
}
