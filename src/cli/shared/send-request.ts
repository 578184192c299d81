// Requests to an API server that may ask its clients to wait.
import { setTimeout as sleep } from 'node:timers/promises';
import { TransientError } from '../../core/std/errors.ts';
import { isBusyOrFailing } from '../../core/std/is-busy-or-failing.ts';
import { asObject, textAt } from '../../core/std/json.ts';
import type { ApiServer, ClusterRequest, ClusterResponse } from '../../ports/cluster.ts';

const mostRetries = 10;

/**
 * Sends a request again if the server is overloaded and names a time to wait (Retry-After). The rule and the limit are those of client-go
 * (rest/with_retry.go).
 */
export async function sendRequest(cluster: ApiServer, request: ClusterRequest): Promise<ClusterResponse> {
  for (let retries = 0; ; retries++) {
    const response = await cluster.send(request);
    const { retryAfterMs } = response;
    if (!isBusyOrFailing(response.status) || retryAfterMs === undefined || retries === mostRetries) return response;
    await sleep(retryAfterMs);
  }
}

/** For code that calls `send` itself. */
export function withRetries<T extends ApiServer>(cluster: T): T {
  return { ...cluster, send: (request: ClusterRequest) => sendRequest(cluster, request) };
}

/**
 * Like `withRetries`, but `send` throws a TransientError if the last status is 429 or 5xx.
 * Use it for a check that is skipped after a 403, so that a failure of the server does not skip it too.
 */
export function withFailures(cluster: ApiServer): ApiServer {
  const send: ApiServer['send'] = async (request) => {
    const response = await sendRequest(cluster, request);
    if (!isBusyOrFailing(response.status)) return response;
    throw new TransientError(failureText(request, response), { hint: busyHint });
  };
  return { send };
}

export const busyHint = 'the API server is overloaded or has an error: try again later';

/** The request, the status, and the server's message. */
export function failureText({ method, path }: ClusterRequest, { status, body }: ClusterResponse): string {
  return [`${method} ${path}`, `HTTP ${status}`, textAt(asObject(body), 'message')].filter(Boolean).join(': ');
}
