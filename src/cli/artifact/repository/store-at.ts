// Finds the store at an address.
import http from 'node:http';
import { resolve } from 'node:path';
import { nodeProxyEnv } from '../../../adapters/node/proxy-for.ts';
import { UsageError } from '../../../core/std/errors.ts';
import { withoutCredentials } from '../../../core/std/without-credentials.ts';
import { requireClearHost } from '../../shared/config-place.ts';
import type { Io } from '../../shared/io.ts';
import { folderStore, type Store, webStore } from './store.ts';

/** @throws UsageError for an unknown kind of address */
export async function storeAt(address: string, { cwd, env }: Pick<Io, 'cwd' | 'env'>): Promise<Store> {
  const kind = /^([a-z0-9+]+):\/\//i.exec(address)?.[1]?.toLowerCase();
  if (kind === undefined) return folderStore(resolve(cwd, address));
  requireClearHost(address, '--store');
  const url = URL.parse(address);
  if (url !== null && (kind === 'http' || kind === 'https')) {
    // Node's fetch has no option for a proxy.
    http.setGlobalProxyFromEnv(nodeProxyEnv(env));
    return webStore(url);
  }
  if (url !== null && kind === 's3') return (await import('./s3-store.ts')).s3Store(url, env);
  throw new UsageError(`${withoutCredentials(address)} is not the address of a store`, {
    hint: 'use a folder, https://… or s3://BUCKET/…',
  });
}
