// An API server with one list, whose first objects count as 9 MiB each.
import { TransientError } from '../../../core/std/errors.ts';
import type { Cluster } from '../../../ports/cluster.ts';

/** `pages` has the MiB of each returned page. */
export function largeObjects(count: number, large: number, spec: object = {}) {
  const pages: number[] = [];
  const send: Cluster['send'] = ({ path, maxBytes = 256 * 2 ** 20 }) => {
    const query = new URL(path, 'http://cluster').searchParams;
    const start = Number(query.get('continue'));
    const end = Math.min(count, start + Number(query.get('limit') ?? count));
    const size = 9 * Math.max(0, Math.min(end, large) - start);
    if (size * 2 ** 20 > maxBytes) return Promise.reject(new TransientError('too long', { cause: new RangeError() }));
    pages.push(size);
    const items = Array.from({ length: end - start }, (_, i) => ({ metadata: { name: `a${start + i}` }, spec }));
    return Promise.resolve({ status: 200, body: { items, metadata: end < count ? { continue: String(end) } : {} } });
  };
  return { pages, cluster: { send, follow: undefined as never } };
}
