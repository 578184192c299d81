// Splits a shell script into words, operators, redirections and line ends. Throws UnsupportedSyntax for syntax that the
// simulated shell does not implement.
import type { Piece, Word } from '../process/statement.ts';

export type Token =
  | {
      readonly token: 'word';
      readonly word: Word;
      /** The source text, with its quotes: a quoted word is never a keyword. */
      readonly bare: string;
    }
  | { readonly token: 'operator'; readonly text: string }
  | { readonly token: 'redirect'; readonly text: string };

/** The simulated shell does not implement this syntax. The message is the reason, without a subject. */
export class UnsupportedSyntax extends Error {}

/** Parses the script of a `$(…)`; the parser passes it, because it imports this file. */
export type ParseSubstitution = (script: string) => Piece;

const operators = ['&&', '||', ';;', ';', '&', '|', '(', ')', '\n'];

export const keywords = [
  'if',
  'then',
  'elif',
  'else',
  'fi',
  'while',
  'until',
  'do',
  'done',
  'for',
  'in',
  '{',
  '}',
  '!',
  'case',
  'esac',
  'function',
  'select',
];

/** A token in messages. */
export function textOf(token: Token | undefined): string {
  if (token === undefined) return 'end';
  return token.token === 'word' ? token.bare : JSON.stringify(token.text);
}

/** The tokens of a script. */
export function tokensOf(script: string, parseSubstitution: ParseSubstitution): readonly Token[] {
  const reader: Reader = { script, at: 0, parseSubstitution };
  const tokens: Token[] = [];
  for (;;) {
    skipBlanks(reader);
    if (reader.at >= script.length) return tokens;
    tokens.push(redirect(reader) ?? operator(reader) ?? wordToken(reader));
  }
}

interface Reader {
  readonly script: string;
  readonly parseSubstitution: ParseSubstitution;
  at: number;
}

function skipBlanks(reader: Reader): void {
  const found = /^(?:[ \t]|\\\n|#[^\n]*)+/.exec(reader.script.slice(reader.at));
  reader.at += found?.[0].length ?? 0;
}

function redirect(reader: Reader): Token | undefined {
  const found = /^(?:[012]?>>?(?:&[012])?|&>|<)/.exec(reader.script.slice(reader.at));
  if (found === null) return undefined;
  reader.at += found[0].length;
  return { token: 'redirect', text: found[0] };
}

function operator(reader: Reader): Token | undefined {
  const text = operators.find((candidate) => reader.script.startsWith(candidate, reader.at));
  if (text === undefined) return undefined;
  reader.at += text.length;
  return { token: 'operator', text: text === '\n' ? ';' : text };
}

function wordToken(reader: Reader): Token {
  const from = reader.at;
  const pieces: Piece[] = [];
  while (reader.at < reader.script.length && !/[\s;&|()<>]/.test(peek(reader))) pieces.push(...piece(reader));
  if (reader.at === from) throw new UnsupportedSyntax(`unexpected ${JSON.stringify(peek(reader))}`);
  return { token: 'word', word: pieces, bare: reader.script.slice(from, reader.at) };
}

function peek(reader: Reader): string {
  return reader.script[reader.at] ?? '';
}

function piece(reader: Reader): readonly Piece[] {
  switch (peek(reader)) {
    case "'":
      return [{ kind: 'text', text: until(reader, "'") }];
    case '"':
      return quoted(reader);
    case '\\':
      reader.at += 2;
      return [{ kind: 'text', text: reader.script[reader.at - 1] ?? '' }];
    case '$':
      return [dollar(reader)];
    case '`':
      throw new UnsupportedSyntax('backquotes are not supported');
    default:
      reader.at++;
      return [{ kind: 'text', text: reader.script[reader.at - 1] ?? '' }];
  }
}

/** The text between two equal quotes; the reader is at the first one. */
function until(reader: Reader, quote: string): string {
  const end = reader.script.indexOf(quote, reader.at + 1);
  if (end === -1) throw new UnsupportedSyntax(`missing closing ${quote}`);
  const text = reader.script.slice(reader.at + 1, end);
  reader.at = end + 1;
  return text;
}

function quoted(reader: Reader): readonly Piece[] {
  const pieces: Piece[] = [{ kind: 'text', text: '' }];
  reader.at++;
  while (peek(reader) !== '"') {
    if (reader.at >= reader.script.length) throw new UnsupportedSyntax('missing closing "');
    if (peek(reader) === '$') pieces.push(dollar(reader));
    else {
      if (peek(reader) === '\\' && '"$\\`'.includes(reader.script[reader.at + 1] ?? '')) reader.at++;
      pieces.push({ kind: 'text', text: peek(reader) });
      reader.at++;
    }
  }
  reader.at++;
  return pieces;
}

function dollar(reader: Reader): Piece {
  const rest = reader.script.slice(reader.at);
  if (rest.startsWith('$((')) return sum(balanced(reader, '$((', '))'));
  if (rest.startsWith('$(')) return reader.parseSubstitution(balanced(reader, '$(', ')'));
  const found = /^\$(?:([A-Za-z_]\w*)|\{([A-Za-z_]\w*)\})/.exec(rest);
  if (found === null) throw new UnsupportedSyntax(`unsupported expansion: ${rest.slice(0, 8)}`);
  reader.at += found[0].length;
  return { kind: 'variable', name: found[1] ?? found[2] ?? '' };
}

/** The text between `open` and its matching `close`. */
function balanced(reader: Reader, open: string, close: string): string {
  const from = reader.at + open.length;
  let depth = 0;
  for (let at = from; at < reader.script.length; at++) {
    if (depth === 0 && reader.script.startsWith(close, at)) {
      reader.at = at + close.length;
      return reader.script.slice(from, at);
    }
    if (reader.script[at] === '(') depth++;
    if (reader.script[at] === ')') depth--;
  }
  throw new UnsupportedSyntax(`missing closing ${close}`);
}

function sum(text: string): Piece {
  if (!/^\s*\$?\w+(?:\s*[-+]\s*\$?\w+)*\s*$/.test(text))
    throw new UnsupportedSyntax('arithmetic supports only + and -');
  const terms = [...text.matchAll(/([-+]?)\s*\$?(\w+)/g)].map(([, sign, operand = '']) => ({
    sign: sign === '-' ? (-1 as const) : (1 as const),
    word: [
      /^\d/.test(operand) ? ({ kind: 'text', text: operand } as const) : ({ kind: 'variable', name: operand } as const),
    ],
  }));
  return { kind: 'sum', terms };
}

/** Whether a shell may make several words of one: outside of quotes it has braces, a pattern, a variable or a command. */
export function mayExpand(source: string): boolean {
  return /[{*?[$]/.test(source.replaceAll(/\\.|'[^']*'|"(?:[^"\\]|\\.)*"/gs, ''));
}
