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
 * Each code has its own limit, so that warnings cannot hide the reason for a refusal. Objects of other teams come last.
 * The last problem of a code says how many are left out.
 */
export function firstLosses(lost: readonly Loss[], versions: ProxyVersions, pods: string): readonly Problem[] {
  const sorted = [...lost.filter((each) => !isForeign(each)), ...lost.filter(isForeign)];
  const problems = sorted.map((each) => lostProblem(each, versions, pods));
  return [...Map.groupBy(problems, ({ code }) => code).values()].flatMap(limit);
}

function isForeign({ selecting, pods }: Loss): boolean {
  return selecting.kind !== discoveryKind && withoutForeign([selecting], pods.namespace ?? '').length === 0;
}

function limit(problems: readonly Problem[]): readonly Problem[] {
  const last = problems[mostOfCode - 1];
  if (last === undefined || problems.length === mostOfCode) return problems;
  const rest = pluralize(problems.length - mostOfCode, 'more warning');
  return [...problems.slice(0, mostOfCode - 1), { ...last, message: `${last.message} (and ${rest} of this kind)` }];
}
