// The requests to Envoy's admin port that close a proxy's ports, and ask its HTTP clients to reconnect.
import { parseObject, textAt } from '../../std/json.ts';

/**
 * From Envoy 1.40 on, a drain cuts WebSockets within `drainDuration`. The flag that prevents this has no effect on open connections. So these
 * versions close their ports without a drain, and a failed health check makes them end HTTP connections after the next response.
 * @param serverInfo the answer to `/server_info`
 */
export function retireRequests(step: 'close' | 'drain', serverInfo: string): readonly string[] {
  const [, minor = '0'] = /\/1\.(\d+)\./.exec(textAt(parseObject(serverInfo) ?? {}, 'version') ?? '') ?? [];
  if (Number(minor) < 40) return [step === 'close' ? '/drain_listeners' : '/drain_listeners?graceful&skip_exit'];
  const withoutDrain = '/runtime_modify?envoy.reloadable_features.non_graceful_drain_notifies_connections=false';
  return step === 'close' ? [withoutDrain, '/drain_listeners'] : ['/healthcheck/fail'];
}
