// Finds pods whose proxy cannot start, or crashes. These are only warnings, because a tenant can break its own proxy.
import { proxyFailure } from '../../core/admission/review/index.ts';
import type { Problem } from '../../core/std/errors.ts';
import { asObject, type JsonObject, objectAt, textAt } from '../../core/std/json.ts';
import { limitName, proxyName, proxyRevision, revisionName } from '../../core/workload/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { inBatches } from './in-batches.ts';
import { list, listIfServed, type Named, noneIfForbidden } from './list-objects.ts';
import { podsPath } from './pods.ts';
import { readWorkloadProblems } from './workload-problems.ts';

const wayBack = 'until then, roll back and delete the failing pods';

/** One problem for each workload. */
export async function readFailingProxies(cluster: ApiServer): Promise<readonly Problem[]> {
  const searches = (await readPodPaths(cluster)).map((path) => ({ path, problemsOf }));
  return await readWorkloadProblems(cluster, searches);
}

/** One problem for each of these revisions whose proxy fails in any namespace. None if the account may not list all pods. */
export async function readFailingRevisions(
  cluster: ApiServer,
  revisions: ReadonlySet<string>,
): Promise<readonly Problem[]> {
  if (revisions.size === 0) return [];
  const byRevision = (pod: unknown) => {
    const { metadata } = pod as Named;
    const revision = proxyRevision(metadata);
    if (revision === undefined || !revisions.has(revisionName(revision))) return [];
    const path = revisionName(revision);
    const hint = 'find the cause in that pod before you restart others';
    const prefix = `more pods will get this revision, but in the namespace ${metadata.namespace}`;
    return problemsOf(asObject(pod)).map(
      (each) => [path, { ...each, path, hint, message: `${prefix} ${each.message}` }] as const,
    );
  };
  const read = (path: string) => list(cluster, path, undefined, byRevision).catch(noneIfForbidden);
  return [...new Map((await inBatches(await readPodPaths(cluster), read)).flat(2)).values()];
}

/**
 * The lists of pods to search. A pod with a crashing classic proxy has the phase Running, and whole pods are large.
 * So running pods are read only in the namespaces where an Event reports such a crash.
 */
async function readPodPaths(cluster: ApiServer): Promise<readonly string[]> {
  const events = listIfServed(cluster, '/api/v1/events?fieldSelector=reason%3DBackOff', undefined, namespaceOfCrash);
  const namespaces = new Set((await events.catch(noneIfForbidden))?.flat());
  return [
    podsPath('status.phase=Pending'),
    ...Array.from(namespaces, (each) => podsPath('status.phase=Running', each)),
  ];
}

function namespaceOfCrash(event: unknown): readonly string[] {
  const isOfProxy = textAt(objectAt(asObject(event), 'involvedObject'), 'fieldPath')?.endsWith(`{${proxyName}}`);
  return isOfProxy === true ? [(event as Named).metadata.namespace ?? ''] : [];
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
