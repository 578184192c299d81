// Finds pending pods whose proxy fails to start. These are only warnings, because a tenant can break its own proxy.
import { proxyFailure } from '../../core/admission/review/index.ts';
import type { Problem } from '../../core/std/errors.ts';
import { asObject, type JsonObject, objectAt } from '../../core/std/json.ts';
import { injectedRevision, limitName, revisionName } from '../../core/workload/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { list, type Named, noneIfForbidden } from './list-objects.ts';
import { podsPath } from './pods.ts';
import { readWorkloadProblems } from './workload-problems.ts';

const pendingPods = podsPath('status.phase=Pending');
const wayBack = 'until then, roll back and delete the pending pods';

/** One problem for each workload. */
export async function readFailingProxies(cluster: ApiServer): Promise<readonly Problem[]> {
  return await readWorkloadProblems(cluster, [{ path: pendingPods, problemsOf }]);
}

/** One problem for each of these revisions whose proxy fails in any namespace. None if the account may not list all pods. */
export async function readFailingRevisions(
  cluster: ApiServer,
  revisions: ReadonlySet<string>,
): Promise<readonly Problem[]> {
  if (revisions.size === 0) return [];
  const found = await list(cluster, pendingPods, undefined, (pod) => {
    const { metadata } = pod as Named;
    const injected = injectedRevision(metadata);
    if (injected === undefined || !revisions.has(revisionName(injected))) return [];
    const path = revisionName(injected);
    const hint = 'find the cause in that pod before you restart others';
    const prefix = `more pods will get this revision, but in the namespace ${metadata.namespace}`;
    return problemsOf(asObject(pod)).map(
      (each) => [path, { ...each, path, hint, message: `${prefix} ${each.message}` }] as const,
    );
  }).catch(noneIfForbidden);
  return [...new Map(found.flat()).values()];
}

function problemsOf(pod: JsonObject): readonly Problem[] {
  const failure = proxyFailure(pod);
  // The kubelet kills the containers of a deleted pod.
  if (failure === undefined || 'deletionTimestamp' in objectAt(pod, 'metadata')) return [];
  const image = limitName(failure.image);
  if (failure.step === 'pull') {
    const message = `a pod does not start, because its node cannot pull the proxy image ${image}`;
    const hint = `publish the image, or correct the hub and the pull secrets of its revision; ${wayBack}`;
    return [{ code: 'proxy-image-missing', severity: 'warning', message, hint }];
  }
  const message = `a pod does not start, because its container ${failure.container} fails with the image ${image}`;
  const hint = `remove the cause, which the log of that container or the pod's Events show; ${wayBack}`;
  return [{ code: 'proxy-failing', severity: 'warning', message, hint }];
}
