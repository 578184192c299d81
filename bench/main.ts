// `npm run bench [NAME…]`: runs all benchmarks of this folder, or the named ones, and prints a Markdown table for each.
// A benchmark is a module with `title` and `run(): Row[]` (or a promise). The exit status is 1 if a median misses its
// goal.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { cpus } from 'node:os';
import { parseArgs } from 'node:util';
import type { Row } from './measure.ts';

interface Suite {
  readonly title: string;
  readonly run: () => Row[] | Promise<Row[]>;
}

const { positionals } = parseArgs({ allowPositionals: true });
const folder = new URL('./', import.meta.url);
const suites = readdirSync(folder).filter(
  (file) =>
    file.endsWith('.ts') && /^export (?:async )?function run\(/m.test(readFileSync(new URL(file, folder), 'utf8')),
);
const selected = positionals.length === 0 ? suites : positionals.map((name) => `${name}.ts`);
const unknown = selected.filter((file) => !suites.includes(file));
if (unknown.length > 0) {
  process.stderr.write(`unknown benchmark: ${unknown.join(', ')}; available: ${suites.join(', ')}\n`);
  process.exit(2);
}
if (!existsSync(new URL('../dist/fairway.js', folder))) {
  process.stderr.write('the benchmarks measure the built program; run `npm run build` first\n');
  process.exit(2);
}
process.stdout.write(`Node ${process.version}, ${cpus()[0]?.model ?? 'unknown processor'}, ${cpus().length} cores\n`);
for (const file of selected) await print(file);

async function print(file: string): Promise<void> {
  const { title, run } = (await import(new URL(file, folder).href)) as Suite;
  const rows = await run();
  process.stdout.write(`\n## ${title}\n\n| what | first run | median | goal |\n|---|---|---|---|\n`);
  for (const row of rows) {
    const { text, missed } = goalOf(row);
    if (missed) process.exitCode = 1;
    process.stdout.write(
      `| ${row.name} | ${format(row.coldMs, row)} | ${format(row.medianMs, row)} | ${text}${missed ? ' (missed)' : ''} |\n`,
    );
  }
}

/** The text of a row's goal, and whether the median misses it. */
function goalOf(row: Row): { readonly text: string; readonly missed: boolean } {
  const { medianMs, goalMs, ratio } = row;
  if (goalMs !== undefined) return { text: format(goalMs, row), missed: medianMs > goalMs };
  if (ratio === undefined) return { text: '', missed: false };
  const { times, goal } = ratio;
  return { text: `${times.toFixed(1)} times Fairway’s time, at least ${goal}`, missed: times < goal };
}

function format(value: number, { unit = 'ms' }: Row): string {
  return `${value.toFixed(value < 10 ? 1 : 0)} ${unit}`;
}
