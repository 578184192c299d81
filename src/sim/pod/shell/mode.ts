// How a script is read: what happens with unsupported commands, and with those that fail.
import type { Statement } from '../process/statement.ts';
import type { UnsupportedSyntax } from './lex.ts';

/** Receives the reason why a command is not simulated. */
export type OnUnknown = (reason: string) => void;

export interface Mode {
  readonly onUnknown?: OnUnknown | undefined;
  /** The variables with a known value so far. Without it, as in a scenario, a variable that is not set is empty. */
  readonly known?: Set<string> | undefined;
  /** As after `set -e`. */
  exitsOnError: boolean;
}

/** The statement in the place of something that is not supported. Throws UnsupportedSyntax if that is not allowed. */
export function unknown({ onUnknown }: Mode, error: UnsupportedSyntax): Statement {
  if (onUnknown === undefined) throw error;
  onUnknown(error.message);
  return { kind: 'unknown' };
}

/**
 * The statement, which ends the script if it fails: `set -e`. A command in a condition or before && and || may fail. Lists inside of the
 * statement are translated on their own.
 */
export function exitingOnError(statement: Statement): Statement {
  switch (statement.kind) {
    case 'either':
      return { ...statement, second: exitingOnError(statement.second) };
    case 'sleep':
    case 'exit':
    case 'assign':
    case 'group':
    case 'not':
    case 'if':
    case 'loop':
      return statement;
    default:
      return { kind: 'either', first: statement, when: 'failure', second: { kind: 'exit', code: undefined } };
  }
}
