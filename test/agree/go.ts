// Runs templates with Go's text/template, through the program in ./gotemplate.
import { spawnSync } from 'node:child_process';
import { goProgram } from '../rig/build.ts';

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

let program: string | undefined;

/** Go's result for each job. */
export function ask(jobs: readonly Job[]): readonly Answer[] {
  program ??= goProgram('agree/gotemplate');
  const input = jobs.map((job) => `${JSON.stringify(job)}\n`).join('');
  const run = spawnSync(program, { input, encoding: 'utf8', maxBuffer: 1 << 30 });
  if (run.status !== 0) throw new Error(`the Go program failed: ${run.stderr}`);
  return run.stdout
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as Answer);
}
