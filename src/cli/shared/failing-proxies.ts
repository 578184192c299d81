// Reports pods whose proxy cannot start, or crashes. These are only warnings for `doctor`, because a tenant can break its own proxy.
import type { ProxyFailure } from '../../core/admission/review/index.ts';
import type { Problem } from '../../core/std/errors.ts';
import { asObject, type JsonObject, objectAt } from '../../core/std/json.ts';
import { limitName, proxyRevision, revisionName } from '../../core/workload/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { readFailureSearches } from './failure-searches.ts';
import { list, type Named, noneIfForbidden } from './list-objects.ts';
import { mapConcurrently } from './map-concurrently.ts';
import { readWorkloadProblems } from './workload-problems.ts';

const wayBack = 'until then, roll back and delete the failing pods';

/** One problem for each workload, and one if the search is incomplete. */
export async function readFailingProxies(cluster: ApiServer): Promise<readonly Problem[]> {
  const { searches, problems } = await readSearches(cluster);
  return [...(await readWorkloadProblems(cluster, searches)), ...problems];
}

/** One problem for each of these revisions whose proxy fails in any namespace. None if the account may not list all pods. */
export async function readFailingRevisions(
  cluster: ApiServer,
  revisions: ReadonlySet<string>,
): Promise<readonly Problem[]> {
  if (revisions.size === 0) return [];
  const { searches, problems } = await readSearches(cluster);
  const found = await mapConcurrently(searches, ({ path, problemsOf }) => {
    const keep = (pod: unknown) => problemsOf(asObject(pod)).flatMap((each) => ofRevision(each, pod as Named));
    return list(cluster, path, undefined, keep).catch(noneIfForbidden);
  });
  const wanted = found.flat(2).filter(({ path }) => revisions.has(path));
  return [...new Map(wanted.map((each) => [each.path, each])).values(), ...problems];
}

function ofRevision(problem: Problem, { metadata }: Named) {
  const revision = proxyRevision(metadata);
  const hint = 'find the cause in that pod before you restart others';
  const message = `more pods will get this revision, but in the namespace ${metadata.namespace} ${problem.message}`;
  return revision === undefined ? [] : [{ ...problem, path: revisionName(revision), message, hint }];
}

async function readSearches(cluster: ApiServer) {
  const { searches, problems } = await readFailureSearches(cluster);
  const withProblems = searches.map(({ path, failureOf }) => ({
    path,
    problemsOf: (pod: JsonObject) => failureProblems(pod, failureOf(pod)),
  }));
  return { searches: withProblems, problems };
}

function failureProblems(pod: JsonObject, failure: ProxyFailure | undefined): readonly Problem[] {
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
