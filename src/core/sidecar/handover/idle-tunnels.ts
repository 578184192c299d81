// Envoy does not close an idle HBONE tunnel during a drain. So callers send new connections through it to a proxy that is about to end.
import { parseDurationMs } from '../../std/duration.ts';
import type { Problem } from '../../std/errors.ts';
import { usualPolicy } from './policy.ts';

/** A path on Envoy's admin port. */
export const tunnelQuery = '/config_dump?resource=dynamic_listeners&name_regex=connect_terminate';

/** A warning if the answer to `tunnelQuery` has a listener whose idle tunnels stay open longer than a move waits. */
export function idleTunnels(text: string, namespace: string): readonly Problem[] {
  if (!text.includes('"connect_terminate"')) return [];
  const idleMs = parseDurationMs(/"idle_timeout": "(.{1,32}?)"/.exec(text)?.[1] ?? '') ?? 0;
  if (idleMs > 0 && idleMs < usualPolicy.quietMs) return [];
  return [
    {
      code: 'tunnels-stay-open',
      severity: 'warning',
      path: namespace,
      message:
        'proxies accept HBONE and do not close idle tunnels, so a move can cut new connections of callers that use HBONE, such as ztunnel',
      hint: 'if your services have such callers, see docs/how-to/protect-long-requests.md first',
    },
  ];
}
