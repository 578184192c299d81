// The parts of the process that commands use: streams, environment, working folder, clock. They use no other part, so a test can run the
// whole command line in memory.
import type { Readable } from 'node:stream';
import type { Output } from './output.ts';

export interface Io {
  readonly stdin: Readable & { readonly isTTY?: boolean };
  /** Data. */
  readonly stdout: Output;
  /** Messages: warnings, notes, progress. */
  readonly stderr: Output;
  /** Width of the terminal that shows stdout; absent if stdout is a file or a pipe. */
  readonly columns?: number | undefined;
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly cwd: string;
  readonly nowMs: () => number;
  /** Set by servers: no copy replaces a `--config` that cannot be read. It could be older than the rules in their memory. */
  readonly needsCurrentConfig?: true;
  /** An ExitCode. Only `agent` sets another number: the status of its child. */
  exitCode: number;
}

/** 0 done, 1 differences or findings, 2 usage or invalid input, 69 unavailable, 70 a bug in Fairway. */
export type ExitCode = 0 | 1 | 2 | 69 | 70;
