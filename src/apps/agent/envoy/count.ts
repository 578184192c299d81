// Reads the counters that show whether a draining Envoy still has traffic.
import {
  connectionTables,
  countActive,
  countQuery,
  needsSendQueues,
  type PollUnit,
  type Reading,
  readAllSendQueues,
  readSendQueues,
  trafficPorts,
} from '../../../core/sidecar/proxy/index.ts';
import type { Host } from '../../../ports/host.ts';
import { hasTimedOut } from '../hang-check.ts';
import { requestAdmin } from './admin.ts';
import type { EnvoyOptions } from './options.ts';

const timeoutMs = 2000;

export async function count(
  { admin, ownListeners, policy }: EnvoyOptions,
  host: Host,
  { unit, pid }: { readonly unit: PollUnit; readonly pid: number | undefined },
): Promise<Reading> {
  const timeBefore = mainThreadTime(host, pid);
  const response = await requestAdmin(host, { method: 'GET', admin, path: countQuery(unit), timeoutMs });
  if (response.kind === 'failed')
    return { ...response, isBusy: hasTimedOut(response) && mainThreadTime(host, pid) !== timeBefore };
  const reading = countActive(response.text, unit, ownListeners, policy.emitsAllCounters);
  if (!needsSendQueues(policy, reading)) return reading;
  if (unit === 'inbound-requests' && hasConnections(response.text, ownListeners))
    return readAllSendQueues(readTables(host), [admin.port, ...ownListeners.ports]);
  return readSendQueues(readTables(host), trafficPorts(response.text, ownListeners));
}

function hasConnections(stats: string, own: EnvoyOptions['ownListeners']): boolean {
  const reading = countActive(stats, 'connections', own);
  return reading.kind === 'active' && reading.count > 0;
}

/** The CPU time of the thread that serves the admin port: fields 14 and 15 of its `stat` file. Field 2 can contain any character. */
function mainThreadTime({ files }: Host, pid: number | undefined): string | undefined {
  return files.read(`/proc/${pid}/task/${pid}/stat`)?.split(') ').at(-1)?.split(' ').slice(11, 13).join(' ');
}

export function readTables({ files }: Host): string {
  return connectionTables.map((path) => files.read(path) ?? '').join('\n');
}
