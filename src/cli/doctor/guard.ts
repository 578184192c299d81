// Tries by dry run whether the proxies of each revision outlast the shutdown guard. `validate` knows only what fairway.yml says of them.
import { injectorsOf, revisionBehind, type Snapshot } from '../../core/admission/injectors/index.ts';
import { type ReadRules, workingPods } from '../../core/admission/review/index.ts';
import { longestGuard, shutdownGuard } from '../../core/rollout/mutate/index.ts';
import type { JsonObject } from '../../core/std/json.ts';
import {
  guardAnnotation,
  hasNativeSidecar,
  nativeSidecarKey,
  ownerOf,
  proxyRevision,
} from '../../core/workload/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { spareNamespaces } from '../shared/change/trials.ts';
import type { Named } from '../shared/list-objects.ts';
import { mapConcurrently } from '../shared/map-concurrently.ts';
import { podsPath, readPods } from '../shared/pods.ts';
import { readWorkloadProblems } from '../shared/workload-problems.ts';
import { guardedPodProblems } from './guarded-pod.ts';
import { type GuardedProxy, readGuardedProxyProblems } from './guarded-proxy.ts';

type Known = Pick<Snapshot, 'namespaces' | 'configurations'> & Partial<Pick<Snapshot, 'rules' | 'workloads'>>;

export async function readGuardProblems(cluster: ApiServer, known: Known, read: ReadRules | undefined) {
  const guard = read && longestGuard(read.fleet);
  if (read === undefined || guard === undefined) return [];
  const spare = spareNamespaces(known.namespaces);
  const servers = (await readPods(cluster)).filter((pod) => ownerOf(pod)?.kind !== 'Job');
  const found = await mapConcurrently(guardedProxies(known, servers, read), async (proxy) => {
    for (const namespace of [proxy.namespace, ...spare]) {
      const problems = await readGuardedProxyProblems(cluster, { ...proxy, namespace }, guard);
      if (problems !== undefined) return problems;
    }
    return [];
  });
  const unguarded = unguardedProxies(servers, read);
  const tried = await mapConcurrently(
    unguarded,
    async (each) => (await readGuardedProxyProblems(cluster, each, guard)) ?? [],
  );
  const all = [...found, ...tried, await readPodProblems(cluster, unguarded, read)].flat();
  return [...new Map(all.map((each) => [each.path ?? each.message, each])).values()];
}

/** One for each guarded namespace in which a pod has no guard yet. The webhooks of other namespaces have already accepted it. */
function unguardedProxies(servers: readonly Named[], read: ReadRules): readonly GuardedProxy[] {
  const unguarded = servers.filter(
    ({ metadata }) => metadata.annotations?.[guardAnnotation] === undefined && proxyRevision(metadata) !== undefined,
  );
  const byNamespace = new Map(unguarded.map(proxyOf).map((each) => [each.namespace, each]));
  return [...byNamespace.values()].filter(({ namespace }) => guardedRevision(namespace, read) !== undefined);
}

async function readPodProblems(cluster: ApiServer, proxies: readonly GuardedProxy[], { rules, fleet }: ReadRules) {
  const seconds = fleet.shutdownGuard?.seconds ?? 'auto';
  const guard = shutdownGuard({ seconds, revisionOf: (namespace = '') => rules.assignmentOf(namespace) });
  const problemsOf = (pod: JsonObject) => guardedPodProblems(pod, guard);
  const searches = proxies.map(({ namespace }) => ({ path: podsPath(workingPods.running, namespace), problemsOf }));
  return await readWorkloadProblems(cluster, searches);
}

/** The namespace's revision in rollouts.yml; undefined if the namespace gets no guard. */
function guardedRevision(namespace: string, { rules, fleet }: ReadRules): string | undefined {
  const assignment = rules.assignmentOf(namespace);
  const isGuarded =
    assignment.kind === 'assigned' && fleet.shutdownGuard?.buckets?.includes(assignment.bucket) !== false;
  return isGuarded ? assignment.revision : undefined;
}

/** One for each revision that guarded pods have or will get, and one more if some of them ask for or keep a classic sidecar. */
function guardedProxies(
  { namespaces, configurations, rules: withHolds, workloads = [] }: Known,
  servers: readonly Named[],
  read: ReadRules,
) {
  const injectors = injectorsOf(configurations);
  const installed = new Set(injectors.map(({ revision }) => revision));
  const byNamespace = Map.groupBy(servers, ({ metadata }) => metadata.namespace);
  const dependent = new Set(workloads.filter((each) => each.mayDependOnKind).map(({ namespace }) => namespace));
  const all = namespaces.flatMap(({ name: namespace }): readonly GuardedProxy[] => {
    const assigned = guardedRevision(namespace, read);
    if (assigned === undefined) return [];
    const own = byNamespace.get(namespace) ?? [];
    const running = own.map(proxyOf).filter(({ revision }) => installed.has(revision));
    const next = [assigned, withHolds?.revisionOf(namespace) ?? assigned].map((each) =>
      revisionBehind(injectors, each),
    );
    return [
      ...next.flatMap((revision) => nextProxies({ namespace, revision, isClassic: false }, own, dependent)),
      ...running,
    ];
  });
  return [...new Map(all.map((each) => [`${each.revision} ${each.isClassic}`, each])).values()];
}

/** @param dependent the namespaces with pods whose kind of sidecar Krispr keeps */
function nextProxies(usual: GuardedProxy, pods: readonly Named[], dependent: ReadonlySet<string>) {
  const staysClassic = (pod: Named): boolean =>
    proxyOf(pod).isClassic ||
    (dependent.has(usual.namespace) &&
      guardAnnotation in (pod.metadata.annotations ?? {}) &&
      proxyOf(pod).revision !== usual.revision &&
      hasNativeSidecar(pod.metadata) === false);
  return pods.some(staysClassic) ? [usual, { ...usual, isClassic: true }] : [usual];
}

function proxyOf({ metadata }: Named): GuardedProxy {
  const { namespace = '', annotations = {} } = metadata;
  return { namespace, revision: proxyRevision(metadata) ?? '', isClassic: annotations[nativeSidecarKey] === 'false' };
}
