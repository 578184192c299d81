// Checks the names of revisions in rollouts.yml.

import type { ProblemDetails } from '../../formats/spec-file/index.ts';
import { closest } from '../../std/closest.ts';
import { revisionNameProblem } from '../../std/revision-name.ts';
import type { Fleet } from '../fleet/index.ts';

/** The problem of a revision that no workload may get: it is not valid, not in fairway.yml, or retired. */
export function revisionTrouble(text: string, fleet: Fleet | undefined): ProblemDetails | undefined {
  const problem = revisionNameTrouble(text, fleet);
  if (problem !== undefined || fleet?.revisions?.get(text)?.retired !== true) return problem;
  const message = `revision ${JSON.stringify(text)} is retired in fairway.yml, so its pods would start without a sidecar`;
  return { code: 'revision-retired', message, hint: 'use another revision, or remove `retired` from fairway.yml' };
}

/** The problem of a revision that is not valid, or not in fairway.yml. */
export function revisionNameTrouble(text: string, fleet: Fleet | undefined): ProblemDetails | undefined {
  const problem = revisionNameProblem(text);
  if (problem !== undefined) return problem;
  const name = JSON.stringify(text);
  const known = fleet?.revisions;
  if (known === undefined || known.has(text)) return undefined;
  const near = closest(
    text,
    known.keys().filter((each) => known.get(each)?.retired !== true),
  );
  const hint =
    near === undefined
      ? 'add it to `revisions` of fairway.yml'
      : `did you mean ${near}? Otherwise add it to \`revisions\` of fairway.yml`;
  return { code: 'revision-unknown', message: `fairway.yml lists no revision ${name}`, hint };
}
