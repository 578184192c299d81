// Finds valid patterns that do not match what their author meant.
import { isNamespaceName, namespaceRule } from '../../std/object-name.ts';
import type { ProblemDetails } from '../spec-file/index.ts';
import { shortestName } from './language.ts';
import type { Pattern } from './pattern.ts';

/** A warning for `job*` or `team-?`: a pattern of letters, digits and dashes with `*` or `?`. Also for `shop|pay-*`. */
export function globProblem(pattern: string): ProblemDetails | undefined {
  const text = pattern.split('|').find((each) => /^[a-z0-9-]+\*$/.test(each)) ?? pattern;
  if (!/^[a-z0-9*?-]+$/.test(text) || !/[*?]/.test(text)) return undefined;
  const expression = text.replaceAll('*', '.*').replaceAll('?', '.');
  const message = `${JSON.stringify(text)} looks like a glob, but it is a regular expression`;
  return { code: 'pattern-glob', severity: 'warning', message, hint: `did you mean ${expression}?` };
}

/** Enough for usual patterns, and about a millisecond for the others. */
const maxWork = 20_000;

/** A problem for `Sandbox-.*` or `team_a`, which no namespace can be called. */
export function unmatchedProblem(pattern: Pattern): ProblemDetails | undefined {
  if (mayMatch(pattern)) return undefined;
  const message = `no namespace name matches ${JSON.stringify(pattern.text)}`;
  return { code: 'pattern-matches-nothing', message, hint: `a namespace has ${namespaceRule}` };
}

function mayMatch(pattern: Pattern): boolean {
  if (pattern.literal) return isNamespaceName(pattern.text);
  const { automaton } = pattern;
  let left = maxWork;
  return automaton === undefined || shortestName([automaton], [], (work) => (left -= work) > 0).kind !== 'none';
}
