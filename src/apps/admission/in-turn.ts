// Lets a complete request wait for its turn.
import type { IncomingMessage } from 'node:http';
import { detachText } from '../../core/std/detach.ts';
import type { Client, FairQueue } from './fair-queue.ts';
import type { Metrics } from './metrics.ts';

interface Context {
  readonly queue: FairQueue;
  readonly metrics: Pick<Metrics, 'cut'>;
}

/** Returns the result of `work`; undefined if the connection has closed before its turn. */
export function inTurn<T>(
  { socket }: IncomingMessage,
  body: string,
  { queue, metrics }: Context,
  work: () => T,
): Promise<T | undefined> {
  const { promise, resolve } = Promise.withResolvers<T | undefined>();
  if (socket.destroyed) return Promise.resolve(undefined);
  const run = (): void => {
    socket.off('close', leave);
    resolve(new Promise<T>((resolveWork) => resolveWork(work())));
  };
  const leave = (): void => {
    cancel();
    resolve(undefined);
  };
  const cut = (): void => {
    metrics.cut.inc({ because: 'memory' });
    socket.destroy();
  };
  socket.once('close', leave);
  // One character outside Latin-1 makes V8 use two bytes for each.
  const cancel = queue.add(clientOf(socket, body), { bytes: 2 * body.length, run, cut });
  return promise;
}

/** API servers write the namespace of a review before the user and the pod. */
function clientOf({ remoteAddress = '' }: IncomingMessage['socket'], body: string): Client {
  const [, namespace = ''] = /"namespace":"([-a-z0-9]{1,63})"/.exec(body.slice(0, 2048)) ?? [];
  return { address: remoteAddress, namespace: detachText(namespace) };
}
