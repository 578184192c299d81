// Parses rollouts.yml: pattern → revision → percentage (docs/reference/rollouts.md). All problems are reported at once, each with its position and
// a hint.

import { compilePattern, globProblem, type Pattern } from '../../formats/pattern/index.ts';
import {
  describe,
  type MapNode,
  type Named,
  type Parsed,
  parsed,
  problemAt,
  readSpecFile,
  type ScalarNode,
  type SpecNode,
} from '../../formats/spec-file/index.ts';
import type { Problem } from '../../std/errors.ts';
import { pushAll } from '../../std/push-all.ts';
import { defaultFleet, type Fleet } from '../fleet/index.ts';
import type { Quota } from './hand-over.ts';
import { readShares, usualForm } from './shares.ts';

/** One key of rollouts.yml with its shares. */
export interface Bucket {
  readonly name: string;
  /** Absent for the default bucket, which has every namespace that no pattern matches. */
  readonly pattern?: Pattern;
  /** Revision → slots, in the order of the file. They add up to 10,000, and some may be 0. */
  readonly shares: Quota;
  readonly mode: 'slots' | 'exact';
  readonly line: number;
  readonly column: number;
}

export interface Rollouts {
  readonly file?: string;
  readonly defaultBucket: Bucket;
  /** In the order of the file, without the default. */
  readonly buckets: readonly Bucket[];
}

export interface RolloutsOptions extends Named {
  /** From fairway.yml: the name of the default bucket, the revisions, the modes of buckets. */
  readonly fleet?: Fleet | undefined;
  /** Codes of problems of revisions that are only warnings here. */
  readonly tolerated?: readonly string[] | undefined;
}

/** The name of the default bucket if fairway.yml has none. */
export const usualDefaultBucket = defaultFleet.defaultBucket;

/** Limits for untrusted files: an expression takes up to 1 ms to compile, and one with thousands of steps 20 ms. */
const maxBuckets = 10_000;
const maxSteps = 500_000;

/** Parses the text of a rollouts.yml. */
export function parseRollouts(text: string, options: RolloutsOptions = {}): Parsed<Rollouts> {
  const { root, problems } = readSpecFile(text, options);
  const reading: Reading = { ...options, problems: [...problems] };
  return parsed(root === undefined ? undefined : readTop(reading, root), reading.problems);
}

interface Reading extends RolloutsOptions {
  readonly problems: Problem[];
}

function readTop(reading: Reading, root: SpecNode): Rollouts | undefined {
  if (root.kind === 'map') return readBuckets(reading, root);
  const message = `expected a map of patterns, found ${describe(root)}`;
  reading.problems.push(problemAt(root, { code: 'rollouts-type', message, hint: usualForm }, reading));
  return undefined;
}

function readBuckets(reading: Reading, root: MapNode): Rollouts | undefined {
  const name = reading.fleet?.defaultBucket ?? usualDefaultBucket;
  if (root.entries.length > maxBuckets) {
    const message = `the file has ${root.entries.length} buckets; the limit is ${maxBuckets}`;
    const hint = 'match many namespaces with one pattern, for example `team-a-.*`';
    reading.problems.push(problemAt(root, { code: 'too-many-buckets', message, hint }, reading));
    return undefined;
  }
  const read = readAll(reading, root);
  if (!root.entries.some(({ key }) => key.text === name)) reportNoDefault(reading, root, name);
  const buckets = read.filter((bucket) => bucket !== undefined);
  const defaultBucket = buckets.find((bucket) => bucket.name === name);
  if (defaultBucket === undefined) return undefined;
  const file = reading.file === undefined ? {} : { file: reading.file };
  return { ...file, defaultBucket, buckets: buckets.filter((bucket) => bucket !== defaultBucket) };
}

/** The buckets up to the limit of steps. Later patterns are not compiled. */
function readAll(reading: Reading, root: MapNode): readonly (Bucket | undefined)[] {
  const read: (Bucket | undefined)[] = [];
  let steps = 0;
  for (const { key, value } of root.entries) {
    const bucket = readBucket(reading, key, value);
    steps += bucket?.pattern?.size ?? 0;
    if (steps > maxSteps) {
      const message = `the patterns up to this one are too large together (more than ${maxSteps} steps)`;
      const hint = 'use fewer counted repetitions: `[a-z]{0,60}` has 60 steps, `[a-z]*` has 2';
      reading.problems.push(problemAt(key, { code: 'patterns-too-large', message, hint }, reading));
      return read;
    }
    read.push(bucket);
  }
  return read;
}

function reportNoDefault(reading: Reading, root: MapNode, name: string): void {
  const message = `there is no bucket ${JSON.stringify(name)}`;
  const hint = `add \`${name}: {REVISION: 100}\` for the namespaces that no pattern matches`;
  reading.problems.push(problemAt(root, { code: 'no-default-bucket', message, hint }, reading));
}

function readBucket(reading: Reading, key: ScalarNode, value: SpecNode): Bucket | undefined {
  const isDefault = key.text === (reading.fleet?.defaultBucket ?? usualDefaultBucket);
  const pattern = isDefault ? undefined : readPattern(reading, key);
  const { shares, problems } = readShares(key, value, reading);
  pushAll(reading.problems, problems);
  if (shares === undefined || (pattern === undefined && !isDefault)) return undefined;
  const mode = reading.fleet?.buckets.get(key.text)?.mode ?? 'slots';
  return { name: key.text, ...(pattern === undefined ? {} : { pattern }), shares, mode, ...key.at };
}

function readPattern(reading: Reading, key: ScalarNode): Pattern | undefined {
  const compiled = compilePattern(key.text);
  if (compiled.kind === 'invalid') {
    const message = `pattern ${JSON.stringify(key.text)}: ${compiled.message}`;
    reading.problems.push(problemAt(key, { code: 'pattern-invalid', message, hint: compiled.hint }, reading));
    return undefined;
  }
  const glob = globProblem(key.text);
  if (glob !== undefined) reading.problems.push(problemAt(key, glob, reading));
  return compiled.pattern;
}
