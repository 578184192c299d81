// Turns errors of system calls (a full disk, a missing permission) into messages. They are not bugs, so no stack trace is printed.
import { TransientError, UsageError } from '../../core/std/errors.ts';

/** Errors that the user can solve with another path or other permissions. The rest, such as a full disk, may be temporary. */
const usageCodes: ReadonlySet<string> = new Set(
  'ENOENT ENOTDIR EISDIR ELOOP EACCES EPERM EROFS ENAMETOOLONG EEXIST EINVAL EXDEV'.split(' '),
);

export interface SystemError {
  readonly message: string;
  readonly code: 2 | 69;
}

/** An error of a system call as a message and an exit code; undefined for any other error. */
export function describeSystemError(error: unknown): SystemError | undefined {
  if (!(error instanceof Error)) return undefined;
  const { syscall, path } = error as NodeJS.ErrnoException;
  return describeFailure(error, path === undefined ? `${syscall}` : `${syscall} ${path}`);
}

/** The same with a description of the failed action: `cannot read rollouts.yml: permission denied (EACCES)`. */
export function describeFailure(error: unknown, action: string): SystemError | undefined {
  if (!(error instanceof Error)) return undefined;
  const { code, syscall, message } = error as NodeJS.ErrnoException;
  if (code === undefined || syscall === undefined || !/^E[A-Z0-9]+$/.test(code)) return undefined;
  if (code === 'EISDIR') return { message: `cannot ${action}: it is a folder`, code: 2 };
  const words = message.split(`${code}: `).at(-1)?.split(`, ${syscall}`)[0] ?? message;
  return { message: `cannot ${action}: ${words} (${code})`, code: usageCodes.has(code) ? 2 : 69 };
}

/** The UsageError or TransientError to throw instead of an error of a system call. Other errors are returned unchanged. */
export function systemFailure(error: unknown, action: string): unknown {
  const failure = describeFailure(error, action);
  if (failure === undefined) return error;
  const { message, code } = failure;
  return code === 2 ? new UsageError(message, { cause: error }) : new TransientError(message, { cause: error });
}
