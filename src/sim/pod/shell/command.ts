// Translates the command line of a container, hook or probe to a simulated program, if the simulated shell supports it.
import { type Statement, word } from '../process/statement.ts';
import { commandStatement } from './commands.ts';
import { UnsupportedSyntax } from './lex.ts';
import type { Mode } from './mode.ts';
import { parseShell } from './parse.ts';

export type ParsedCommand =
  | { readonly kind: 'supported'; readonly statements: readonly Statement[] }
  | { readonly kind: 'unsupported'; readonly reason: string };

/** Arguments are not expanded; only a script behind `sh -c` is. `mode`: see `parseShell`. */
export function parseCommand(command: readonly string[], mode: Partial<Mode> = {}): ParsedCommand {
  const [name, ...args] = command;
  if (name === undefined) return { kind: 'unsupported', reason: 'no command' };
  try {
    const parseScript = (text: string, exitsOnError = false) => parseShell(text, { ...mode, exitsOnError });
    const statement = commandStatement(name, { args: args.map(word), output: undefined, parseScript });
    return { kind: 'supported', statements: [statement] };
  } catch (error) {
    if (!(error instanceof UnsupportedSyntax)) throw error;
    return { kind: 'unsupported', reason: error.message };
  }
}
