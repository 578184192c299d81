// The revision that a namespace should run: that of its hold, or else that of rollouts.yml.
import type { Assignment } from '../spec/index.ts';
import type { Hold } from './hold.ts';

/** Active holds by namespace. */
export type Holds = Pick<ReadonlyMap<string, Hold>, 'get'>;

export interface RevisionFacts {
  /** Undefined without rollouts.yml. */
  readonly rules: RevisionRules | undefined;
  readonly holds?: Holds | undefined;
  /** The revisions that injectors serve, without tags. If undefined, the caller must check the result itself. */
  readonly served: Pick<ReadonlySet<string>, 'has'> | undefined;
}

interface RevisionRules {
  readonly assignmentOf: (namespace: string) => Assignment;
  readonly isRetired: (revision: string) => boolean;
}

export interface WantedRevision {
  readonly revision: string;
  /** Set if the revision is that of a hold. */
  readonly hold?: Hold;
}

/** Undefined if neither a hold nor rollouts.yml gives the namespace a revision. */
export function wantedRevision(namespace: string, facts: RevisionFacts): WantedRevision | undefined {
  const hold = facts.holds?.get(namespace);
  if (hold !== undefined && whyIgnored(hold, facts) === undefined) return { revision: hold.revision, hold };
  const assignment = facts.rules?.assignmentOf(namespace);
  return assignment?.kind === 'assigned' ? { revision: assignment.revision } : undefined;
}

/** A hold cannot add a namespace to the mesh, and cannot choose a revision whose pods would get no sidecar. */
export function whyIgnored({ namespace, revision }: Hold, { rules, served }: RevisionFacts): string | undefined {
  if (rules?.assignmentOf(namespace).kind === 'outside') return 'rollouts.yml does not apply to the namespace';
  if (rules?.isRetired(revision) === true) return `revision ${revision} is retired`;
  return served?.has(revision) === false ? `no injector serves revision ${revision}` : undefined;
}
