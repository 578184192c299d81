// Requests about one pod: to the API server, and through it to the pod's ports.

import type { Pod } from '../../core/sidecar/handover/index.ts';
import { TransientError, UsageError } from '../../core/std/errors.ts';
import { isBusyOrFailing } from '../../core/std/is-busy-or-failing.ts';
import { moverKey } from '../../core/workload/index.ts';
import type { Cluster, ClusterRequest, ClusterResponse } from '../../ports/cluster.ts';
import type { PodHttp, PodRequest } from '../../ports/pod-http.ts';
import { loginHint } from '../shared/login-hint.ts';

export interface Access {
  readonly cluster: Cluster;
  readonly podHttp: PodHttp;
}

export interface PodName {
  readonly namespace: string;
  readonly name: string;
  /** Distinguishes it from a later pod with the same name. */
  readonly uid?: string | undefined;
}

/** How many times a move tries a request that a proxy does not answer. */
export const mostAttempts = 3;

const strategicMerge = 'application/strategic-merge-patch+json';

export class PodClient {
  readonly #access: Access;
  readonly #pod: PodName;
  readonly #path: string;
  readonly #beforePost: PodRequest['beforeSend'];

  /** @param beforePost the `beforeSend` of POST requests, which change a proxy */
  constructor(access: Access, pod: PodName, beforePost?: PodRequest['beforeSend']) {
    this.#access = access;
    this.#pod = pod;
    this.#beforePost = beforePost;
    this.#path = `/api/v1/namespaces/${pod.namespace}/pods/${pod.name}`;
  }

  /** Undefined if the pod has gone. */
  async read(): Promise<Pod | undefined> {
    const pod = await readAt<Pod>(this.#access.cluster, this.#path);
    const { uid } = this.#pod;
    return uid !== undefined && pod?.metadata.uid !== uid ? undefined : pod;
  }

  /** @param subresource with a leading slash */
  async patch(body: object, subresource = ''): Promise<void> {
    await patchAt(this.#access.cluster, this.#path + subresource, body);
  }

  /** Sets or removes the annotation by which the next leader finds the pod. */
  async mark(value: 'moving' | 'bridged' | null): Promise<void> {
    await this.patch({ metadata: { annotations: { [moverKey]: value } } });
  }

  async request(method: 'GET' | 'POST', port: number, path: string, onLines?: PodRequest['onLines']): Promise<string> {
    const { namespace, name: pod } = this.#pod;
    const beforeSend = method === 'POST' ? this.#beforePost : undefined;
    const { status, body } = await this.#access.podHttp({ namespace, pod, port, method, path, onLines, beforeSend });
    if (status < 300) return body;
    throw new TransientError(`${namespace}/${pod}:${port}${path}: HTTP ${status} ${body.slice(0, 200)}`, {
      httpStatus: status,
    });
  }
}

/** Large pods have some thousand values. Each running move keeps a few objects. */
const maxValues = 50_000;

/** Reads an object that the caller keeps. Returns and throws as `sendTo` does. */
export async function readAt<T>(cluster: Cluster, path: string): Promise<T | undefined> {
  return await sendTo<T>(cluster, { method: 'GET', path, maxValues });
}

export async function patchAt<T>(cluster: Cluster, path: string, body: object): Promise<T | undefined> {
  return await sendTo<T>(cluster, { method: 'PATCH', path, body, contentType: strategicMerge });
}

/**
 * The body of the response; undefined if the object does not exist.
 * @throws UsageError if the API server refuses the request, TransientError if it cannot answer it
 */
export async function sendTo<T>(cluster: Cluster, request: ClusterRequest): Promise<T | undefined> {
  return bodyOf(request, await cluster.send(request)) as T | undefined;
}

/** Returns and throws as `sendTo` does. */
export function bodyOf(request: ClusterRequest, { status, body }: ClusterResponse): unknown {
  if (status < 300) return body;
  if (status === 404) return undefined;
  const { message = `${request.method} ${request.path}: HTTP ${status}` } = (body ?? {}) as {
    readonly message?: string;
  };
  if (status === 401) throw new TransientError(message, { hint: loginHint });
  if (status === 409 || isBusyOrFailing(status)) throw new TransientError(message);
  throw new UsageError(message);
}
