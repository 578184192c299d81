// Limits the memory of running moves. Each keeps about four whole objects, such as its pod and its owners, and a tenant decides how large they are.
import { TransientError } from '../../../core/std/errors.ts';
import { asObject } from '../../../core/std/json.ts';
import { keptBytes } from '../../../core/std/kept-bytes.ts';
import type { Cluster, ClusterRequest } from '../../../ports/cluster.ts';

/** Usual pods have a third of this size. A move with smaller objects never waits. */
const largeBytes = 256 * 2 ** 10;
/** For the sum of the largest object of each move. Hostile objects need up to ten times this memory. */
const namespaceBytes = 5 * 2 ** 20;
const totalBytes = 12 * 2 ** 20;
/** A pod grows during its move, which must not stop that move. */
const growth = 1.5;
/** Upgrades may use this part of the limits. The rest is kept for holds, rollbacks and repairs. */
const partOfUpgrades = 0.7;

export class NoRoomError extends TransientError {}

interface User {
  readonly namespace: string;
  readonly isUrgent: boolean;
}

interface Share extends User {
  bytes: number;
}

export class LargeObjects {
  readonly #shares = new Set<Share>();

  /** Runs one move. Its reads throw a NoRoomError if the object is large and other moves keep too many large ones. */
  async use<T>(cluster: Cluster, user: User, move: (limited: Cluster) => Promise<T>): Promise<T> {
    const share = { ...user, bytes: 0 };
    const send: Cluster['send'] = async (request) => {
      const response = await cluster.send(request);
      if (isKept(request, response.body)) this.#grow(share, keptBytes(response.body));
      return response;
    };
    this.#shares.add(share);
    try {
      return await move({ ...cluster, send });
    } finally {
      this.#shares.delete(share);
    }
  }

  #grow(share: Share, bytes: number): void {
    if (bytes <= share.bytes) return;
    const others = [...this.#shares].filter((each) => each !== share && each.bytes > largeBytes);
    const near = others.filter(({ namespace }) => namespace === share.namespace);
    const part = share.isUrgent ? 1 : partOfUpgrades;
    const factor = bytes <= growth * share.bytes ? growth : part;
    const exceeds = (shares: readonly Share[], limit: number): boolean =>
      shares.length > 0 && shares.reduce((sum, each) => sum + each.bytes, bytes) > factor * limit;
    if (bytes > largeBytes && (exceeds(near, namespaceBytes) || exceeds(others, totalBytes)))
      throw new NoRoomError('its objects are large, so it waits for other moves with large objects');
    share.bytes = bytes;
  }
}

/** Lists are reduced by `listAt`, and the answers to writes are not kept. */
function isKept({ method, path }: ClusterRequest, body: unknown): boolean {
  return (method === 'GET' || path.endsWith('dryRun=All')) && !('items' in asObject(body));
}
