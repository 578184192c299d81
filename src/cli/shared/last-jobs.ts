// Reads the kind of sidecar that Krispr has kept for each CronJob. Most of the time, only its completed pods show that.
import type { RunningProxies, WorkloadFacts } from '../../core/admission/injectors/index.ts';
import { cronJobByName, workingPods } from '../../core/admission/review/index.ts';
import { directController, nativeSidecarKey, proxyRevision, revisionName } from '../../core/workload/index.ts';
import { workloadKey } from '../../core/workload/manifests/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { list, metadataOnly, type Named } from '../shared/list-objects.ts';
import { podsPath } from '../shared/pods.ts';

type Dependent = Pick<WorkloadFacts, 'key' | 'kindDependences' | 'mayDependOnKind'>;

/** The proxy of each CronJob's last completed pod, if an annotation has chosen its kind. */
export async function readLastJobProxies(
  cluster: ApiServer,
  workloads: readonly Dependent[],
): Promise<readonly RunningProxies[]> {
  const dependent = workloads.filter((each) => (each.kindDependences ?? each.mayDependOnKind) !== undefined);
  if (!dependent.some(({ key }) => key.includes('/CronJob/'))) return [];
  const all = await list(cluster, podsPath(workingPods.completed), metadataOnly, (pod) => proxyOf(pod as Named));
  // The list is sorted by name, which contains the scheduled minute.
  const last = new Map(all.flat().map((each) => [each.workload, each]));
  return [...last.values()].filter(({ isNative }) => isNative !== undefined);
}

function proxyOf({ metadata }: Named): readonly RunningProxies[] {
  const name = cronJobByName({ name: '', ...directController({ metadata }) });
  const [revision, native] = [proxyRevision(metadata), metadata.annotations?.[nativeSidecarKey]];
  if (name === undefined || revision === undefined) return [];
  const workload = workloadKey({ namespace: metadata.namespace, kind: 'CronJob', name });
  return [{ workload, revision: revisionName(revision), ...(native && { isNative: native === 'true' }) }];
}
