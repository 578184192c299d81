// Runs the statements that take no time: files, output, variables, traps, tests. `process.ts` runs the others.
import type { FileView } from './files.ts';
import { type Statement, signalName, type Trap, type Word } from './statement.ts';

/** The state of a simulated shell between two statements. */
export interface ShellState {
  readonly files: FileView;
  readonly traps: Map<string, Trap>;
  readonly variables: Map<string, string>;
  /** `$?` */
  status: number;
  /** The output of the current `$(…)`. */
  output: string | undefined;
  /** `misses`: tests and reads of files that do not exist. */
  readonly counts: Record<'statements' | 'waits' | 'reads' | 'misses' | 'changes' | 'unknown', number>;
  /** Runs the statements of a `$(…)` up to the first wait. */
  readonly runUntilWait: (statements: readonly Statement[]) => void;
}

/** Longer texts are cut, so that a variable that doubles in a loop does not exhaust the memory. */
const maxTextLength = 65_536;

export type SimpleStatement = Exclude<
  Statement,
  { readonly kind: 'sleep' | 'exit' | 'group' | 'shell' | 'either' | 'not' | 'if' | 'loop' }
>;

export function runSimple(shell: ShellState, statement: SimpleStatement): undefined {
  switch (statement.kind) {
    case 'touch':
    case 'write':
      return write(shell, statement);
    case 'remove':
      return remove(shell, statement);
    case 'print':
      print(shell, `${expand(shell, statement.text)}\n`);
      return done(shell, 0);
    case 'cat': {
      const path = expand(shell, statement.path);
      const text = shell.files.read(path);
      print(shell, text ?? '');
      return done(shell, countRead(shell, path, text !== undefined) ? 0 : 1);
    }
    case 'trap':
      for (const signal of statement.signals) change(shell, shell.traps, signalName(signal), statement.does);
      return done(shell, 0);
    case 'exec':
      for (const [signal, does] of shell.traps) if (does !== 'ignore') change(shell, shell.traps, signal, 'default');
      return undefined;
    case 'unknown':
      shell.counts.unknown++;
      return done(shell, 0);
    case 'status':
      return done(shell, statement.code);
    case 'exists': {
      const path = expand(shell, statement.path);
      return done(shell, countRead(shell, path, shell.files.exists(path)) === statement.negate ? 1 : 0);
    }
    case 'compare':
      return done(
        shell,
        compare(statement.operator, expand(shell, statement.left), expand(shell, statement.right)) ? 0 : 1,
      );
    default:
      change(shell, shell.variables, statement.name, expand(shell, statement.value));
      return undefined;
  }
}

function countRead({ counts, files }: ShellState, path: string, exists: boolean): boolean {
  counts.reads++;
  if (exists) return true;
  counts.misses++;
  files.missed?.add(path);
  return false;
}

// oxlint-disable-next-line eslint/max-params -- the arguments of Map.set
function change<T>(shell: ShellState, map: Map<string, T>, key: string, value: T): void {
  if (map.get(key) !== value) shell.counts.changes++;
  map.set(key, value);
}

function print(shell: ShellState, text: string): void {
  if (shell.output !== undefined) shell.output = cut(shell.output + text);
}

function cut(text: string): string {
  return text.length > maxTextLength ? text.slice(0, maxTextLength) : text;
}

function write(shell: ShellState, statement: Statement & { readonly kind: 'touch' | 'write' }): undefined {
  const path = expand(shell, statement.path);
  if (!('isAlwaysAllowed' in statement || shell.files.isWritable(path))) return done(shell, 1);
  const before = shell.files.read(path) ?? '';
  if (statement.kind === 'touch') shell.files.write(path, before);
  else shell.files.write(path, cut(`${statement.append ? before : ''}${expand(shell, statement.text)}\n`));
  return done(shell, 0);
}

function remove(shell: ShellState, statement: Statement & { readonly kind: 'remove' }): undefined {
  shell.counts.reads++;
  const path = expand(shell, statement.path);
  const status = statement.force || shell.files.exists(path) ? 0 : 1;
  shell.files.remove(path);
  return done(shell, status);
}

/** The text of a word. */
export function expand(shell: ShellState, text: Word): string {
  const pieces = text.map((piece) => {
    switch (piece.kind) {
      case 'text':
        return piece.text;
      case 'variable':
        return shell.variables.get(piece.name) ?? '';
      case 'output':
        return outputOf(shell, piece.statements);
      default:
        return String(piece.terms.reduce((sum, { sign, word }) => sum + sign * Number(expand(shell, word)), 0));
    }
  });
  return cut(pieces.join(''));
}

/** The output of `$(…)`. Only the statements up to the first wait are run. */
function outputOf(shell: ShellState, statements: readonly Statement[]): string {
  const { output: saved, counts } = shell;
  const { waits } = counts;
  shell.output = '';
  shell.runUntilWait(statements);
  const { output } = shell;
  shell.output = saved;
  counts.waits = waits;
  return output.replace(/\n+$/, '');
}

function compare(
  operator: (Statement & { readonly kind: 'compare' })['operator'],
  left: string,
  right: string,
): boolean {
  switch (operator) {
    case '=':
      return left === right;
    case '!=':
      return left !== right;
    case '-eq':
      return Number(left) === Number(right);
    case '-ne':
      return Number(left) !== Number(right);
    case '-lt':
      return Number(left) < Number(right);
    case '-le':
      return Number(left) <= Number(right);
    case '-gt':
      return Number(left) > Number(right);
    default:
      return Number(left) >= Number(right);
  }
}

/** Sets `$?`. */
export function done(shell: ShellState, status: number): undefined {
  shell.status = status;
  return undefined;
}
