// Limits the work for metrics. A scrape takes milliseconds of processor time, and any pod may request one. Without a limit, the kubelet's probes
// of the application, which go through the same server, would time out, and the kubelet would restart the application.
// Each client has its own limit, so that no pod can keep Prometheus out.
import type { HostClock, RequestHandler, ServerResponse } from '../../../ports/host.ts';

/** Of one client: at once, and within a second. Prometheus needs one in 15 seconds. */
export const mostScrapes = 25;
const shortestMs = 1000;
/** After this time, a scrape whose answer is not read no longer counts. */
const longestMs = 60_000;

const busy: ServerResponse = { status: 503, body: 'too many scrapes\n' };

export function limitScrapes(scrape: RequestHandler, clock: HostClock): RequestHandler {
  /** By address. */
  const running = new Map<string, number>();
  return async (request) => {
    const { remoteAddress } = request;
    if ((running.get(remoteAddress) ?? 0) >= mostScrapes) return busy;
    count(running, remoteAddress, 1);
    const startedMs = clock.nowMs();
    const finish = once(() => {
      cancel();
      clock.after(Math.max(0, startedMs + shortestMs - clock.nowMs()), () => count(running, remoteAddress, -1));
    });
    const cancel = clock.after(longestMs, finish);
    try {
      // The end of the body is too early: its last piece can have megabytes, which stay in memory until the client reads them.
      return { ...(await scrape(request)), afterwards: finish };
    } catch (error) {
      finish();
      throw error;
    }
  };
}

function count(running: Map<string, number>, client: string, change: number): void {
  const scrapes = (running.get(client) ?? 0) + change;
  if (scrapes === 0) running.delete(client);
  else running.set(client, scrapes);
}

function once(run: () => void): () => void {
  let done = false;
  return () => {
    if (!done) run();
    done = true;
  };
}
