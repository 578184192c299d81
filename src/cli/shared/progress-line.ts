// The last line of a terminal, which shows the progress of long work.
import type { Io } from './io.ts';

/** Replaces the line; '' clears it. It writes nothing to a file or a pipe. */
export function showProgress({ columns, stdout }: Pick<Io, 'columns' | 'stdout'>, text: string): void {
  if (columns !== undefined) stdout.write(`\r\u001b[K${text.slice(0, columns - 1)}`);
}
