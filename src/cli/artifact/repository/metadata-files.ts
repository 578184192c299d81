// Reads and creates the files in the folder `metadata` of a store, without verifying them. A name is like `2.snapshot`.
import { randomUUID } from 'node:crypto';
import { metadataFolder } from '../../../adapters/artifacts/index.ts';
import { readUpTo } from '../../../adapters/node/read-up-to.ts';
import { TransientError, UsageError } from '../../../core/std/errors.ts';
import type { Store } from './store.ts';

export function pathOf(name: string): string {
  return `${metadataFolder}/${name}.json`;
}

/** Several times the size that machines accept. */
const limitBytes = 2 ** 24;

/** @throws UsageError if the file is too large */
export async function readText(store: Store, name: string): Promise<string | undefined> {
  const part = await store.get(pathOf(name));
  if (part === undefined) return undefined;
  const chunks = await readUpTo(part.bytes, limitBytes);
  if (chunks === undefined) throw new UsageError(`${pathOf(name)} in ${store.name} has more than ${limitBytes} bytes`);
  return Buffer.concat(chunks).toString();
}

/** Starts from 0 after a huge version, which a thief of the online key can sign: 2 ** 53 + 1 is not a number of JavaScript. Machines accept a small one after `rotate online`. */
export async function newestFrom(store: Store, first: number, role: string): Promise<number> {
  let version = first < 2 ** 40 ? first : 0;
  for (const start = version; (await readText(store, `${version + 1}.${role}`)) !== undefined; version++)
    if (version === start) await requireNotFound(store);
  return version;
}

const wrongServerHint = 'check that no login page or cache answers in the place of the store';

/** With a server that answers each request, the search for the newest version would never end. */
async function requireNotFound(store: Store): Promise<void> {
  if ((await readText(store, randomUUID())) === undefined) return;
  throw new UsageError(`${store.name} answers with HTTP 200 for a file that does not exist`, { hint: wrongServerHint });
}

/** Reads the file back, because a proxy can answer with 200 and a login page. @throws TransientError */
export async function createFile(store: Store, name: string, content: { readonly text: string }): Promise<void> {
  if (!(await store.create(pathOf(name), content))) throw conflict(store, name);
  if ((await readText(store, name)) !== content.text) throw notStored(store, pathOf(name));
}

export function notStored(store: Store, path: string): TransientError {
  return new TransientError(`${store.name} has accepted ${path}, but does not return it`, { hint: wrongServerHint });
}

export function conflict(store: Store, name: string): TransientError {
  const hint = 'run the command again when the other one has ended';
  return new TransientError(`${store.name}: another process has just written ${pathOf(name)}`, { hint });
}
