// Decides whether a process hangs: six requests in a row to its port time out, which takes about a minute. A closed port is not a
// sign of a hang, because agents and Envoy may close theirs during a drain.
import type { FetchResult, Host, HttpRequest } from '../../ports/host.ts';

/** The time-out of a request, and the pause after it. */
export const hangCheckMs = 5000;
const mostTimeOuts = 6;

/**
 * Returns a function that sends one request, and returns whether the process hangs.
 * @param options.mayBeBlocked a firewall may drop all requests, so time-outs count only after the first answer
 */
export function hangCheck(
  host: Host,
  at: Pick<HttpRequest, 'host' | 'port'>,
  { mayBeBlocked = false } = {},
): () => Promise<boolean> {
  let timeOuts = 0;
  let isReachable = !mayBeBlocked;
  return async () => {
    const result = await host.net.fetch({ method: 'GET', ...at, path: '/', timeoutMs: hangCheckMs });
    isReachable ||= result.kind === 'answer';
    timeOuts = isReachable && hasTimedOut(result) ? timeOuts + 1 : 0;
    return timeOuts >= mostTimeOuts;
  };
}

export function hasTimedOut(result: FetchResult): boolean {
  return result.kind === 'failed' && result.problem.startsWith('no response within');
}
