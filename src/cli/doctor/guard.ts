// Tries by dry run whether the proxies of each revision outlast the shutdown guard. `validate` knows only what fairway.yml says of them.
import { injectorsOf, revisionBehind, type Snapshot } from '../../core/admission/injectors/index.ts';
import type { ReadRules } from '../../core/admission/review/index.ts';
import { longestGuard } from '../../core/rollout/mutate/index.ts';
import { proxyOrderRisks } from '../../core/sidecar/classic/index.ts';
import type { Problem } from '../../core/std/errors.ts';
import type { JsonObject } from '../../core/std/json.ts';
import { nativeSidecarKey, ownerOf, proxyRevision } from '../../core/workload/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { dryRunGuarded, type GuardedProxy } from '../shared/dry-run-pod.ts';
import { inBatches } from '../shared/in-batches.ts';
import type { Named } from '../shared/list-objects.ts';
import { readPods } from '../shared/pods.ts';
import { firstNamespaces, freeNamespaces } from '../shared/template-rejections.ts';

type Known = Pick<Snapshot, 'namespaces' | 'configurations'> & Partial<Pick<Snapshot, 'rules'>>;

const hint =
  'make terminationDrainDuration and drainDuration of the mesh longer than the guard, or use native sidecars';

export async function readGuardProblems(cluster: ApiServer, known: Known, read: ReadRules | undefined) {
  const guard = read && longestGuard(read.fleet);
  if (read === undefined || guard === undefined) return [];
  const spare = firstNamespaces(freeNamespaces(known.namespaces));
  const found = await inBatches(guardedProxies(known, await readPods(cluster), read), async (proxy) => {
    for (const namespace of [proxy.namespace, ...spare]) {
      const spec = await dryRunGuarded(cluster, { ...proxy, namespace }, guard);
      if (spec !== undefined) return problemsOf(spec, proxy);
    }
    return [];
  });
  return found.flat();
}

function problemsOf(spec: JsonObject, { revision, isClassic }: GuardedProxy): readonly Problem[] {
  const start = `with the shutdown guard and ${revision}${isClassic ? ` in pods with ${nativeSidecarKey}: "false"` : ''}`;
  return proxyOrderRisks(spec)
    .filter(({ code }) => code === 'proxy-stops-first')
    .map(({ code, message }) => ({ code, severity: 'warning', message: `${start}, ${message}`, hint }));
}

/** One for each revision that guarded pods have or will get, and one more if some of them ask for a classic sidecar. */
function guardedProxies(
  { namespaces, configurations, rules: withHolds }: Known,
  pods: readonly Named[],
  { rules, fleet }: ReadRules,
) {
  const injectors = injectorsOf(configurations);
  const installed = new Set(injectors.map(({ revision }) => revision));
  const servers = pods.filter((pod) => ownerOf(pod)?.kind !== 'Job');
  const byNamespace = Map.groupBy(servers, ({ metadata }) => metadata.namespace);
  const all = namespaces.flatMap(({ name: namespace }): readonly GuardedProxy[] => {
    const assignment = rules.assignmentOf(namespace);
    if (assignment.kind !== 'assigned' || fleet.shutdownGuard?.buckets?.includes(assignment.bucket) === false)
      return [];
    const running = (byNamespace.get(namespace) ?? []).map(proxyOf).filter(({ revision }) => installed.has(revision));
    const next = [assignment.revision, withHolds?.revisionOf(namespace) ?? assignment.revision];
    return [
      ...next.map((each) => ({ namespace, revision: revisionBehind(injectors, each), isClassic: false })),
      ...running,
    ];
  });
  return [...new Map(all.map((each) => [`${each.revision} ${each.isClassic}`, each])).values()];
}

function proxyOf({ metadata }: Named): GuardedProxy {
  const { namespace = '', annotations = {} } = metadata;
  return { namespace, revision: proxyRevision(metadata) ?? '', isClassic: annotations[nativeSidecarKey] === 'false' };
}
