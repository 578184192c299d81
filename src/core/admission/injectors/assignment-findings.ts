// Findings about revisions that rollouts.yml assigns but the cluster does not serve.
import { injectorProblems, unservedBehindLabel } from '../../rollout/reach/index.ts';
import type { Problem } from '../../std/errors.ts';
import { membershipOf, overridingLabel, selectableLabels } from '../../workload/index.ts';
import type { RuleFacts } from './aging.ts';
import { type Injector, namedRevisions } from './configuration.ts';
import { skipsNamespace } from './limited.ts';
import type { LabelledNamespace } from './namespace-findings.ts';

/** One for each revision. A label of a namespace that decides about its pods protects them. */
export function assignmentFindings(
  namespaces: readonly LabelledNamespace[],
  injectors: readonly Injector[],
  rules: RuleFacts | undefined,
): readonly Problem[] {
  const served = namedRevisions(injectors);
  const meshed = namespaces.filter((each) => membershipOf({ namespace: each }).kind !== 'out');
  const groups = Map.groupBy(meshed, ({ name }) => rules?.revisionOf(name));
  return [...groups].flatMap(([revision, found]) => {
    if (revision === undefined || served.length === 0) return [];
    const open = found.filter((each) => overridingLabel(each.labels) === undefined);
    if (open.length === 0)
      return served.includes(revision)
        ? []
        : unservedBehindLabel(
            revision,
            found.map(({ name }) => name),
          );
    const labels = new Map(open.map((each) => [each.name, selectableLabels(each)]));
    const skips = (name: string): boolean => skipsNamespace(injectors, labels.get(name) ?? {}, revision);
    return injectorProblems(revision, [...labels.keys()], served.includes(revision) ? skips : undefined);
  });
}
