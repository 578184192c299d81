// Conversions that sprig's functions share: any value to a string, an int64, a float64 or a list of strings.

import { parseFloat64, parseInteger } from '../../../std/go-number.ts';
import { failCall } from '../error.ts';
import { sprintOne } from '../format.ts';
import {
  type Enum,
  GoFunction,
  type GoStruct,
  isMap,
  kindOf,
  lengthOf,
  type ParameterKind,
  type Value,
} from '../value.ts';

/** Converts a value as sprig's strval does. */
export function text(value: Value): string {
  return sprintOne(value);
}

/** The elements of a list as strings, without nil ones. Any other value counts as a list of one. */
export function texts(value: Value): string[] {
  if (value === undefined || value === null) return [];
  if (!Array.isArray(value)) return [text(value)];
  return (value as readonly Value[]).filter((item) => item !== null && item !== undefined).map(text);
}

/** Converts to int64; 0 if the value is not a number. */
export function toInt(value: Value): bigint {
  switch (kindOf(value)) {
    case 'int':
      return value as bigint;
    case 'float':
      return Number.isFinite(value) ? BigInt.asIntN(64, BigInt(Math.trunc(value as number))) : -(2n ** 63n);
    case 'bool':
      return value === true ? 1n : 0n;
    case 'string':
      return textToInt(value as string);
    case 'enum':
      return BigInt((value as Enum).number);
    default:
      return 0n;
  }
}

function textToInt(value: string): bigint {
  const decimal = /^([+-]?)0*([1-9]\d*|0)(?:\.0*)?$/.exec(value);
  return (decimal === null ? undefined : parseInteger(`${decimal[1]}${decimal[2]}`)) ?? 0n;
}

/** Converts to float64; 0 if the value is not a number. */
export function toFloat(value: Value): number {
  switch (kindOf(value)) {
    case 'int':
      return Number(value);
    case 'float':
      return value as number;
    case 'bool':
      return value === true ? 1 : 0;
    case 'string':
      return parseFloat64(value as string) ?? 0;
    default:
      return 0;
  }
}

/** Converts a Go int to a JavaScript number. */
export function count(value: Value): number {
  return Number(value);
}

/** Whether sprig's `default` treats a value as empty: zero values, empty collections and nil, but not structs. */
export function isEmpty(value: Value): boolean {
  switch (kindOf(value)) {
    case 'invalid':
    case 'nil':
      return true;
    case 'bool':
      return value === false;
    case 'int':
      return value === 0n;
    case 'float':
      return value === 0;
    case 'enum':
      return (value as Enum).number === 0;
    case 'struct':
      return (value as GoStruct).data === null;
    case 'func':
      return false;
    default:
      return lengthOf(value) === 0;
  }
}

/** A deep copy. */
export function copy(value: Value): Value {
  if (Array.isArray(value)) return (value as readonly Value[]).map(copy);
  if (!isMap(value)) return value;
  const result = Object.create(null) as Record<string, Value>;
  for (const key of Object.keys(value)) result[key] = copy(value[key]);
  return result;
}

/** Returns the map for changes. Fails if it is frozen, because the caller of the template shares it. */
export function mutable(map: Value): Record<string, Value> {
  if (Object.isFrozen(map)) return failCall('this map is shared and cannot be changed; copy it with deepCopy first');
  return map as Record<string, Value>;
}

type Implementation = (...args: never[]) => Value;

/** Defines a function by the types of its parameters. A type that begins with `...` is variadic. */
export function define(kinds: readonly (ParameterKind | `...${ParameterKind}`)[], work: Implementation): GoFunction {
  const last = kinds.at(-1);
  const variadic = last?.startsWith('...') ? (last.slice(3) as ParameterKind) : undefined;
  const fixed = (variadic === undefined ? kinds : kinds.slice(0, -1)) as readonly ParameterKind[];
  const call = work as (...args: readonly Value[]) => Value;
  return new GoFunction(fixed, variadic, (args) => call(...args));
}
