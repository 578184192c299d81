// Runs the mover's work while this replica is the leader.
import type { Log } from '../../ports/log.ts';

export interface Election {
  /** Acquires or renews the Lease; resolves to whether this replica is the leader. */
  readonly renew: () => Promise<boolean>;
  readonly isLeader: () => boolean;
  readonly sleep: (ms: number) => Promise<void>;
  readonly log: Log;
}

const renewMs = 2000;
const checkMs = 100;
const longestWaitMs = 120_000;

/** Calls `lead` each time that this replica becomes the leader. Resolves after `stop` has aborted. `sleep` must end early then. */
export async function whileLeader(
  election: Election,
  stop: AbortSignal,
  lead: (leadership: AbortSignal) => Promise<unknown>,
): Promise<void> {
  const { isLeader, sleep } = election;
  // A replica that waits for its old work cannot lead, so it leaves the Lease to the others.
  let isWaiting = false;
  const renewing = renewLease({ ...election, renew: async () => !isWaiting && (await election.renew()) }, stop);
  for (; !stop.aborted; await sleep(checkMs)) {
    if (!isLeader()) continue;
    const leadership = new AbortController();
    const work = lead(AbortSignal.any([stop, leadership.signal]));
    // This is apart from the renewal, because a request to the API server can hang.
    while (isLeader() && !stop.aborted) await sleep(checkMs);
    leadership.abort();
    isWaiting = true;
    await waitForEnd(work, election, stop);
    isWaiting = false;
  }
  await renewing;
}

/** Work that hangs must not keep this replica from leading again. It can change nothing, because each write checks `leadership` first. */
async function waitForEnd(work: Promise<unknown>, { sleep, log }: Election, stop: AbortSignal): Promise<void> {
  const ended = work.then(() => true);
  for (let waitedMs = 0; !stop.aborted; waitedMs += checkMs) {
    if (await Promise.race([ended, sleep(checkMs).then(() => false)])) return;
    if (waitedMs >= longestWaitMs) return log.error({}, 'the work of the last leadership has not ended');
  }
  await work;
}

async function renewLease({ renew, isLeader, sleep, log }: Election, stop: AbortSignal): Promise<void> {
  let wasLeader: boolean | undefined;
  while (!stop.aborted) {
    await renew();
    if (isLeader() !== wasLeader) log.info({}, isLeader() ? 'this replica is the leader' : 'waiting for the Lease');
    wasLeader = isLeader();
    await sleep(renewMs);
  }
}

/** The same function, which fails after the leadership has ended. */
export function fenced<A, R>(call: (argument: A) => Promise<R>, leadership: AbortSignal): (argument: A) => Promise<R> {
  return (argument) =>
    leadership.aborted ? Promise.reject(new Error('this replica is no longer the leader')) : call(argument);
}
