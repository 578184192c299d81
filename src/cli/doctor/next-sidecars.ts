// Checks whether the running pods will work with their revision in rollouts.yml.
import { injectorsOf, matching, type Snapshot } from '../../core/admission/injectors/index.ts';
import { machinesOf } from '../../core/rollout/inventory/index.ts';
import type { Problem } from '../../core/std/errors.ts';
import { selectableLabels } from '../../core/workload/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { machineChanges } from '../shared/change/machine-changes.ts';
import { readChangeRisks } from '../shared/change/risks.ts';
import { readLaterGrowth } from '../shared/change/sidecar-rejections.ts';
import { newTrials } from '../shared/change/trials.ts';
import { entriesOf } from '../shared/cluster-objects.ts';
import { readSidecarKinds } from '../shared/istiods.ts';
import { noneIfForbidden } from '../shared/list-objects.ts';
import { idleChanges } from './idle-namespaces.ts';
import { nextRevisionFinder, possibleTagMoves } from './next-revision.ts';

/** @param preferred the namespace for dry runs that the user has named */
export async function readNextSidecarProblems(
  cluster: ApiServer,
  snapshot: Snapshot,
  diagnosed: readonly Problem[],
  preferred?: string,
): Promise<readonly Problem[]> {
  const reported = new Set(diagnosed.filter(({ code }) => code === 'sidecar-kind').map(({ path }) => path));
  const { changes: running, kept } = changesOf(snapshot, reported);
  const idle = idleChanges(snapshot);
  const entries = (await entriesOf(cluster).catch(noneIfForbidden)) ?? [];
  const machines = machineChanges(machinesOf(entries), nextRevisionFinder(snapshot));
  const trials = newTrials(cluster, snapshot.namespaces, preferred);
  const { problems } = await readChangeRisks(cluster, trials, {
    changes: [...running, ...idle],
    compared: [...running, ...idle.filter(({ isAssumed }) => !isAssumed), ...machines, ...possibleTagMoves(snapshot)],
    workloads: templateUsers(snapshot),
    kinds: running.length === 0 ? new Map() : await readSidecarKinds(cluster, snapshot.rules?.versionOf),
    reported,
    skipsFailing: true,
  });
  return [...problems, ...(await readLaterGrowth(cluster, kept, trials))];
}

/** `kept` has one entry for each namespace in which only the kind of sidecar is still to change. */
function changesOf(snapshot: Snapshot, reported: ReadonlySet<string | undefined>) {
  const nextRevisionOf = nextRevisionFinder(snapshot);
  const all = snapshot.proxies.flatMap(({ workload, revision: from }) => {
    const [namespace = ''] = workload.split('/');
    const to = nextRevisionOf(namespace);
    return to === undefined ? [] : { workload, namespace, from, to };
  });
  const changes = all.filter(({ from, to }) => from !== to);
  const kept = new Map(all.filter(({ workload }) => reported.has(workload)).map((each) => [each.namespace, each]));
  for (const { namespace } of changes) kept.delete(namespace);
  return { changes, kept: [...kept.values()] };
}

/** A workload without running pods, such as a CronJob, is compared with the revision of its template, or else with any other one. */
export function templateUsers(snapshot: Snapshot) {
  const injectors = injectorsOf(snapshot.configurations);
  const labels = new Map(snapshot.namespaces.map((each) => [each.name, selectableLabels(each)]));
  const nextRevisionOf = nextRevisionFinder(snapshot);
  const running = new Map(snapshot.proxies.map(({ workload, revision }) => [workload, revision]));
  const ofPods = (snapshot.templatePods ?? []).map((each) => ({
    ...each,
    key: each.workload,
    isOutside: false,
    podLabels: each.labels,
  }));
  return [...snapshot.workloads, ...ofPods].flatMap(
    ({ key, namespace, customInjection, isOutside, podLabels = {} }) => {
      const to = customInjection === undefined || isOutside === true ? undefined : nextRevisionOf(namespace);
      if (to === undefined) return [];
      const others = [...matching(injectors, labels.get(namespace) ?? {}, podLabels), ...injectors];
      const from = running.get(key) ?? others.find(({ revision }) => revision !== to)?.revision;
      return { workload: key, namespace, customInjection, from, to };
    },
  );
}
