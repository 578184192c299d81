// Writes an error to stderr and returns its exit code. The error's class determines who can solve the problem (src/core/std/errors.ts).
import { CommanderError } from 'commander';
import { InvariantError, ManifestError, SpecError, TransientError, UsageError } from '../core/std/errors.ts';
import { escapeLines } from '../core/std/escape-controls.ts';
import type { ExitCode, Io } from './shared/io.ts';
import { writeLine, writeProblems } from './shared/print.ts';
import { describeSystemError } from './shared/system-error.ts';
import { version } from './shared/version.ts';
import { type Access, withAccess } from './shared/with-access.ts';

export function reportError(error: unknown, io: Io, access: Access = {}): number {
  // Commander has written its message. It also throws after it has printed help, with exit code 0.
  if (error instanceof CommanderError) return error.exitCode === 0 ? io.exitCode : 2;
  if (error instanceof SpecError || error instanceof ManifestError) {
    writeProblems(error.problems, io);
    return 2;
  }
  if (error instanceof UsageError || error instanceof TransientError) {
    writeLine(io.stderr, `error: ${error.message}`);
    // kubectl accepts only one context.
    const context = access.context?.includes(',') === true ? 'CONTEXT' : access.context;
    if (error.hint !== undefined) writeLine(io.stderr, `  hint: ${withAccess(error.hint, { ...access, context })}`);
    return error instanceof UsageError ? 2 : 69;
  }
  const systemError = describeSystemError(error);
  if (systemError === undefined) return reportBug(error, io);
  writeLine(io.stderr, `error: ${systemError.message}`);
  return systemError.code;
}

function reportBug(error: unknown, io: Io): ExitCode {
  const kind = error instanceof InvariantError ? 'broken invariant' : 'unexpected error';
  const text = error instanceof Error ? (error.stack ?? error.message) : String(error);
  io.stderr.write(
    `fairway ${version}: ${kind}: this is a bug in Fairway; please report it with the input\n${escapeLines(text)}\n`,
  );
  return 70;
}
