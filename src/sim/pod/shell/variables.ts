// Follows which variables of a script have a known value. Any other variable may come from a ConfigMap or from the image.
import type { Statement, Word } from '../process/statement.ts';
import { UnsupportedSyntax } from './lex.ts';

/**
 * Updates `known` with the assignments of a simple command. Throws UnsupportedSyntax if the command compares an unknown value, or
 * exits with it. Printing such a value does not change what a script does.
 */
export function followVariables(statement: Statement, known: Set<string>): void {
  if (statement.kind === 'not') return followVariables(statement.inner, known);
  for (const each of statement.kind === 'group' ? statement.statements : [statement]) {
    if (each.kind !== 'assign') continue;
    if (firstUnknown(each.value, known) === undefined) known.add(each.name);
    else known.delete(each.name);
  }
  const name = firstUnknown(decidingWord(statement), known);
  if (name !== undefined) throw new UnsupportedSyntax(`the value of ${name} is not in the manifest`);
}

function decidingWord(statement: Statement): Word {
  if (statement.kind === 'compare') return [...statement.left, ...statement.right];
  return statement.kind === 'exit' ? (statement.code ?? []) : [];
}

function firstUnknown(word: Word, known: ReadonlySet<string>): string | undefined {
  return namesIn(word).find((name) => !known.has(name));
}

function namesIn(word: Word): readonly string[] {
  return word.flatMap((piece) => {
    if (piece.kind === 'sum') return piece.terms.flatMap((term) => namesIn(term.word));
    if (piece.kind === 'output') return piece.statements.flatMap(printedNames);
    return piece.kind === 'variable' ? [piece.name] : [];
  });
}

function printedNames(statement: Statement): readonly string[] {
  if (statement.kind === 'either') return [statement.first, statement.second].flatMap(printedNames);
  return statement.kind === 'print' ? namesIn(statement.text) : [];
}
