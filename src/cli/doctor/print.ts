// The findings as text: those that differ only in their object and hint are one line, with their number and a few names.
import { formatProblem, type Problem } from '../../core/std/errors.ts';
import { listNames } from '../../core/std/list-names.ts';

export function findingsText(problems: readonly Problem[]): string {
  if (problems.length === 0) return 'nothing found\n';
  const groups = Map.groupBy(problems, (problem) => JSON.stringify({ ...problem, path: '', hint: '' }));
  return [...groups.values()]
    .flatMap(byHint)
    .map((problem) => `${formatProblem(problem)}\n`)
    .join('');
}

/** More different hints than this are not printed. */
const mostHints = 3;

function byHint(alike: readonly Problem[]): readonly Problem[] {
  const groups = Array.from(Map.groupBy(alike, ({ hint }) => hint).values(), joined);
  if (groups.length <= mostHints) return groups;
  const [{ path, hint }] = alike as readonly [Problem];
  return [{ ...joined(alike), hint: `for ${path}, ${hint}; -o json has the hints of the others` }];
}

function joined(alike: readonly Problem[]): Problem {
  const [first] = alike as readonly [Problem];
  if (alike.length === 1) return first;
  return {
    ...first,
    path: `${alike.length} times (${listNames(
      alike.map(({ path = '' }) => path),
      3,
    )})`,
  };
}
