// Finds running pods whose successors may not work with their next sidecar, although no template shows that. A webhook may have added
// their init container or hook, as Vault's injector does, or an operator may have created them.
import type { Problem } from '../../../core/std/errors.ts';
import { type JsonObject, nameOf } from '../../../core/std/json.ts';
import {
  initNetworkProblems,
  injectedPodProblems,
  injectionStatusKey,
  notEnded,
  proxyName,
  usesCniPlugin,
} from '../../../core/workload/index.ts';
import type { ApiServer } from '../../../ports/cluster.ts';
import { mapConcurrently } from '../map-concurrently.ts';
import { podsPath } from '../pods.ts';
import { warnOfSkippedChecks } from '../warn-of-skipped-checks.ts';
import { readByWorkload } from '../workload-problems.ts';
import { readShortDrains, type Sleeper, sleeperOf } from './short-drains.ts';
import { isUnlabelled, type RevisionChange, type Trials } from './trials.ts';

export interface KnownKinds {
  /** By revision: whether its sidecars are native. */
  readonly kinds: ReadonlyMap<string, boolean>;
  /** The keys of the workloads whose kind of sidecar the caller checks by their template. */
  readonly reported: ReadonlySet<string | undefined>;
}

/** At most one warning of each code for a workload. */
export async function readRunningPodProblems(
  cluster: ApiServer,
  changes: readonly RevisionChange[],
  { kinds, reported }: KnownKinds,
  trials: Trials,
): Promise<readonly Problem[]> {
  // The last change of a namespace is kept, so those with another kind of sidecar come last.
  const sorted = [...changes, ...changes.filter((each) => changesKind(each, kinds))];
  const unique = new Map(sorted.map((each) => [`${each.namespace} ${each.to}`, each]));
  const all = await readByWorkload(
    cluster,
    await mapConcurrently([...unique.values()], (each) => searchOf(each, kinds, trials)),
  );
  const problems = all
    .flatMap(({ workload: path, found }) => ('code' in found ? { ...found, path } : []))
    .filter(({ code, path }) => code !== 'sidecar-kind' || !reported.has(path));
  const sleepers = all.flatMap(({ workload, found }) => ('code' in found ? [] : { ...found, workload }));
  return [
    ...new Map(problems.map((each) => [`${each.code} ${each.path}`, each])).values(),
    ...(await warnOfSkippedChecks(cluster, (each) => readShortDrains(each, sleepers, trials))),
  ];
}

async function searchOf(change: RevisionChange, kinds: KnownKinds['kinds'], trials: Trials) {
  const { namespace, to: revision } = change;
  const sidecar = await trials.sidecarOf(revision);
  const { initContainers, injection = '' } = typeof sidecar === 'object' ? sidecar : { initContainers: undefined };
  const isNative = initContainers?.some((each) => nameOf(each) === proxyName) ?? kinds.get(revision) ?? false;
  const usesCni = usesCniPlugin({ annotations: { [injectionStatusKey]: injection } }) === true;
  const next = { namespace, revision, isNative, mayKeepKind: isUnlabelled(trials, namespace) && !usesCni };
  const problemsOf = (pod: JsonObject): readonly (Problem | Sleeper)[] => [
    ...(changesKind(change, kinds) ? injectedPodProblems(pod, next) : []),
    ...(usesCni ? initNetworkProblems(pod, next) : []),
    ...(typeof sidecar === 'object' ? sleeperOf(pod, next) : []),
  ];
  return { path: podsPath(notEnded, namespace), problemsOf };
}

export function changesKind({ from, to }: Omit<RevisionChange, 'namespace'>, kinds: KnownKinds['kinds']): boolean {
  return kinds.has(to) && kinds.get(from) === !kinds.get(to);
}
