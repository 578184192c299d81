// A change of the proxy ends only when the machine's probe could have failed with the new proxy. Otherwise mxrc would update the next
// machine while a broken one still counts as healthy.
import { healthPolicyOf, slowestFailureMs } from '../../../core/sidecar/xds/index.ts';
import { asObject, parseObject, valueAt } from '../../../core/std/json.ts';
import type { Host } from '../../../ports/host.ts';
import { pause } from '../pause.ts';
import { type Running, readAdmin } from './running.ts';

/** mxrc reports an update after 30 minutes, and a drain can take 10. */
const longestWaitMs = 600_000;

/** Returns at once if the proxy has no readiness probe, or does not answer. */
export async function awaitProbes(host: Host, { slot }: Running): Promise<void> {
  let info = '';
  await readAdmin(host, slot)('/server_info', (text) => {
    info = text;
  }).catch(() => undefined);
  const policy = healthPolicyOf(asObject(valueAt(parseObject(info), ['node', 'metadata', 'PROXY_CONFIG'])));
  if (policy !== undefined) await pause(host, Math.min(slowestFailureMs(policy), longestWaitMs));
}
