// Reads the proxy of each CronJob's last completed pod. Most of the time, nothing else shows which sidecar its pods get.
import type { RunningProxies } from '../../core/admission/injectors/index.ts';
import { workingPods } from '../../core/admission/review/index.ts';
import { hasNativeSidecar, ownerOf, proxyRevision, validRevisionName } from '../../core/workload/index.ts';
import { workloadKey } from '../../core/workload/manifests/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { list, metadataOnly, type Named } from './list-objects.ts';
import { podsPath } from './pods.ts';

export async function readLastJobProxies(cluster: ApiServer): Promise<readonly RunningProxies[]> {
  const jobs = await list(cluster, '/apis/batch/v1/jobs', metadataOnly, (job) => cronJobOf(job as Named));
  const cronJobs = new Map(jobs.flat());
  if (cronJobs.size === 0) return [];
  const runs = await list(cluster, podsPath(workingPods.completed), metadataOnly, (pod) =>
    runOf(pod as Named, cronJobs),
  );
  const sorted = runs.flat().sort((a, b) => a.createdMs - b.createdMs);
  return [...new Map(sorted.map(({ proxy }) => [proxy.workload, proxy])).values()];
}

/** The keys of a Job and of its CronJob. */
function cronJobOf(job: Named): readonly (readonly [string, string])[] {
  const { namespace, name } = job.metadata;
  return ownerOf(job)?.kind === 'CronJob' ? [[workloadKey({ namespace, kind: 'Job', name }), ownerKey(job)]] : [];
}

function runOf(pod: Named, cronJobs: ReadonlyMap<string, string>) {
  const [workload, revision] = [cronJobs.get(ownerKey(pod)), proxyRevision(pod.metadata)];
  if (workload === undefined || revision === undefined) return [];
  const isNative = hasNativeSidecar(pod.metadata);
  const proxy = { workload, revision: validRevisionName(revision), ...(isNative !== undefined && { isNative }) };
  return [{ proxy, createdMs: Date.parse(pod.metadata.creationTimestamp ?? '') }];
}

function ownerKey(object: Named): string {
  return workloadKey({ kind: '', name: '', ...ownerOf(object), namespace: object.metadata.namespace });
}
