// Limits the warnings about objects that lose a workload, because each move keeps them, and a tenant can write thousands of selectors.
import type { Problem } from '../../std/errors.ts';
import { pluralize } from '../../std/pluralize.ts';
import {
  type ChangedPods,
  discoveryKind,
  type LostSelection,
  type ProxyVersions,
  type Selecting,
  withoutForeign,
} from '../../workload/index.ts';
import { lostProblem } from './selecting-findings.ts';

type Loss = LostSelection<Selecting, ChangedPods>;

const mostOfCode = 20;

/**
 * Each code has its own limit, so that warnings cannot hide the reason for a refusal.
 * The last problem of a code says how many are left out.
 */
export function firstLosses(lost: readonly Loss[], versions: ProxyVersions, pods: string): readonly Problem[] {
  const sorted = [0, 1, 2].flatMap((rank) => lost.filter((each) => rankOf(each) === rank));
  const problems = sorted.map((each) => lostProblem(each, versions, pods));
  return [...Map.groupBy(problems, ({ code }) => code).values()].flatMap(limit);
}

/** The mesh's own configuration, then that of the pods' namespace, then that of other teams. */
function rankOf({ selecting, pods }: Loss): number {
  // No namespace has the empty name, so only objects of the root namespace remain.
  if (selecting.kind === discoveryKind || withoutForeign([selecting], '').length > 0) return 0;
  return selecting.namespace === pods.namespace ? 1 : 2;
}

function limit(problems: readonly Problem[]): readonly Problem[] {
  const last = problems[mostOfCode - 1];
  if (last === undefined || problems.length === mostOfCode) return problems;
  const rest = pluralize(problems.length - mostOfCode, 'more warning');
  return [...problems.slice(0, mostOfCode - 1), { ...last, message: `${last.message} (and ${rest} of this kind)` }];
}
