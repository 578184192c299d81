// Runs templates with Go's text/template: builds the program in ./gotemplate once per test run.
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after } from 'node:test';
import { goEnvironment, goFlags } from './go-settings.ts';

export interface Job {
  readonly template?: string;
  readonly data?: unknown;
  readonly missingKey?: string;
  readonly sprig?: boolean;
  readonly yaml?: string;
}

export interface Answer {
  readonly out: string;
  readonly error?: string;
}

const folder = mkdtempSync(join(tmpdir(), 'fairway-gotemplate-'));
after(() => rmSync(folder, { recursive: true }));
let program: string | undefined;

/** Go's result for each job. */
export function ask(jobs: readonly Job[]): readonly Answer[] {
  program ??= build();
  const input = jobs.map((job) => `${JSON.stringify(job)}\n`).join('');
  const run = spawnSync(program, { input, encoding: 'utf8', maxBuffer: 1 << 30 });
  if (run.status !== 0) throw new Error(`the Go program failed: ${run.stderr}`);
  return run.stdout
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as Answer);
}

function build(): string {
  const file = join(folder, 'gotemplate');
  const result = spawnSync('go', ['build', ...goFlags, '-o', file, '.'], {
    env: goEnvironment,
    cwd: join(import.meta.dirname, 'gotemplate'),
    encoding: 'utf8',
  });
  if (result.status !== 0) throw new Error(`go build failed: ${result.stderr || result.error?.message}`);
  return file;
}
