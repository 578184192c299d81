// Writes and deletes the ConfigMap of a hold.
import { type Hold, holdConfigMap, holdName, latestEndMs } from '../../core/rollout/hold/index.ts';
import { TransientError, UsageError } from '../../core/std/errors.ts';
import { isBusyOrFailing } from '../../core/std/is-busy-or-failing.ts';
import { asObject, type JsonObject, objectAt, textAt } from '../../core/std/json.ts';
import type { ApiServer, ClusterRequest } from '../../ports/cluster.ts';
import { sendRequest } from '../shared/send-request.ts';

interface Earlier {
  /** The ConfigMap, if there is one. */
  readonly stored: unknown;
  readonly isActive: boolean;
}

type Sleep = (ms: number) => Promise<void>;

/** A ConfigMap that is too old for the new end is recreated. */
export async function writeHold(cluster: ApiServer, hold: Hold, { stored, isActive }: Earlier, sleep: Sleep) {
  const create = { method: 'POST', path: configMapsPath(hold.namespace), body: holdConfigMap(hold) } as const;
  if (textAt(objectAt(asObject(stored), 'metadata'), 'deletionTimestamp') !== undefined)
    throw new TransientError(`the ConfigMap ${hold.namespace}/${holdName} of an earlier hold is being deleted`, {
      hint: 'try again when it is gone; if it stays, remove its finalizers',
    });
  if (stored === undefined) {
    await send(cluster, create);
  } else if (hold.untilMs <= latestEndMs(stored)) {
    await send(cluster, { ...create, method: 'PUT', path: `${create.path}/${holdName}` });
  } else {
    if (isActive) await checkCreation(cluster, create);
    await send(cluster, deletionOf(hold.namespace), 'missing-ok').catch(mayBeDeleted);
    await recreate(cluster, create, sleep);
  }
}

const repeatNow = 'run the command again now, because pods follow rollouts.yml without a hold';

/** The API server may have deleted the hold although the request has failed. */
function mayBeDeleted(error: unknown): never {
  if (!(error instanceof TransientError)) throw error;
  throw new TransientError(`the renewal has failed, and may have deleted the old hold: ${error.message}`, {
    hint: repeatNow,
  });
}

/** 409 counts as success: the API server checks quotas and policies first, and only then finds the old ConfigMap. */
async function checkCreation(cluster: ApiServer, create: ClusterRequest): Promise<void> {
  const { status, body } = await sendRequest(cluster, { ...create, path: `${create.path}?dryRun=All` });
  if (status < 300 || status === 409) return;
  const message = `the hold keeps its old end, because a renewal needs a new ConfigMap: ${reasonOf(status, body)}`;
  throw new (isTransient(status) ? TransientError : UsageError)(message, { hint: 'remove the cause, and try again' });
}

const pausesMs = [250, 500, 1000, 2000, 4000];

/** Retries, because a quota still counts the deleted ConfigMap for a moment. 409 on a retry means that an earlier request succeeded. */
async function recreate(cluster: ApiServer, create: ClusterRequest, sleep: Sleep): Promise<void> {
  const noAnswer = (error: unknown) => ({ status: 503, body: { message: String(error) } });
  for (let tries = 0; ; tries++) {
    const { status, body } = await sendRequest(cluster, create).catch(noAnswer);
    if (status < 300 || (status === 409 && tries > 0 && textAt(asObject(body), 'reason') === 'AlreadyExists')) return;
    const pauseMs = pausesMs[tries];
    if (pauseMs === undefined || status === 409)
      throw new TransientError(
        `the old hold is deleted, but the new one cannot be created: ${reasonOf(status, body)}`,
        { hint: repeatNow },
      );
    await sleep(pauseMs);
  }
}

export async function deleteHold(cluster: ApiServer, namespace: string): Promise<void> {
  await send(cluster, deletionOf(namespace));
}

function deletionOf(namespace: string): ClusterRequest {
  return { method: 'DELETE', path: `${configMapsPath(namespace)}/${holdName}` };
}

function configMapsPath(namespace: string): string {
  return `/api/v1/namespaces/${namespace}/configmaps`;
}

/** @param missing accepts 404, which a repeated DELETE gets if only the first answer was lost */
export async function send(cluster: ApiServer, request: ClusterRequest, missing?: 'missing-ok'): Promise<JsonObject> {
  const { status, body } = await sendRequest(cluster, request);
  if (status < 300 || (status === 404 && missing !== undefined)) return asObject(body);
  const message = `${request.method} ${request.path}: ${reasonOf(status, body)}`;
  if (isTransient(status)) throw new TransientError(message, { hint: 'try again' });
  const isWrongNamespace = status === 403 || status === 404;
  const hint = isWrongNamespace
    ? 'name a namespace in which you have the role `edit` with -n'
    : 'remove the cause, and try again';
  throw new UsageError(message, { hint });
}

const isTransient = (status: number): boolean => status === 409 || isBusyOrFailing(status);

const reasonOf = (status: number, body: unknown): string => textAt(asObject(body), 'message') ?? `HTTP ${status}`;
