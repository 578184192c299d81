// Sends a pod as a dry run, and distinguishes a failure of the server from a rejection of the pod.
import { isBusyOrFailing } from '../../core/std/is-busy-or-failing.ts';
import { asObject, textAt } from '../../core/std/json.ts';
import type { ApiServer, ClusterResponse } from '../../ports/cluster.ts';
import { sendRequest } from './send-request.ts';

/** Tries three times if the server fails, because most checks find no risk in a pod that was not created. `sendRequest` has already repeated a 429. */
export async function postPod(
  cluster: ApiServer,
  namespace: string,
  body: object,
  attempts = 3,
): Promise<ClusterResponse> {
  const answer = await sendRequest(cluster, { method: 'POST', path: pathOf(namespace), body });
  return attempts > 1 && answer.status !== 429 && isServerFailure(answer)
    ? await postPod(cluster, namespace, body, attempts - 1)
    : answer;
}

/** Errors of webhooks also have the status 500, and may depend on the pod. */
export function isServerFailure({ status, body }: ClusterResponse): boolean {
  return isBusyOrFailing(status) && !/webhook|^Internal error/.test(textAt(asObject(body), 'message') ?? '');
}

export function pathOf(namespace: string): string {
  return `/api/v1/namespaces/${namespace}/pods?dryRun=All`;
}

/** Begins with the status if the server has failed. */
export function reasonOf(answer: ClusterResponse): string {
  const message = textAt(asObject(answer.body), 'message');
  if (message === undefined) return `HTTP ${answer.status}`;
  return isServerFailure(answer) ? `HTTP ${answer.status}: ${message}` : message;
}
