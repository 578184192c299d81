// Starts one query per turn of the event loop. Otherwise each turn would first answer all queries that have arrived. A
// probe needs several turns, so it would time out while DNS uses all processor time.
import type { Host } from '../../../ports/host.ts';
import type { Responder } from './responder.ts';

/** Further queries are dropped, as by a full socket buffer. */
export const maxQueued = 2048;
/** Of all queries without an answer. Nearly all have less than 512 bytes, but a flood can use 64 KB for each. */
export const maxBytes = 4 * 2 ** 20;
const checkIdleEveryMs = 10;

export interface QueryQueue extends Pick<Responder, 'respond'> {
  /** Calls `run` as soon as no query waits for its answer. */
  readonly whenIdle: (run: () => void) => void;
}

export function queryQueue(respond: Responder['respond'], { clock }: Pick<Host, 'clock'>): QueryQueue {
  const queued: (() => void)[] = [];
  let [unanswered, unansweredBytes] = [0, 0];
  const startNext = (): void => {
    queued.shift()?.();
    if (queued.length > 0) clock.nextTurn(startNext);
  };
  const whenIdle = (run: () => void): void =>
    void clock.after(checkIdleEveryMs, () => (unanswered === 0 ? run() : whenIdle(run)));
  return {
    whenIdle,
    respond: async (transport, bytes) => {
      if (queued.length >= maxQueued || unansweredBytes + bytes.length > maxBytes) return undefined;
      unanswered++;
      unansweredBytes += bytes.length;
      if (queued.length === 0) clock.nextTurn(startNext);
      await new Promise<void>((start) => void queued.push(start));
      return await respond(transport, bytes).finally(() => {
        unanswered--;
        unansweredBytes -= bytes.length;
      });
    },
  };
}
