// Logs an error if the main thread of Envoy hangs. Its workers still serve, so the machine stays healthy, but it gets no new configuration.
// The proxy is not restarted: if the configuration causes the hang, the next Envoy never gets ready.
import { hasTimedOut } from '../hang-check.ts';
import type { Context } from '../part.ts';
import { pause } from '../pause.ts';
import type { Folders } from './layout.ts';
import { fetchAdmin, findServing } from './running.ts';

const checkEveryMs = 60_000;
/** A large configuration can block the main thread for a minute. */
const mostTimeOuts = 5;
const request = { method: 'GET', path: '/ready', timeoutMs: 10_000 } as const;

export async function logHungEnvoy(folders: Folders, { host, log }: Context): Promise<never> {
  let [timeOuts, lastPid] = [0, 0];
  for (;;) {
    await pause(host, checkEveryMs);
    const proxy = findServing(host, folders);
    const isSilent = proxy !== undefined && hasTimedOut(await fetchAdmin(host, proxy.slot, request));
    if (!isSilent || proxy.pid !== lastPid) timeOuts = 0;
    if (!isSilent) continue;
    [timeOuts, lastPid] = [timeOuts + 1, proxy.pid];
    if (timeOuts % mostTimeOuts === 0)
      log(
        'error',
        'the admin port of Envoy has not answered for five minutes; it gets no new endpoints or certificates',
        {
          revision: proxy.revision,
          hint: 'remove any DestinationRule whose caCrl is not a regular file, then restart the proxy',
        },
      );
  }
}
