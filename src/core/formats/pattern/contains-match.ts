// Expressions of Istio's configuration, which match any part of a text, unlike patterns of namespaces.
import { RE2JS, RE2JSSyntaxException } from 're2js';

/** With all repetitions written out. */
const maxLength = 1024;

/** Classes of Unicode, and ranges that end outside of ASCII, can have many thousands of characters. */
const beyondAscii = /\\[pP]|\\x\{|[^ -~]/;

/** False for an invalid expression, which the API server rejects. Undefined for one that could take long to compile. */
export function containsMatch(expression: string, text: string): boolean | undefined {
  if (isCostly(expression)) return undefined;
  try {
    return RE2JS.compile(expression).matcher(text).find();
  } catch (error) {
    if (error instanceof RE2JSSyntaxException) return false;
    throw error;
  }
}

/** Assumes the worst case, in which each count repeats the whole expression. */
function isCostly(expression: string): boolean {
  if (expression.length > maxLength || beyondAscii.test(expression)) return true;
  const counts = Array.from(expression.matchAll(/(\d+),?\}/g), ([, count]) => Math.max(1, Number(count)));
  return counts.reduce((length, count) => length * count, expression.length) > maxLength;
}
