// Limits the requests that Envoy's health port forwards to the agent. Envoy answers the others itself, with 200: it serves this port only when
// it has its configuration. With an error instead, any client could make the pod unready.
import { extension } from './envoy-config.ts';

/** A request costs the agent about 1.6 ms of CPU time. */
const perSecond = 100;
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

const isLimited = { comparison: { op: 'EQ', value: { default_value: 429, runtime_key: 'agent.limited_status' } } };

/** The `local_reply_config` that turns the filter's answer into 200. */
export const readyAboveLimit = { mappers: [{ filter: { status_code_filter: isLimited }, status_code: 200 }] };

/** In Istio's template, the routes of the health port and the start of its filters. Another extension in between has an `@type`. */
const healthPort = /("stat_prefix": "agent",)(\s*"route_config":[^@]*?"http_filters": \[)(?=\s*\{)/;

/** Adds the limit to a rendered template, unless it changes Envoy's own answers already. */
export function withHealthLimit(bootstrap: string): string {
  if (/local_?reply_?config/i.test(bootstrap)) return bootstrap;
  const [reply, filter] = [readyAboveLimit, healthLimit].map((each) => JSON.stringify(each));
  return bootstrap.replace(healthPort, `$1 "local_reply_config": ${reply},$2${filter},`);
}
