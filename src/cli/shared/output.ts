// Writes to stdout and stderr synchronously. Node's own streams take 4 ms to load. A full disk ends the process. If the reader of a pipe is gone,
// the command continues without output, so that its exit code stays right.
import { fstatSync, writeSync } from 'node:fs';
import { describeSystemError } from './system-error.ts';

/** The part of a stream that commands use. */
export interface Output {
  readonly write: (data: string | Uint8Array, done?: () => void) => unknown;
  /** Resolves when the reader of the pipe is gone (`| head`). A command whose output has no end must then end. */
  readonly readerGone?: Promise<void>;
}

const [standardOutput, standardError] = [1, 2];
const idle = new Int32Array(new SharedArrayBuffer(4));

export function processOutputs(): { readonly stdout: Output; readonly stderr: Output } {
  return { stdout: outputTo(standardOutput), stderr: outputTo(standardError) };
}

const minColumns = 20;

/** The terminal's width, if it is known. Node's stream is loaded only if stdout may be a terminal. */
export function terminalColumns(): number | undefined {
  if (!fstatSync(standardOutput).isCharacterDevice()) return undefined;
  const { columns } = process.stdout as { readonly columns?: number };
  return columns === undefined || columns === 0 ? undefined : Math.max(columns, minColumns);
}

export function outputTo(file: number): Output {
  const { promise: readerGone, resolve: noteReaderGone } = Promise.withResolvers<void>();
  let isClosed = false;
  return {
    readerGone,
    write(data, done) {
      try {
        if (!isClosed) writeFully(file, typeof data === 'string' ? Buffer.from(data) : data);
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== 'EPIPE') exitAfter(error, file);
        isClosed = true;
        noteReaderGone();
      }
      done?.();
    },
  };
}

function writeFully(file: number, bytes: Uint8Array): void {
  for (let at = 0; at < bytes.length;) {
    try {
      at += writeSync(file, bytes, at);
    } catch (error) {
      // The pipe is full, and another process made it non-blocking. Wait 1 ms for its reader.
      if ((error as NodeJS.ErrnoException).code !== 'EAGAIN') throw error;
      Atomics.wait(idle, 0, 0, 1);
    }
  }
}

function exitAfter(error: unknown, file: number): never {
  const systemError = describeSystemError(error);
  if (systemError === undefined) throw error;
  if (file !== standardError) outputTo(standardError).write(`error: ${systemError.message}\n`);
  process.exit(69);
}
