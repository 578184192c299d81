// Lets a complete request wait for its turn, within the limit for memory.
import type { IncomingMessage } from 'node:http';
import { detachText } from '../../core/std/detach.ts';
import type { FairQueue } from './fair-queue.ts';
import type { MemoryBudget } from './memory-budget.ts';

/** API servers write the namespace of a review before the user and the pod. */
const namespaceField = /"namespace":"([-a-z0-9]{1,63})"/;

/** Returns the result of `work`; undefined if the connection was closed before. */
export function inTurn<T>(
  { socket }: IncomingMessage,
  body: string,
  { queue, memory }: { readonly queue: FairQueue; readonly memory: MemoryBudget },
  work: () => T,
): Promise<T | undefined> {
  const { promise, resolve, reject } = Promise.withResolvers<T | undefined>();
  const namespace = detachText(namespaceField.exec(body.slice(0, 2048))?.[1] ?? '');
  const cancel = queue.add({ address: socket.remoteAddress ?? '', namespace }, () => {
    memory.release(share);
    try {
      resolve(socket.destroyed ? undefined : work());
    } catch (error) {
      reject(error);
    }
  });
  const share = memory.open(() => {
    cancel();
    socket.destroy();
    resolve(undefined);
  });
  // A character outside Latin-1 makes V8 use two bytes for each one.
  memory.add(share, 2 * body.length);
  return promise;
}
