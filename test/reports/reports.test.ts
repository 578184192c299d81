// Runs the command of each public bug report with the built program, several at a time, and compares its outputs with what is expected.
import assert from 'node:assert/strict';
import { execFile, execFileSync } from 'node:child_process';
import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { parse, parseAllDocuments } from 'yaml';
import * as z from 'zod';

/** `report.yaml`; the README describes the keys. */
const Report = z
  .strictObject({
    title: z.string(),
    url: z.url(),
    run: z.string(),
    exit: z.int().default(0),
    contains: z.array(z.string()).default([]),
    lacks: z.array(z.string()).default([]),
    output: z.array(z.unknown()).default([]),
  })
  .refine(({ exit, contains, output }) => exit + contains.length + output.length > 0, 'the report expects nothing');

/** Always the same folder, so that Node can use the code that it compiled in an earlier run. */
const built = join(import.meta.dirname, '../../node_modules/.cache/reports');
rmSync(built, { recursive: true, force: true });
execFileSync(process.execPath, ['scripts/build.ts', built], { stdio: ['ignore', 'ignore', 'inherit'] });

const folders = readdirSync(import.meta.dirname, { withFileTypes: true }).filter((entry) => entry.isDirectory());

describe('reports', { concurrency: availableParallelism() }, () => {
  for (const { name } of folders) {
    test(name, async () => {
      const folder = join(import.meta.dirname, name);
      const report = Report.parse(parse(readFileSync(join(folder, 'report.yaml'), 'utf8')));
      assert.ok(name.endsWith(`-${report.url.split('/').at(-1)}`), `${report.url} is another report than ${name}`);
      const { code, stdout, stderr } = await runShell(report.run, folder);
      const all = `${stdout}\n${stderr}`;
      assert.equal(code, report.exit, all);
      for (const text of report.contains) assert.ok(all.includes(text), `"${text}" is missing in:\n${all}`);
      for (const text of report.lacks) assert.ok(!all.includes(text), `"${text}" is in:\n${all}`);
      if (report.output.length > 0) assert.ok(hasParts(readDocuments(stdout), report.output), `other output:\n${all}`);
    });
  }
});

interface Result {
  readonly code: number | string | null | undefined;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs a script in which `fairway` is the built program. The limit of CPU time stops an endless loop, but not a command that only waits for a busy machine. */
function runShell(script: string, cwd: string): Promise<Result> {
  const command = `set -o pipefail; ulimit -t 20; fairway() { '${process.execPath}' '${join(built, 'fairway.js')}' "$@"; }\n${script}`;
  const { promise, resolve } = Promise.withResolvers<Result>();
  execFile('bash', ['-c', command], { cwd, timeout: 600_000 }, (error, stdout, stderr) =>
    resolve({ code: error === null ? 0 : (error.code ?? error.signal), stdout, stderr }),
  );
  return promise;
}

/** The documents as kubectl reads them. */
function readDocuments(yaml: string): unknown {
  return [...parseAllDocuments(yaml, { version: '1.1', merge: true })].map((document) => document.toJS() as unknown);
}

/** Whether a value has all expected parts. Maps may have more keys, and lists more items in between. Null means that there is no value. */
function hasParts(actual: unknown, expected: unknown): boolean {
  if (expected === null) return (actual ?? null) === null;
  if (typeof expected !== 'object') return actual === expected;
  if (typeof actual !== 'object' || actual === null) return false;
  if (!Array.isArray(expected))
    return Object.entries(expected).every(([key, value]) => hasParts(Reflect.get(actual, key), value));
  const rest = Array.isArray(actual) ? [...(actual as readonly unknown[])] : [];
  return expected.every((part) => {
    const index = rest.findIndex((item) => hasParts(item, part));
    rest.splice(0, index + 1);
    return index >= 0;
  });
}
