// Turns errors of the YAML parser into messages for people who edit rollouts.yml. The most frequent cause is an unquoted pattern that starts with
// `*` or `[`, for which the parser only reports an unresolved alias.
import type { Document, LineCounter, YAMLError } from 'yaml';
import type { Problem } from '../../std/errors.ts';

const quoteIt = 'quote the pattern';
/** One unclosed bracket can cause an error in every line after it. */
const maxProblems = 20;
const hints: ReadonlyMap<string, string> = new Map([
  ['TAB_AS_INDENT', 'indent with spaces'],
  ['BAD_INDENT', 'put all entries of one map into the same column'],
  ['TAG_RESOLVE_FAILED', 'remove the tag'],
  ['MISSING_CHAR', 'close the quote or bracket'],
]);

/** Syntax errors. If a line starts with an unquoted `*`, only that is reported, because it causes the parser's errors. */
export function syntaxProblems(
  text: string,
  documents: readonly Document[],
  lines: LineCounter,
  file: string | undefined,
): Problem[] {
  const base = { code: 'yaml-syntax', severity: 'error', ...(file === undefined ? {} : { file }) } as const;
  const oldEnd = text.search(/\r(?!\n)/);
  if (oldEnd !== -1) return [{ ...base, ...carriageReturn(text, oldEnd) }];
  const found = documents.flatMap((document) => [...document.errors, ...document.warnings]);
  if (found.length === 0) return [];
  const conflict = /^<{7} .*$/m.exec(text);
  if (conflict !== null && /^>{7} /m.test(text)) return [{ ...base, ...unmerged(text, conflict.index) }];
  const globs = starKeys(text).map(({ line, column, key }) => ({
    ...base,
    line,
    column,
    message: `\`*\` starts a YAML alias, so ${key} is not read as a pattern`,
    hint: `${quoteIt}, and in a regular expression write .${key}: ".${key}"`,
  }));
  if (globs.length > 0) return globs;
  // The parser reports deep nesting as a stack overflow, and then each bracket that it did not read as unclosed.
  const deep = found.find(({ message }) => message.startsWith('Maximum call stack'));
  if (deep !== undefined)
    return [
      {
        ...base,
        ...place(deep, lines),
        code: 'yaml-nesting',
        message: 'lists or maps are nested too deeply',
        hint: 'use at most 100 levels',
      },
    ];
  return firstOfEachPlace(found)
    .slice(0, maxProblems)
    .map((error) => ({ ...base, ...place(error, lines), ...explain(error, text) }));
}

/** Several unclosed brackets give the same error at the same place. */
function firstOfEachPlace(errors: readonly YAMLError[]): readonly YAMLError[] {
  return [...Map.groupBy(errors, ({ pos }) => pos[0]).values()].flatMap(([first]) => first ?? []);
}

/** YAML ends a line at a carriage return without a line feed; most other programs do not. */
function carriageReturn(text: string, at: number): Located {
  const message = 'a line ends with a carriage return without a line feed';
  return { line: lineOf(text, at), column: 1, message, hint: 'save the file with LF or CRLF line endings' };
}

function unmerged(text: string, at: number): Located {
  const message = 'the file has conflict markers of a merge';
  return {
    line: lineOf(text, at),
    column: 1,
    message,
    hint: 'resolve the conflict and remove the lines <<<<<<<, ======= and >>>>>>>',
  };
}

interface Located {
  readonly line: number;
  readonly column: number;
  readonly message: string;
  readonly hint: string;
}

function lineOf(text: string, at: number): number {
  return text.slice(0, at).split('\n').length;
}

function place({ pos }: YAMLError, lines: LineCounter): { line: number; column: number } {
  const { line, col } = lines.linePos(pos[0]);
  return { line, column: col };
}

function explain(error: YAMLError, text: string): { message: string; hint?: string } {
  const message = error.message.replace(/\s+/g, ' ');
  const lineStart = text.lastIndexOf('\n', error.pos[0] - 1) + 1;
  const bracket = /^\s*[[{&!|>%@`]/.test(text.slice(lineStart, error.pos[0] + 1));
  if (bracket && error.code === 'UNEXPECTED_TOKEN')
    return {
      message,
      hint: `${quoteIt}: without quotes, ${text.slice(lineStart).trim()[0]} has a special meaning in YAML`,
    };
  if (/^Flow (?:map|sequence) /.test(message))
    return { message, hint: 'close the bracket that is open here, or indent its content' };
  const hint = hints.get(error.code);
  return hint === undefined ? { message } : { message, hint };
}

function starKeys(text: string): { line: number; column: number; key: string }[] {
  return text.split('\n').flatMap((content, index) => {
    const match = /^(\s*)(\*[^\s:]*):(?:\s|$)/.exec(content);
    return match === null ? [] : [{ line: index + 1, column: (match[1] ?? '').length + 1, key: match[2] ?? '' }];
  });
}
