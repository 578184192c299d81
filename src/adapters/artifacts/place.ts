// Reads files of a store: a web server or a folder.

import { constants, type FileHandle, open, realpath } from 'node:fs/promises';
import { join } from 'node:path';
import { basicLogin, hasUnclearHost } from '../../core/std/basic-login.ts';
import { TransientError, UsageError } from '../../core/std/errors.ts';
import { isBusyOrFailing } from '../../core/std/is-busy-or-failing.ts';
import { trustMachineRoots } from '../node/machine-roots.ts';
import { realPathBelow } from '../node/path-below.ts';

export interface Place {
  /** For messages. */
  readonly name: string;
  /**
   * The bytes of a file from an offset on, or from its start if the server cannot do that. Undefined if there is no such
   * file. A connection that fails, also within the bytes, is a TransientError. For an error response, see `statusFailure`.
   */
  readonly get: (path: string, from?: number) => Promise<Part | undefined>;
}

export interface Part {
  /** The offset of the first byte. */
  readonly from: number;
  readonly bytes: AsyncIterable<Uint8Array>;
}

/** How long a server may be silent. */
const defaultIdleMs = 30_000;
/** How long a request may take. The next one continues a download. */
const longestMs = 3_600_000;

interface Limits {
  readonly idleMs?: number | undefined;
  /** Ends all reads, as failures. */
  readonly signal?: AbortSignal | undefined;
}

/** `address` is an HTTP address or a folder. */
export function placeAt(address: string, limits: Limits = {}): Place {
  if (!/^https?:|:\/\//i.test(address)) return folderPlace(address, limits);
  const url = hasUnclearHost(address) ? null : URL.parse(address);
  return url?.protocol === 'http:' || url?.protocol === 'https:' ? webPlace(url, limits) : invalidPlace;
}

/** Messages must not contain the address. It can have a password, and every host can read a machine's report. */
const invalidPlace: Place = {
  name: 'the store',
  get: () => {
    const remedy = 'percent-encode /, ? and # in a password, and @ after the host';
    return Promise.reject(new UsageError(`the address of the store is not a valid HTTP or HTTPS address; ${remedy}`));
  },
};

function folderPlace(folder: string, { signal }: Limits): Place {
  return {
    name: folder,
    get: async (path, from = 0) => {
      try {
        return { from, bytes: (await openInStore(folder, path)).createReadStream({ start: from, signal }) };
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
        throw error;
      }
    },
  };
}

/** Opens only regular files. An attacker can replace the file with a link or a pipe after its path has been checked. */
async function openInStore(folder: string, path: string): Promise<FileHandle> {
  const { O_RDONLY, O_NOFOLLOW, O_NONBLOCK } = constants;
  const file = await open(await realPathInStore(folder, path), O_RDONLY | O_NOFOLLOW | O_NONBLOCK);
  if ((await file.stat()).isFile()) return file;
  await file.close();
  throw new UsageError(`${join(folder, path)} is not a regular file`);
}

/** An attacker who can write to a store can add links to the files of its readers, such as keys. @throws UsageError for such a link */
export async function realPathInStore(folder: string, path: string): Promise<string> {
  const top = await realpath(folder);
  const inner = realPathBelow(top, await realpath(join(folder, path)));
  if (inner !== undefined) return join(top, inner);
  throw new UsageError(`${join(folder, path)} leads out of the store`, {
    hint: 'remove the link, and check who can write to the store',
  });
}

function webPlace(base: URL, limits: Limits): Place {
  const { href, authorization } = withoutPassword(base);
  return {
    name: href,
    get: async (path, from = 0) => {
      const url = new URL(path, href);
      const headers = { ...authorization, 'accept-encoding': 'identity', ...(from > 0 && { range: `bytes=${from}-` }) };
      const { response, bytes } = await request(url, headers, limits);
      const { status } = response;
      if (status === 200) return { from: 0, bytes };
      if (status === 206) return { from: startOf(response), bytes };
      await response.body?.cancel();
      // S3 answers with 403 for a missing file if the reader may not list the bucket.
      if (status === 404 || status === 403) return undefined;
      const hint = 'check the address; a name and a password can be in it';
      throw statusFailure(status, `${url.href}: HTTP ${status}`, { hint });
    },
  };
}

/** A TransientError if the same request can succeed later, else a UsageError with the details. */
export function statusFailure(status: number, message: string, details: { readonly hint?: string } = {}): Error {
  const isTransient = status === 408 || isBusyOrFailing(status);
  return isTransient ? new TransientError(message) : new UsageError(message, details);
}

/** Whether a store or a disk could not be used. Such an error does not mean that the content of the store is wrong. */
export function isAccessFailure(error: unknown): boolean {
  return error instanceof TransientError || error instanceof UsageError || 'syscall' in (error as Error);
}

/** The offset of a partial response; NaN if the server does not send it. */
function startOf({ headers }: Response): number {
  return Number(/^bytes (\d+)-/.exec(headers.get('content-range') ?? '')?.[1]);
}

/** Requests with a name or a password in the address are not allowed by `fetch`. */
export function withoutPassword(address: URL): {
  readonly href: string;
  readonly authorization: Readonly<Record<string, string>>;
} {
  const href = `${address.origin}${address.pathname.replace(/\/*$/, '/')}`;
  const login = basicLogin(address);
  return { href, authorization: login === undefined ? {} : { authorization: login } };
}

async function request(
  url: URL,
  headers: Readonly<Record<string, string>>,
  limits: Limits,
): Promise<{ readonly response: Response; readonly bytes: AsyncIterable<Uint8Array> }> {
  const { signal, watch } = watchDownload(url.href, limits);
  // Bun's fetch takes roots only from this option.
  const trust = url.protocol === 'https:' ? { tls: { ca: trustMachineRoots() } } : {};
  const response = await fetch(url, { headers, signal, ...trust }).catch((cause: unknown) => {
    throw connectionFailure(url.href, cause);
  });
  return { response, bytes: watch(response.body ?? []) };
}

interface Download {
  /** Aborts the request if the server is silent or too slow. */
  readonly signal: AbortSignal;
  /** Passes the body on. @throws TransientError if the connection breaks */
  readonly watch: (body: AsyncIterable<Uint8Array> | Iterable<Uint8Array>) => AsyncIterable<Uint8Array>;
}

export function watchDownload(address: string, { idleMs = defaultIdleMs, signal }: Limits = {}): Download {
  const silence = new AbortController();
  const timer = setTimeout(() => silence.abort(new Error(`no data for ${idleMs / 1000} s`)), idleMs).unref();
  return {
    signal: AbortSignal.any([silence.signal, AbortSignal.timeout(longestMs), ...(signal ? [signal] : [])]),
    async *watch(body) {
      try {
        for await (const chunk of body) {
          timer.refresh();
          yield chunk;
        }
      } catch (cause) {
        throw connectionFailure(address, cause);
      } finally {
        clearTimeout(timer);
      }
    },
  };
}

function connectionFailure(address: string, cause: unknown): TransientError {
  return new TransientError(`${address}: ${reasonOf(cause)}`, { cause });
}

/** `fetch` hides the reason of a failed connection in the cause. */
export function reasonOf(error: unknown): string {
  const { message, cause } = error as Error;
  return cause instanceof Error ? cause.message || String((cause as NodeJS.ErrnoException).code) : message;
}
