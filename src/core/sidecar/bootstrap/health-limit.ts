// Limits the requests that Envoy's health port forwards to the agent, while the proxy is ready. Envoy answers the others itself, with 200.
// With an error instead, any client could make the pod unready.
import { extension } from './envoy-config.ts';

/** A request costs the agent about 1.6 ms of CPU time, so these need 3 % of a core. */
const perSecond = 20;
/** The percentage of requests to which the limit applies. */
const runtimeKey = 'fairway.health_limit';

/** The HTTP filter. It is off until the agent turns it on, and then answers 429 above the limit. */
export const healthLimit = extension(
  'envoy.filters.http.local_ratelimit',
  'envoy.extensions.filters.http.local_ratelimit.v3.LocalRateLimit',
  {
    stat_prefix: 'agent',
    token_bucket: { max_tokens: perSecond, tokens_per_fill: perSecond, fill_interval: '1s' },
    filter_enabled: { runtime_key: runtimeKey, default_value: { numerator: 0 } },
    filter_enforced: { default_value: { numerator: 100 } },
  },
);

/** Older versions of Envoy require a runtime key. */
const isLimited = { comparison: { op: 'EQ', value: { runtime_key: 'fairway.limited_status', default_value: 429 } } };

/** The `local_reply_config` that turns the filter's answer into 200. */
export const readyAboveLimit = { mappers: [{ filter: { status_code_filter: isLimited }, status_code: 200 }] };

/** The path of the POST request to Envoy's admin port that turns the limit on or off. */
export function healthLimitPath(isOn: boolean): string {
  return `/runtime_modify?${runtimeKey}=${isOn ? 100 : 0}`;
}

/** In Istio's template, the one route of the health port, and its first filter, which is the router. */
const healthPort =
  /("stat_prefix": "agent",)([^@]*?"routes": \[[^[\]]*"cluster": "agent"[^@"]*"http_filters": \[)(?=\{\s*"name": "envoy.filters.http.router")/;

/** Adds the limit to a rendered template, unless it has changed the health port or Envoy's own answers. */
export function withHealthLimit(bootstrap: string): string {
  const [port = ''] = healthPort.exec(bootstrap) ?? [];
  const hasOneRoute = port.split('"match"').length === 2;
  if (!hasOneRoute || /local_?reply_?config/i.test(bootstrap)) return bootstrap;
  const [reply, filter] = [readyAboveLimit, healthLimit].map((each) => JSON.stringify(each));
  return bootstrap.replace(healthPort, `$1 "local_reply_config": ${reply},$2${filter},`);
}
