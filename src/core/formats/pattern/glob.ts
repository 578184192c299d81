// Finds patterns that were probably meant as globs.
import type { ProblemDetails } from '../spec-file/index.ts';

/** A warning for `job*` or `team-?`: a pattern of letters, digits and dashes with `*` or `?`. */
export function globProblem(text: string): ProblemDetails | undefined {
  if (!/^[a-z0-9*?-]+$/.test(text) || !/[*?]/.test(text)) return undefined;
  const expression = text.replaceAll('*', '.*').replaceAll('?', '.');
  const message = `${JSON.stringify(text)} looks like a glob, but it is a regular expression`;
  return { code: 'pattern-glob', severity: 'warning', message, hint: `did you mean ${expression}?` };
}
