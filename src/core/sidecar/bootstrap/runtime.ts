// Envoy's runtime flags: those that Istio's configuration needs, overridden by ProxyConfig. Also the connection limit.
import { type JsonObject, objectAt, put, textsAt } from '../../std/json.ts';

export interface RuntimeSources {
  /** ProxyConfig. */
  readonly config: JsonObject;
  readonly compliancePolicy: string;
  readonly stripFragment: boolean;
  readonly keepWebSockets?: boolean;
}

/** ProxyConfig has only texts, but Envoy needs booleans. An empty text removes a flag. */
export function runtimeFlags({ config, compliancePolicy, stripFragment, keepWebSockets }: RuntimeSources): JsonObject {
  const flags: JsonObject = {
    're2.max_program_size.error_level': '32768',
    'envoy.deprecated_features:envoy.config.listener.v3.Listener.hidden_envoy_deprecated_use_original_dst': true,
    'envoy.reloadable_features.http_reject_path_with_fragment': false,
    'envoy.reloadable_features.fixed_heap_use_allocated': true,
    // Otherwise batches of endpoint updates can be lost (envoyproxy/envoy#45212).
    'envoy.reloadable_features.coalesce_lb_rebuilds_on_batch_update': false,
  };
  if (compliancePolicy === 'fips-140-2') flags['envoy.reloadable_features.google_grpc_disable_tls_13'] = true;
  // The flag has the opposite effect of its name, as in Istio.
  if (!stripFragment) flags['envoy.reloadable_features.http_strip_fragment_from_path_unsafe_if_disabled'] = 'false';
  // Otherwise Envoy 1.40 cuts WebSockets within `drainDuration`.
  if (keepWebSockets === true) flags['envoy.reloadable_features.use_connection_event_drain'] = false;
  for (const [name, value] of Object.entries(textsAt(config, 'runtimeValues'))) {
    if (value === '') delete flags[name];
    else put(flags, name, value === 'true' ? true : value === 'false' ? false : value);
  }
  return flags;
}

const noLimit = 2 ** 31 - 1;

/** The limit for all listeners together, from connectionSettings, proxyMetadata or runtimeValues, in this order. */
export function connectionLimit(config: JsonObject): number {
  const limit = objectAt(config, 'connectionSettings')['globalDownstreamConnectionLimit'];
  const texts = [
    textsAt(config, 'proxyMetadata')['ISTIO_META_GLOBAL_DOWNSTREAM_MAX_CONNECTIONS'],
    textsAt(config, 'runtimeValues')['overload.global_downstream_max_connections'],
  ];
  const configured = texts.find((text) => text !== undefined && /^[-+]?\d+$/.test(text));
  return typeof limit === 'number' ? limit : configured === undefined ? noLimit : Number(configured);
}
