// The warning that replaces the result of a check if the API server fails.
import { type Problem, TransientError } from '../../core/std/errors.ts';

export const skippedCode = 'check-skipped';

/** Why a request has failed. */
export interface Failure {
  readonly message: string;
  readonly hint?: string | undefined;
}

export function skippedCheck({ message, hint }: Failure): Problem {
  const usual = 'repeat the command when the API server answers again';
  return { code: skippedCode, severity: 'warning', message: `a check was skipped: ${message}`, hint: hint ?? usual };
}

/** For `catch`, so that a rollback goes on. @throws errors other than a TransientError */
export function skipIfTransient(error: unknown): readonly Problem[] {
  if (!(error instanceof TransientError)) throw error;
  return [skippedCheck(error)];
}
