// Compares core/formats/gotemplate with Go's text/template: tables of templates, and thousands of random ones.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import * as fc from 'fast-check';
import {
  GoFunction,
  GoTemplateError,
  goYaml,
  parseTemplate,
  StringMap,
  sprig,
  type Value,
} from '../../src/core/formats/gotemplate/index.ts';
import { goSource } from '../rig/build.ts';
import { template as randomTemplate } from './generated.ts';
import { type Answer, ask, type Job } from './go.ts';
import { data, plain, sprigTable } from './templates.ts';

const functions = { ...sprig, toYaml: new GoFunction(['any'], undefined, ([value]) => goYaml(value) ?? '') };

/** Templates whose error messages must equal Go's. */
const exact: ReadonlySet<string> = new Set(plain);

function ours({ template = '', data: given, missingKey, sprig: withSprig }: Job): Answer {
  try {
    const options = {
      name: 't',
      missingKey: (missingKey ?? 'invalid') as 'invalid',
      functions: withSprig === true ? functions : {},
    };
    return { out: parseTemplate(template, options).render(typed(given)) };
  } catch (error) {
    if (error instanceof GoTemplateError) return { out: '', error: error.message };
    throw error;
  }
}

function typed(value: unknown): Value {
  if (Array.isArray(value)) return value.map(typed);
  if (typeof value !== 'object' || value === null) return value as Value;
  if ('$int' in value) return BigInt(value.$int as number);
  if ('$strings' in value) return new StringMap(value.$strings as Record<string, string>);
  return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, typed(inner)]));
}

function compareAll(jobs: readonly Job[]): { readonly failures: number } {
  const answers = ask(jobs);
  const different: string[] = [];
  let failures = 0;
  for (const [i, job] of jobs.entries()) {
    const [theirs, mine] = [answers[i], ours(job)];
    if (theirs?.error !== undefined) failures++;
    if (mine.out === theirs?.out && sameError(job.template ?? '', mine.error, theirs.error)) continue;
    different.push(
      `${JSON.stringify(job.template)}\n   Go:   ${JSON.stringify(theirs)}\n   ours: ${JSON.stringify(mine)}`,
    );
  }
  assert.equal(
    different.length,
    0,
    `${different.length} of ${jobs.length} differ\n${different.slice(0, Number(process.env['SHOW'] ?? 10)).join('\n')}`,
  );
  return { failures };
}

/**
 * Templates for which Go reports an error of its reflection or runtime. Only the failure is compared, not the message.
 */
const ownWords: ReadonlySet<string> = new Set([
  '{{ $x = 1 }}',
  '{{ range $i, $j := 2 }}{{ $i }}{{ end }}',
  '{{ len nil }}',
  '{{ eq .map .map }}',
]);

function sameError(template: string, mine: string | undefined, theirs: string | undefined): boolean {
  if (mine === undefined || theirs === undefined) return mine === theirs;
  return mine === theirs || ownWords.has(template) || !exact.has(template);
}

test('all rows of the tables', () => {
  compareAll(plain.map((template) => ({ template, data })));
});

for (const missingKey of ['zero', 'error']) {
  test(`all rows of the tables with missingkey=${missingKey}`, () => {
    compareAll(plain.map((template) => ({ template, data, missingKey })));
  });
}

test("sprig's functions", () => {
  compareAll(sprigTable.map((template) => ({ template, data, sprig: true })));
});

test('all functions of sprig are defined', () => {
  const text = readFileSync(join(goSource('github.com/Masterminds/sprig/v3'), 'functions.go'), 'utf8');
  const map = text.slice(text.indexOf('genericMap ='));
  const names = [...map.matchAll(/^\s+"(\w+)":/gm)].map(([, name = '']) => name);
  assert.ok(names.length > 200);
  assert.deepEqual(
    names.filter((name) => !Object.hasOwn(sprig, name)),
    [],
  );
});

test('thousands of random templates', async () => {
  const templates = await fc.sample(randomTemplate, { seed: 20261130, numRuns: Number(process.env['RUNS'] ?? 6000) });
  const { failures } = compareAll(templates.map((each) => ({ template: each, data })));
  // Success and failure must both be common, or the generator is not useful.
  assert.ok(failures > templates.length / 20 && failures < (templates.length * 19) / 20, `${failures} failed`);
});
