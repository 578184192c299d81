// Settings of Wasm modules, as rows of the table of `proxy`. Names and defaults are Istio's (pilot-agent/options,
// pilot/pkg/features).
import { anyNumber, bool, count, duration, text } from '../settings/values.ts';

export const wasmRows = {
  wasmConversion: bool('true', {
    env: 'ISTIO_AGENT_ENABLE_WASM_REMOTE_LOAD_CONVERSION',
    doc: 'the agent downloads remote Wasm modules, and Envoy loads them from files',
  }),
  wasmFolder: text('/var/lib/istio/data', {
    env: 'FAIRWAY_WASM_FOLDER',
    doc: 'folder for Wasm modules. In a pod, the default one is a volume. On a VM, start.sh or fairway-agent.service creates it',
  }),
  wasmInsecureRegistries: text('', {
    env: 'WASM_INSECURE_REGISTRIES',
    doc: 'hosts, separated by commas, whose certificates are not verified; `*`: all',
  }),
  wasmExpiryMs: duration('24h', {
    env: 'WASM_MODULE_EXPIRY',
    doc: 'a module is removed when it was not used for this time',
  }),
  wasmPurgeMs: duration('1h', { env: 'WASM_PURGE_INTERVAL', doc: 'time between two removals of expired modules' }),
  wasmRequestTimeoutMs: duration('15s', {
    env: 'WASM_HTTP_REQUEST_TIMEOUT',
    doc: 'time-out of one request for a module, except to a registry',
  }),
  wasmAttempts: count(
    '5',
    { env: 'WASM_HTTP_REQUEST_MAX_RETRIES', doc: 'maximum number of requests for a module' },
    anyNumber,
  ),
  wasmMaxBytes: count(
    '268435456',
    { env: 'ISTIO_WASM_MAX_BINARY_SIZE_BYTES', doc: 'maximum size of a module, in bytes' },
    anyNumber,
  ),
};
