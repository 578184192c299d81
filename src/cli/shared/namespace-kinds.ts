// Finds the workloads of one namespace that may not work with the other kind of sidecar. It needs only the rights of that namespace's owner.
import type { WorkloadFacts } from '../../core/admission/injectors/index.ts';
import { resourceOf } from '../../core/admission/install/index.ts';
import type { Problem } from '../../core/std/errors.ts';
import { asObject, type JsonObject } from '../../core/std/json.ts';
import {
  initContainerProblem,
  injectedPodProblems,
  listPath,
  notEnded,
  sidecarKindProblems,
} from '../../core/workload/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { leanWorkload } from './lean-workload.ts';
import { list, noneIfForbidden } from './list-objects.ts';
import { podsPath } from './pods.ts';
import { readWorkloadProblems } from './workload-problems.ts';
import { workloadFacts } from './workloads.ts';

type NextSidecar = Parameters<typeof injectedPodProblems>[1];

const template = ['spec', 'template'];
const types = [
  ['apps', 'Deployment', template],
  ['apps', 'StatefulSet', template],
  ['apps', 'DaemonSet', template],
  ['batch', 'CronJob', ['spec', 'jobTemplate', ...template]],
] as const;

/** At most one warning for each workload. Running pods show the workloads of other kinds, and what webhooks have added. */
export async function readNamespaceKindProblems(cluster: ApiServer, namespace: string, next: NextSidecar) {
  const lists = types.map(([group, kind, at]) => {
    const keep = (object: unknown) =>
      problemsOf(workloadFacts(leanWorkload(asObject(object), { group, kind }, at)), next);
    const path = listPath([`${group}/v1`, kind, resourceOf(kind)], namespace);
    return list(cluster, path, undefined, keep).catch(noneIfForbidden);
  });
  const ofTemplates = (await Promise.all(lists)).flat(2);
  const search = {
    path: podsPath(notEnded, namespace),
    problemsOf: (pod: JsonObject) => injectedPodProblems(pod, next),
  };
  const all = [...(await readWorkloadProblems(cluster, [search], namespace)), ...ofTemplates];
  return [...new Map(all.map((each) => [each.path, each])).values()];
}

function problemsOf(workload: WorkloadFacts, { revision, isNative }: NextSidecar): readonly Problem[] {
  const { key: path, isOutside, kindDependences = [], mayDependOnKind } = workload;
  const possible = mayDependOnKind && initContainerProblem(revision, isNative);
  const [problem = possible] = sidecarKindProblems(kindDependences, { wasNative: !isNative, isNative }, revision);
  return problem === undefined || isOutside === true ? [] : [{ ...problem, path }];
}
