// Limits the warnings about objects that lose a workload, because each move keeps them, and a tenant can write thousands of selectors.
import type { Problem } from '../../std/errors.ts';
import { pluralize } from '../../std/pluralize.ts';
import {
  type ChangedPods,
  discoveryKind,
  isConfiguration,
  type LostSelection,
  type ProxyVersions,
  type Selecting,
  withoutForeign,
} from '../../workload/index.ts';
import { lostProblem } from './selecting-findings.ts';

type Loss = LostSelection<Selecting, ChangedPods>;

const mostOfKind = 20;

/** The last problem of a kind says how many are left out. */
export function firstLosses(lost: readonly Loss[], versions: ProxyVersions, pods: string): readonly Problem[] {
  return [...Map.groupBy(lost, kindOf).values()].flatMap((group) => {
    const byRank = Map.groupBy(group, rankOf);
    const first = [0, 1, 2].flatMap((rank) => byRank.get(rank)?.slice(0, mostOfKind) ?? []).slice(0, mostOfKind);
    const problems = first.map((each) => lostProblem(each, versions, pods));
    return withCount(problems, group.length - first.length);
  });
}

/** Losses of one kind have the same code. Each kind has its own limit, so that warnings cannot hide the reason for a refusal. */
function kindOf({ selecting, isGained }: Loss): string {
  return `${isConfiguration(selecting)} ${isGained} ${selecting.limitsIstiod} ${selecting.isTooLarge}`;
}

/** The mesh's own configuration, then that of the pods' namespace, then that of other teams. */
function rankOf({ selecting, pods }: Loss): number {
  // No namespace has the empty name, so only objects of the root namespace remain.
  if (selecting.kind === discoveryKind || withoutForeign([selecting], '').length > 0) return 0;
  return selecting.namespace === pods.namespace ? 1 : 2;
}

function withCount(problems: readonly Problem[], omitted: number): readonly Problem[] {
  const last = problems.at(-1);
  if (last === undefined || omitted === 0) return problems;
  const message = `${last.message} (and ${pluralize(omitted, 'more warning')} of this kind)`;
  return [...problems.slice(0, -1), { ...last, message }];
}
