// Reads the answer of Envoy's admin port to `/server_info`.
import { asObject, type JsonObject, parseObject, valueAt } from '../../std/json.ts';

/** The ProxyConfig with which Envoy has started. It is empty if the answer has none. */
export function runningProxyConfig(serverInfo: string): JsonObject {
  return asObject(valueAt(parseObject(serverInfo), ['node', 'metadata', 'PROXY_CONFIG']));
}
