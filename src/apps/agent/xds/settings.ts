// Settings of the xDS proxy, as rows of the table of `proxy`. Names and defaults are Istio's (pilot-agent/options).
import { bool, duration, text } from '../settings/values.ts';

export const xdsRows = {
  xdsRootCa: text('', {
    env: 'XDS_ROOT_CA',
    doc: "file with the root of the control plane's certificate; `SYSTEM`: the roots of the operating system. `XDS_HEADER_NAME=value` adds metadata to each stream",
  }),
  keepaliveEveryMs: duration('30s', {
    env: 'GRPC_KEEPALIVE_INTERVAL',
    doc: 'time between two pings to the control plane or the CA, at least 10 s',
  }),
  keepaliveTimeoutMs: duration('10s', {
    env: 'GRPC_KEEPALIVE_TIMEOUT',
    doc: 'the agent connects again if a ping has no answer within this time',
  }),
  healthAfterReady: bool('false', {
    env: 'FAIRWAY_HEALTH_AFTER_READY',
    doc: 'a VM reports no health before Envoy is ready, instead of reporting that it is unhealthy. `mxagent` needs it, because another proxy serves meanwhile',
  }),
  healthStartLimitMs: duration('0s', {
    env: 'FAIRWAY_HEALTH_START_LIMIT',
    doc: 'with `FAIRWAY_HEALTH_AFTER_READY`, an Envoy that has never been ready after this time counts as unhealthy; 0: another proxy serves, so there is no limit, and the probe has no initial delay',
  }),
  proxyConfigXds: bool('false', {
    env: 'PROXY_CONFIG_XDS_AGENT',
    doc: "the agent gets the mesh's trust anchors from the control plane",
  }),
};
