// The commands of the simulated shell. To add one: a row in `commands`, its name in docs/reference/scenario.md, a test.
import { type Comparison, type Statement, signalName, type Word, word } from '../process/statement.ts';
import { type Token, UnsupportedSyntax } from './lex.ts';

/** One command without its assignments and redirections. */
interface Call {
  readonly args: readonly Word[];
  /** The file that receives standard output; undefined: the output is discarded. */
  readonly output: { readonly path: Word; readonly append: boolean } | undefined;
  /** Parses a script inside the command, as in `trap` and `sh -c`. By default, it inherits `set -e`. */
  readonly parseScript: (text: string, exitsOnError?: boolean) => readonly Statement[];
}

/** Translates a simple command, such as `touch /x` or `a=1`. Throws UnsupportedSyntax. */
export function simpleCommand(tokens: readonly Token[], parseScript: Call['parseScript']): Statement {
  const { words, output } = redirected(tokens);
  if (words.length === 0) return truncated({ output }, 0);
  const assignments = leadingAssignments(words);
  if (assignments.length === words.length) return { kind: 'group', statements: assignments };
  if (assignments.length > 0) throw new UnsupportedSyntax('a variable assignment before a command is not supported');
  const [name, ...args] = words.map(({ word: value }) => value);
  return commandStatement(literal(name ?? []), { args, output, parseScript });
}

