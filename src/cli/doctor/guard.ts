// Tries by dry run whether the proxies of each revision outlast the shutdown guard. `validate` knows only what fairway.yml says of them.
import { injectorsOf, revisionBehind, type Snapshot } from '../../core/admission/injectors/index.ts';
import type { ReadRules } from '../../core/admission/review/index.ts';
import { longestGuard } from '../../core/rollout/mutate/index.ts';
import { proxyOrderRisks } from '../../core/sidecar/classic/index.ts';
import type { Problem } from '../../core/std/errors.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { dryRunGuarded } from '../shared/dry-run-pod.ts';
import { inBatches } from '../shared/in-batches.ts';
import { firstNamespaces, freeNamespaces } from '../shared/template-rejections.ts';

type Known = Pick<Snapshot, 'namespaces' | 'configurations'>;

const hint =
  'make terminationDrainDuration and drainDuration of the mesh longer than the guard, or use native sidecars';

export async function readGuardProblems(cluster: ApiServer, known: Known, read: ReadRules | undefined) {
  const guard = read && longestGuard(read.fleet);
  if (read === undefined || guard === undefined) return [];
  const spare = firstNamespaces(freeNamespaces(known.namespaces));
  const found = await inBatches([...guardedRevisions(known, read)], async ([revision, own]): Promise<Problem[]> => {
    for (const namespace of [own, ...spare]) {
      const spec = await dryRunGuarded(cluster, { namespace, revision }, guard);
      if (spec === undefined) continue;
      return proxyOrderRisks(spec)
        .filter(({ code }) => code === 'proxy-stops-first')
        .map(({ code, message }) => ({
          code,
          severity: 'warning',
          message: `with the shutdown guard and ${revision}, ${message}`,
          hint,
        }));
    }
    return [];
  });
  return found.flat();
}

/** Each revision with one of its guarded namespaces. */
function guardedRevisions({ namespaces, configurations }: Known, { rules, fleet }: ReadRules) {
  const injectors = injectorsOf(configurations);
  const entries = namespaces.flatMap(({ name }) => {
    const assignment = rules.assignmentOf(name);
    if (assignment.kind !== 'assigned' || fleet.shutdownGuard?.buckets?.includes(assignment.bucket) === false)
      return [];
    return [[revisionBehind(injectors, assignment.revision), name] as const];
  });
  return new Map(entries);
}
