// The program of a simulated process. Steps of a scenario and shell scripts are both translated to these statements.
// A word is a list of parts that are expanded when the statement runs: text, variables, command output, arithmetic.
import { durationMs } from '../scenario/duration.ts';
import type { ScenarioExit, Step } from '../scenario/format.ts';

export type Statement =
  /** `holds`: traps run only after the sleep, as in a shell that waits for a command. */
  | { readonly kind: 'sleep'; readonly ms: number; readonly holds: boolean }
  | { readonly kind: 'write'; readonly path: Word; readonly text: Word; readonly append: boolean }
  /** `isAlwaysAllowed`: also on a read-only file system, as for the steps of a scenario. */
  | { readonly kind: 'touch'; readonly path: Word; readonly isAlwaysAllowed?: true }
  | { readonly kind: 'remove'; readonly path: Word; readonly force: boolean }
  | { readonly kind: 'print'; readonly text: Word }
  | { readonly kind: 'cat'; readonly path: Word }
  | { readonly kind: 'trap'; readonly signals: readonly string[]; readonly does: Trap }
  | {
      readonly kind: 'exit';
      readonly code: Word | undefined;
      readonly reason?: string | undefined;
      readonly message?: string | undefined;
    }
  /** The next program replaces the shell, and has none of its handlers. */
  | { readonly kind: 'exec' }
  | { readonly kind: 'status'; readonly code: number }
  /** A command that is not simulated: it takes no time and succeeds, and a loop around it ends. */
  | { readonly kind: 'unknown' }
  | { readonly kind: 'exists'; readonly path: Word; readonly negate: boolean }
  | { readonly kind: 'compare'; readonly left: Word; readonly operator: Comparison; readonly right: Word }
  | { readonly kind: 'assign'; readonly name: string; readonly value: Word }
  | { readonly kind: 'group'; readonly statements: readonly Statement[] }
  /** `sh -c` inside a script. Its `exit`, variables and traps end with it. */
  | { readonly kind: 'shell'; readonly statements: readonly Statement[] }
  | {
      readonly kind: 'either';
      readonly first: Statement;
      readonly when: 'success' | 'failure';
      readonly second: Statement;
    }
  | { readonly kind: 'not'; readonly inner: Statement }
  | {
      readonly kind: 'if';
      readonly test: readonly Statement[];
      readonly yes: readonly Statement[];
      readonly no: readonly Statement[];
    }
  | {
      readonly kind: 'loop';
      readonly test: readonly Statement[];
      readonly until: boolean;
      readonly body: readonly Statement[];
    };

export type Trap = 'ignore' | 'default' | readonly Statement[];
export type Comparison = '-eq' | '-ne' | '-lt' | '-le' | '-gt' | '-ge' | '=' | '!=';
export type Word = readonly Piece[];
export type Piece =
  | { readonly kind: 'text'; readonly text: string }
  | { readonly kind: 'variable'; readonly name: string }
  | { readonly kind: 'output'; readonly statements: readonly Statement[] }
  | { readonly kind: 'sum'; readonly terms: readonly { readonly sign: 1 | -1; readonly word: Word }[] };

/** A word that is only text. */
export function word(text: string): Word {
  return [{ kind: 'text', text }];
}

/** Parses a shell script. It is an argument, because the shell's parser imports this file. */
export type Shell = (script: string) => readonly Statement[];

/** The program of a scenario's steps. */
export function statementsOf(steps: readonly Step[], shell: Shell): readonly Statement[] {
  return steps.flatMap((step) => stepStatements(step, shell));
}

/** Runs until it receives any signal, then exits with 0: the default for a container whose behaviour is unknown. */
export const serve: readonly Statement[] = [
  { kind: 'trap', signals: ['*'], does: [{ kind: 'exit', code: word('0') }] },
  { kind: 'sleep', ms: Number.POSITIVE_INFINITY, holds: false },
];

/** Runs without a handler for any signal. */
export const waitForever: readonly Statement[] = [{ kind: 'sleep', ms: Number.POSITIVE_INFINITY, holds: true }];

/** Runs until KILL and ignores all other signals. */
export const ignoreSignals: readonly Statement[] = [{ kind: 'trap', signals: ['*'], does: 'ignore' }, ...waitForever];

function stepStatements(step: Step, shell: Shell): readonly Statement[] {
  if (step.sleep !== undefined) return [{ kind: 'sleep', ms: durationMs(step.sleep), holds: false }];
  if (step.busy !== undefined) return [{ kind: 'sleep', ms: durationMs(step.busy), holds: true }];
  if (step.touch !== undefined) return [{ kind: 'touch', path: word(step.touch), isAlwaysAllowed: true }];
  if (step.rm !== undefined) return [{ kind: 'remove', path: word(step.rm), force: true }];
  if (step.trap !== undefined) return trapStatements(step.trap, shell);
  if (step.exit !== undefined) return [exitStatement(step.exit)];
  if (step.repeat !== undefined)
    return [
      { kind: 'loop', test: [{ kind: 'status', code: 0 }], until: false, body: statementsOf(step.repeat, shell) },
    ];
  return shell(step.sh ?? '');
}

function trapStatements(traps: NonNullable<Step['trap']>, shell: Shell): readonly Statement[] {
  return Object.entries(traps).map(([signal, does]) => ({
    kind: 'trap',
    signals: [signalName(signal)],
    does: typeof does === 'string' ? does : statementsOf(does, shell),
  }));
}

function exitStatement(exit: ScenarioExit): Statement {
  if (typeof exit === 'number') return { kind: 'exit', code: word(String(exit)) };
  return { kind: 'exit', code: word(String(exit.code)), reason: exit.reason, message: exit.message };
}

const signalNames: Readonly<Record<string, string>> = {
  1: 'HUP',
  2: 'INT',
  3: 'QUIT',
  10: 'USR1',
  12: 'USR2',
  15: 'TERM',
};

/** The name without `SIG`: `TERM` for TERM, SIGTERM and 15. */
export function signalName(text: string): string {
  return signalNames[text] ?? text.replace(/^SIG/, '');
}

/** The number of a usual stop signal, such as `TERM`. Each of them ends a process that has no handler and is not PID 1. */
export function signalNumber(name: string): number | undefined {
  const found = Object.keys(signalNames).find((number) => signalNames[number] === name);
  return found === undefined ? undefined : Number(found);
}
