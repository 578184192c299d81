// A change of the proxy ends only when the machine's probe could have failed with the new proxy. Otherwise mxrc would update the next
// machine while a broken one still counts as healthy.
import { runningProxyConfig } from '../../../core/sidecar/proxy/index.ts';
import { healthPolicyOf, slowestFailureMs } from '../../../core/sidecar/xds/index.ts';
import type { Host } from '../../../ports/host.ts';
import { hasTimedOut } from '../hang-check.ts';
import { pause } from '../pause.ts';
import { fetchAdmin, type Running } from './running.ts';

/** mxrc reports an update after 30 minutes, and a drain can take 10. */
const longestWaitMs = 600_000;

/** Returns at once if the proxy has no readiness probe. An Envoy that hangs is asked again. */
export async function awaitProbes(host: Host, { slot }: Running): Promise<void> {
  const endMs = host.clock.nowMs() + longestWaitMs;
  const read = () => fetchAdmin(host, slot, { method: 'GET', path: '/server_info', timeoutMs: 10_000 });
  let response = await read();
  while (hasTimedOut(response) && host.clock.nowMs() < endMs) response = await pause(host, 1000).then(read);
  const info = response.kind === 'answer' ? new TextDecoder().decode(response.body) : '';
  const policy = healthPolicyOf(runningProxyConfig(info));
  if (policy !== undefined) await pause(host, Math.min(slowestFailureMs(policy), endMs - host.clock.nowMs()));
}