/** Translates the command with this name. */
export function commandStatement(name: string, call: Call): Statement {
  const known = commands.get(name.replace(/^\/(?:busybox|(?:usr\/(?:local\/)?)?bin)\//, ''));
  if (known === undefined) throw new UnsupportedSyntax(`unknown command ${JSON.stringify(name)}`);
  return known(call);
}

type WordToken = Extract<Token, { token: 'word' }>;

function redirected(tokens: readonly Token[]): {
  readonly words: readonly WordToken[];
  readonly output: Call['output'];
} {
  const words: WordToken[] = [];
  let output: Call['output'];
  for (let index = 0; index < tokens.length; index++) {
    const token = tokens[index];
    if (token?.token === 'word') words.push(token);
    if (token?.token === 'redirect' && token.text === '&>') throw new UnsupportedSyntax('&> depends on the shell');
    if (token?.token !== 'redirect' || token.text.includes('&')) continue;
    const target = tokens[++index];
    if (target?.token !== 'word') throw new UnsupportedSyntax('redirection without a file');
    if (token.text === '<') throw new UnsupportedSyntax('input redirection is not supported');
    if (literalOr(target.word, '') !== '/dev/null' && !token.text.startsWith('2'))
      output = { path: target.word, append: token.text.includes('>>') };
  }
  return { words, output };
}

function leadingAssignments(words: readonly WordToken[]): readonly Statement[] {
  const statements: Statement[] = [];
  for (const { bare, word: value } of words) {
    const name = /^([A-Za-z_]\w*)=/.exec(bare)?.[1];
    if (name === undefined) break;
    statements.push({ kind: 'assign', name, value: afterEquals(value, name.length + 1) });
  }
  return statements;
}

/** The word without its first `count` characters, which are plain text. */
function afterEquals(value: Word, count: number): Word {
  let remaining = count;
  return value.flatMap((piece) => {
    if (piece.kind !== 'text' || remaining === 0) return [piece];
    const text = piece.text.slice(remaining);
    remaining -= piece.text.length - text.length;
    return text === '' ? [] : [{ kind: 'text' as const, text }];
  });
}

/** The text of a word that must not have expansions. */
function literal(value: Word): string {
  return literalOr(value, undefined) ?? unsupported('a variable is not supported here');
}

function literalOr<T>(value: Word, otherwise: T): string | T {
  return value.every(({ kind }) => kind === 'text')
    ? value.map((piece) => (piece.kind === 'text' ? piece.text : '')).join('')
    : otherwise;
}

function unsupported(reason: string): never {
  throw new UnsupportedSyntax(reason);
}

/** Prints 0. The empty variable makes its value unknown, so that a comparison with it is not simulated. */
const unknownDate: Word = [...word('0'), { kind: 'variable', name: '$(date)' }];

const ok: Statement = { kind: 'status', code: 0 };

const commands: ReadonlyMap<string, (call: Call) => Statement> = new Map<string, (call: Call) => Statement>([
  [':', (call) => truncated(call, 0)],
  ['true', (call) => truncated(call, 0)],
  ['false', () => ({ kind: 'status', code: 1 })],
  ['sleep', sleep],
  ['exit', ({ args: [code] }) => ({ kind: 'exit', code })],
  ['touch', ({ args }) => each(paths(args), (path) => ({ kind: 'touch', path }))],
  ['rm', remove],
  // The image may have the folder already, so this succeeds on a read-only file system too.
  ['mkdir', ({ args }) => each(paths(args), (path) => ({ kind: 'touch', path, isAlwaysAllowed: true }))],
  ['echo', print],
  ['printf', print],
  ['date', (call) => print({ ...call, args: [unknownDate] })],
  [
    'cat',
    ({ args, output }) =>
      output === undefined
        ? each(args, (path) => ({ kind: 'cat', path }))
        : unsupported('cat into a file is not supported'),
  ],
  ['ls', ({ args }) => each(paths(args), (path) => ({ kind: 'exists', path, negate: false }))],
  ['test', ({ args }) => test(args)],
  ['[', ({ args }) => (literalOr(args.at(-1) ?? [], '') === ']' ? test(args.slice(0, -1)) : unsupported('missing ]'))],
  ['trap', trap],
  ['export', (call) => ({ kind: 'group', statements: call.args.map(exported) })],
  [
    'set',
    ({ args }) =>
      args.every((arg) => /^(?:-[euxo]+|\+[xu]+|pipefail)$/.test(literal(arg)))
        ? ok
        : unsupported('set supports only -e, -u, -x and -o pipefail'),
  ],
  [
    'exec',
    (call) => ({ kind: 'group', statements: [{ kind: 'exec' }, wrapped(call), { kind: 'exit', code: undefined }] }),
  ],
  [
    'pilot-agent',
    ({ args }) => (literalOr(args[0] ?? [], '') === 'request' ? ok : unsupported('unknown command "pilot-agent"')),
  ],
  ['env', wrapped],
  ['busybox', wrapped],
  ['sh', nested],
  ['bash', nested],
  ['ash', nested],
]);

function truncated(call: Pick<Call, 'output'>, code: number): Statement {
  return call.output === undefined
    ? { kind: 'status', code }
    : { kind: 'write', path: call.output.path, text: word(''), append: call.output.append };
}

/** GNU's and BusyBox's sleep add up their arguments. */
function sleep({ args: [first = [], ...others] }: Call): Statement {
  const ms = [first, ...others].reduce((sum, amount) => sum + sleepMs(literal(amount)), 0);
  return { kind: 'sleep', ms, holds: true };
}

function sleepMs(text: string): number {
  const found = /^(\d+(?:\.\d*)?|\.\d+)([smhd]?)$/.exec(text);
  if (text === 'infinity' || text === 'inf') return Number.POSITIVE_INFINITY;
  if (found === null) throw new UnsupportedSyntax(`sleep does not support ${JSON.stringify(text)}`);
  const unit = { '': 1, s: 1, m: 60, h: 3600, d: 86_400 }[found[2] ?? ''] ?? 1;
  return Math.round(Number(found[1]) * unit * 1000);
}

/** The arguments that are not flags. */
function paths(args: readonly Word[]): readonly Word[] {
  return args.filter((arg) => !literalOr(arg, '').startsWith('-'));
}

/** One statement for each argument. */
function each(args: readonly Word[], statementOf: (arg: Word) => Statement): Statement {
  const [first, ...rest] = args.map(statementOf);
  if (first === undefined) throw new UnsupportedSyntax('missing argument');
  return rest.length === 0 ? first : { kind: 'group', statements: [first, ...rest] };
}

function remove({ args }: Call): Statement {
  const force = args.some((arg) => /^-\w*f/.test(literalOr(arg, '')));
  return each(paths(args), (path) => ({ kind: 'remove', path, force }));
}

function print({ args, output }: Call): Statement {
  const spaced = args.flatMap((arg, index): Word => (index === 0 ? arg : [...word(' '), ...arg]));
  return output === undefined
    ? { kind: 'print', text: spaced }
    : { kind: 'write', path: output.path, text: spaced, append: output.append };
}

const comparisons: readonly string[] = ['-eq', '-ne', '-lt', '-le', '-gt', '-ge', '=', '!='];

function test(args: readonly Word[]): Statement {
  const [first = [], second = [], third = []] = args;
  if (args.length > 5) throw new UnsupportedSyntax('unsupported test expression');
  if (literalOr(first, '') === '!') return { kind: 'not', inner: test(args.slice(1)) };
  if (args.length === 2 && literalOr(first, '') === '-s')
    return {
      kind: 'compare',
      left: [{ kind: 'output', statements: [{ kind: 'cat', path: second }] }],
      operator: '!=',
      right: [],
    };
  if (args.length === 2 && ['-f', '-e', '-d'].includes(literalOr(first, '')))
    return { kind: 'exists', path: second, negate: false };
  if (args.length === 2 && ['-n', '-z'].includes(literalOr(first, '')))
    return { kind: 'compare', left: second, operator: literal(first) === '-n' ? '!=' : '=', right: [] };
  const operator = literalOr(second, '').replace(/^==$/, '=');
  if (args.length !== 3 || !comparisons.includes(operator)) throw new UnsupportedSyntax('unsupported test expression');
  return { kind: 'compare', left: first, operator: operator as Comparison, right: third };
}

function trap({ args, parseScript }: Call): Statement {
  const [body = [], ...signals] = args;
  const text = literal(body);
  const names = signals.map((signal) => signalName(literal(signal).toUpperCase()));
  if (names.length === 0) throw new UnsupportedSyntax('trap without a signal');
  if (names.some((name) => name === 'EXIT' || name === '0'))
    throw new UnsupportedSyntax('trap for EXIT is not supported');
  if (text === '-') return { kind: 'trap', signals: names, does: 'default' };
  return { kind: 'trap', signals: names, does: text === '' ? 'ignore' : parseScript(text) };
}

function exported(arg: Word): Statement {
  const first = arg.findIndex((piece) => piece.kind === 'text' && piece.text === '=');
  if (first <= 0) throw new UnsupportedSyntax('export without a value is not supported');
  return { kind: 'assign', name: literal(arg.slice(0, first)), value: arg.slice(first + 1) };
}

/** The command in the arguments of another one, such as `env sleep 5`. */
function wrapped(call: Call): Statement {
  return commandStatement(literal(call.args[0] ?? []), { ...call, args: call.args.slice(1) });
}

function nested({ args, parseScript }: Call): Statement {
  const scriptAt = args.findIndex((arg) => /^-[a-z]*c$/.test(literalOr(arg, ''))) + 1;
  const flags = args.slice(0, scriptAt).map(literal).join(' ');
  if (!/^(?:-[eilux]*o \w+ |-[eilux]+ |--[a-z]+ )*-[eilux]*c$/.test(flags) || args.length !== scriptAt + 1)
    throw new UnsupportedSyntax('a shell is supported only as sh -c SCRIPT');
  return {
    kind: 'shell',
    statements: parseScript(literal(args[scriptAt] ?? []), /(?:^| )-[a-z]*e| errexit/.test(flags)),
  };
}
