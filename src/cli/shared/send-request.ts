// Requests to an API server that may ask its clients to wait.
import { setTimeout as sleep } from 'node:timers/promises';
import { TransientError } from '../../core/std/errors.ts';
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
    const { status, retryAfterMs } = response;
    if ((status !== 429 && status < 500) || retryAfterMs === undefined || retries === mostRetries) return response;
    await sleep(retryAfterMs);
  }
}

/** For code that calls `send` itself. */
export function withRetries<T extends ApiServer>(cluster: T): T {
  return { ...cluster, send: (request: ClusterRequest) => sendRequest(cluster, request) };
}

/**
 * For a check that is skipped if the account may not read its objects. A failure of the server must not skip it too.
 * Its `send` repeats throttled requests, and throws a TransientError for a last status of 429 or 5xx.
 */
export function withFailures(cluster: ApiServer): ApiServer {
  const send: ApiServer['send'] = async (request) => {
    const response = await sendRequest(cluster, request);
    if (response.status !== 429 && response.status < 500) return response;
    const parts = [
      `${request.method} ${request.path}`,
      `HTTP ${response.status}`,
      textAt(asObject(response.body), 'message'),
    ];
    throw new TransientError(parts.filter(Boolean).join(': '), { hint: 'try again later' });
  };
  return { send };
}
