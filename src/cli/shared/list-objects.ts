// Lists of a cluster's objects, in pages.
import { loginHint } from '../../apps/shared/login-hint.ts';
import { Pager } from '../../apps/shared/pager.ts';
import { TransientError } from '../../core/std/errors.ts';
import { isBusyOrFailing } from '../../core/std/is-busy-or-failing.ts';
import { asList, asObject, textAt } from '../../core/std/json.ts';
import type { ApiServer, ClusterResponse } from '../../ports/cluster.ts';
import { busyHint, failureText, sendRequest } from './send-request.ts';

/** The media type for a list of only metadata. `list` also empties its managedFields. */
export const metadataOnly = 'application/json;as=PartialObjectMetadataList;v=v1;g=meta.k8s.io';

export interface Named {
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly creationTimestamp?: string;
    readonly deletionTimestamp?: string;
    readonly labels?: Readonly<Record<string, string>>;
    readonly annotations?: Readonly<Record<string, string>>;
    readonly ownerReferences?: readonly {
      readonly kind: string;
      readonly name?: string;
      readonly controller?: boolean;
    }[];
  };
}

/** Returns what is needed of an object, so that a large cluster fits into memory. */
export type Keep<T> = (object: unknown) => T;

/** Lists all objects below a path. @throws TransientError if the API server does not return them */
export async function list<T = unknown>(
  cluster: ApiServer,
  path: string,
  accept?: string,
  keep?: Keep<T>,
): Promise<readonly T[]> {
  const found = await listIfServed(cluster, path, accept, keep);
  if (found !== undefined) return found;
  throw new TransientError(`GET ${path}: HTTP 404`, { hint: 'the cluster does not serve objects of this type' });
}

/** The hint for answers that no API server gives. */
export const notAnApiServer = 'the server in the kubeconfig is not an API server, or a proxy requires a login';

/** More objects than a cluster can have. */
const mostObjects = 500_000;

/** Like `list`, but returns undefined if the cluster does not serve these objects. */
export async function listIfServed<T = unknown>(
  cluster: ApiServer,
  path: string,
  accept?: string,
  keep: Keep<T> = (object) => object as T,
): Promise<readonly T[] | undefined> {
  // The version of the first page is gone. client-go then lists without pages, but such an answer has no limit.
  return await readPages(cluster, { path, accept }, keep).catch((error: unknown) => {
    if (!(error instanceof TransientError && error.httpStatus === 410)) throw error;
    return readPages(cluster, { path, accept }, keep);
  });
}

async function readPages<T>(
  cluster: ApiServer,
  { path, accept }: { readonly path: string; readonly accept: string | undefined },
  keep: Keep<T>,
): Promise<readonly T[] | undefined> {
  const format = accept === undefined ? {} : { accept, skipsManagedFields: accept === metadataOnly };
  const request = { method: 'GET', path, ...format } as const;
  const pager = new Pager((each) => sendRequest(cluster, each), request);
  const pages: (readonly T[])[] = [];
  let next = '';
  while (pager.requested < mostObjects) {
    // A whole page in a variable would stay in memory during the next request.
    const page = await pager.read(next).then((each) => (each.status === 404 ? undefined : pageOf(path, each, keep)));
    if (page === undefined) return undefined;
    pages.push(page.items);
    if (page.next === '') return pages.flat();
    if (page.next === next) break;
    next = page.next;
  }
  throw new TransientError(`GET ${path}: the list does not end`, { hint: notAnApiServer });
}

interface Page<T> {
  readonly items: readonly T[];
  /** The token for the next page, or "". */
  readonly next: string;
}

/** A proxy in front of the API server may answer with its own page, for example for a login. */
function pageOf<T>(path: string, { status, body }: ClusterResponse, keep: Keep<T>): Page<T> {
  if (status !== 200) throw failedRead(path, status, body);
  // Some servers write null for an empty list.
  const { items, metadata } = asObject(body);
  if (!(items === null || Array.isArray(items)) || !asList(items).every(isNamed))
    throw new TransientError(`GET ${path}: the answer is not a list of objects`, { hint: notAnApiServer });
  return { items: asList(items).map(keep), next: textAt(asObject(metadata), 'continue') ?? '' };
}

function isNamed(item: unknown): boolean {
  return textAt(asObject(asObject(item)['metadata']), 'name') !== undefined;
}

/** Whether a list has failed because the account may not read it. */
export function isForbidden(error: unknown): error is TransientError {
  return error instanceof TransientError && error.httpStatus === 403;
}

export function noneIfForbidden(error: unknown): readonly never[] {
  if (isForbidden(error)) return [];
  throw error;
}

/** For a check in which a missing right must not count as an empty list. */
export function unknownIfForbidden(error: unknown): undefined {
  if (isForbidden(error)) return undefined;
  throw error;
}

export function failedRead(path: string, status: number, body: unknown): TransientError {
  const hint =
    status === 401
      ? loginHint
      : status === 403
        ? 'the account needs the right to list it'
        : status === 410 || isBusyOrFailing(status)
          ? busyHint
          : notAnApiServer;
  return new TransientError(failureText({ method: 'GET', path }, { status, body }), { hint, httpStatus: status });
}
