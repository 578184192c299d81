// Finds pods whose proxy cannot start, or crashes. `doctor` only warns of them, because a tenant can break its own proxy.
import { proxyFailure } from '../../core/admission/review/index.ts';
import { hasUnfinishedCall } from '../../core/sidecar/handover/index.ts';
import { type Problem, TransientError } from '../../core/std/errors.ts';
import { asObject, type JsonObject, objectAt, textAt } from '../../core/std/json.ts';
import { limitName, proxyName, proxyRevision, revisionName } from '../../core/workload/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { inBatches } from './in-batches.ts';
import { list, type Named, noneIfForbidden } from './list-objects.ts';
import { podsPath } from './pods.ts';
import { readWorkloadProblems } from './workload-problems.ts';

const wayBack = 'until then, roll back and delete the failing pods';

/** One problem for each workload. */
export async function readFailingProxies(cluster: ApiServer): Promise<readonly Problem[]> {
  return await readWorkloadProblems(cluster, await readSearches(cluster));
}

/** One problem for each of these revisions whose proxy fails in any namespace. None if the account may not list all pods. */
export async function readFailingRevisions(
  cluster: ApiServer,
  revisions: ReadonlySet<string>,
): Promise<readonly Problem[]> {
  if (revisions.size === 0) return [];
  const byRevision = (pod: unknown, problems: readonly Problem[]) => {
    const { metadata } = pod as Named;
    const revision = proxyRevision(metadata);
    if (revision === undefined || !revisions.has(revisionName(revision))) return [];
    const path = revisionName(revision);
    const hint = 'find the cause in that pod before you restart others';
    const prefix = `more pods will get this revision, but in the namespace ${metadata.namespace}`;
    return problems.map((each) => [path, { ...each, path, hint, message: `${prefix} ${each.message}` }] as const);
  };
  const found = await inBatches(await readSearches(cluster), (search) =>
    list(cluster, search.path, undefined, (pod) => byRevision(pod, search.problemsOf(asObject(pod)))).catch(
      noneIfForbidden,
    ),
  );
  return [...new Map(found.flat(2)).values()];
}

/**
 * A pod with a crashing classic proxy has the phase Running, and whole pods are large. So running pods count only if an Event
 * reports their crash. A proxy that restarts in a move does not count.
 */
async function readSearches(cluster: ApiServer) {
  const crashes = Map.groupBy(await readCrashes(cluster), ({ namespace }) => namespace);
  const ofRunning = Array.from(crashes, ([namespace, some]) => {
    const names = new Set(some.map(({ name }) => name));
    const counts = (pod: Named): boolean => names.has(pod.metadata.name) && !hasUnfinishedCall(pod);
    return {
      path: podsPath('status.phase=Running', namespace),
      problemsOf: (pod: JsonObject) => (counts(pod as unknown as Named) ? problemsOf(pod) : []),
    };
  });
  return [{ path: podsPath('status.phase=Pending'), problemsOf }, ...ofRunning];
}

/** None if the list is forbidden or fails. API servers do not cache Events, so it can time out in a large cluster. */
async function readCrashes(cluster: ApiServer) {
  const found = await list(cluster, '/api/v1/events?fieldSelector=reason%3DBackOff', undefined, (event) => {
    const pod = objectAt(asObject(event), 'involvedObject');
    const isOfProxy = textAt(pod, 'fieldPath')?.endsWith(`{${proxyName}}`) === true;
    return isOfProxy ? [{ namespace: (event as Named).metadata.namespace ?? '', name: textAt(pod, 'name') }] : [];
  }).catch((error: unknown) => {
    if (error instanceof TransientError) return [];
    throw error;
  });
  return found.flat();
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
  const message = `a pod is not ready, because its container ${failure.container} fails with the image ${image}`;
  const hint = `remove the cause, which the log of that container or the pod's Events show; ${wayBack}`;
  return [{ code: 'proxy-failing', severity: 'warning', message, hint }];
}
