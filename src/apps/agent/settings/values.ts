// The kinds of values in the agent's settings, each with its parser. Numbers and booleans are parsed as Go does.

import { parseDurationMs } from '../../../core/std/duration.ts';
import { parseGoBool } from '../../../core/std/go-bool.ts';
import type { Setting } from './table.ts';

type Row = Omit<Setting<unknown>, 'parse' | 'unit' | 'unset'>;

export function text(unset: string, row: Row): Setting<string> {
  return { ...row, unset, unit: 'text', parse: (input) => input };
}

/** Bounds of a number without narrower ones. */
export const anyNumber = [0, 2 ** 31] as const;

/** An integer within bounds. */
export function count(unset: string, row: Row, [min, max]: readonly [min: number, max: number]): Setting<number> {
  return {
    ...row,
    unset,
    unit: `a number from ${min} to ${max}`,
    parse: (input) => {
      const value = Number(input);
      return /^\d+$/.test(input) && value >= min && value <= max ? value : undefined;
    },
  };
}

/** A ratio. */
export function share(unset: string, row: Row): Setting<number> {
  return {
    ...row,
    unset,
    unit: 'a number from 0 to 1',
    parse: (input) => {
      const value = Number(input);
      return /^\d*\.?\d+$/.test(input) && value <= 1 ? value : undefined;
    },
  };
}

export function port(unset: string, row: Row): Setting<number> {
  return { ...count(unset, row, [0, 65_535]), unit: 'a port' };
}

const durationUnit = 'a duration such as 500ms, 5s or 1m30s';

/** A Go duration, in milliseconds. */
export function duration(unset: string, row: Row): Setting<number> {
  return { ...row, unset, unit: durationUnit, parse: nonNegativeMs };
}

/** A duration without a default: it is `none` if it is not set. */
export function maybeDuration(row: Row): Setting<number | 'none'> {
  return { ...row, unset: '', unit: durationUnit, parse: (input) => (input === '' ? 'none' : nonNegativeMs(input)) };
}

export function bool(unset: 'true' | 'false', row: Row): Setting<boolean> {
  return {
    ...row,
    unset,
    unit: 'true or false',
    parse: parseGoBool,
  };
}

export function choice<const T extends string>(unset: T, row: Row, words: readonly T[]): Setting<T> {
  return {
    ...row,
    unset,
    unit: `one of ${words.filter((word) => word !== '').join(', ')}`,
    parse: (input) => words.find((word) => word === input),
  };
}

/** Words from a fixed set, separated by commas. */
export function choices<const T extends string>(row: Row, words: readonly T[]): Setting<readonly T[]> {
  return {
    ...row,
    unset: '',
    unit: `names, separated by commas, from this list: ${words.join(', ')}`,
    parse: (input) => {
      const names = input
        .split(',')
        .map((word) => word.trim())
        .filter((word) => word !== '');
      const known = names.flatMap((name) => words.find((word) => word === name) ?? []);
      return known.length === names.length ? known : undefined;
    },
  };
}

function nonNegativeMs(input: string): number | undefined {
  const ms = parseDurationMs(input);
  return ms !== undefined && ms >= 0 ? ms : undefined;
}
