// Limits the requests that Envoy's health port forwards to the agent. Envoy answers the others itself: with 200 while the agent says that
// the proxy is ready, and otherwise with 429. If it always answered with an error, any client could make the pod unready.
import { extension } from './envoy-config.ts';

/** A request costs the agent about 1.6 ms of CPU time, so these need 3 % of a core. */
const perSecond = 20;
const always = { default_value: { numerator: 100 } };

/** The HTTP filter. It answers 429 above the limit. */
export const healthLimit = extension(
  'envoy.filters.http.local_ratelimit',
  'envoy.extensions.filters.http.local_ratelimit.v3.LocalRateLimit',
  {
    stat_prefix: 'agent',
    token_bucket: { max_tokens: perSecond, tokens_per_fill: perSecond, fill_interval: '1s' },
    filter_enabled: always,
    filter_enforced: always,
  },
);

/** The runtime value with the status that Envoy replaces by 200. No response has the status 0. */
const replaced = { runtime_key: 'fairway.ready_status', default_value: 0 };

/** The `local_reply_config` that turns the filter's answer into 200. */
export const readyAboveLimit = {
  mappers: [{ filter: { status_code_filter: { comparison: { op: 'EQ', value: replaced } } }, status_code: 200 }],
};

/** The path of the POST request to Envoy's admin port that sets the answer above the limit. */
export function healthAnswerPath(isReady: boolean): string {
  return `/runtime_modify?${replaced.runtime_key}=${isReady ? 429 : 0}`;
}

/** In Istio's template, the one route of the health port, and its first filter, which is the router. */
const healthPort =
  /("stat_prefix": "agent",)([^@]*?"routes": \[[^[\]]*"cluster": "agent"[^@"]*"http_filters": \[)(?=\{\s*"name": "envoy.filters.http.router")/;

/** Adds the limit to a rendered template, unless it has changed the health port or Envoy's own answers, or has no runtime values for the agent. */
export function withHealthLimit(bootstrap: string): string {
  const [port = ''] = healthPort.exec(bootstrap) ?? [];
  const isStock = port.split('"match"').length === 2 && !/local_?reply_?config/i.test(bootstrap);
  if (!isStock || !bootstrap.includes('"admin_layer"')) return bootstrap;
  const [reply, filter] = [readyAboveLimit, healthLimit].map((each) => JSON.stringify(each));
  return bootstrap.replace(healthPort, `$1 "local_reply_config": ${reply},$2${filter},`);
}
