// All settings of `proxy` in one table: first Istio's own (istio/istio pilot/cmd/pilot-agent), then Fairway's.
import { assumedDeadlineMs, improvements, podPortsVariable } from '../../../core/sidecar/proxy/index.ts';
import { formatDuration } from '../../../core/std/duration.ts';
import { bootstrapRows } from '../bootstrap/settings.ts';
import { dnsSettings } from '../dns/settings.ts';
import { identityRows } from '../identity/settings.ts';
import { wasmRows } from '../wasm/settings.ts';
import { xdsRows } from '../xds/settings.ts';
import type { Values } from './table.ts';
import { anyNumber, bool, choice, choices, count, duration, maybeDuration, port, text } from './values.ts';

export const proxyTable = {
  ...bootstrapRows,
  meshConfig: text('./etc/istio/config/mesh', {
    flag: 'meshConfig',
    doc: 'file with the mesh configuration (for gateways and VMs)',
  }),
  proxyLogLevel: text('warning', { flag: 'proxyLogLevel', doc: "Envoy's log level: `level` or `level,scope:level,…`" }),
  proxyComponentLogLevel: text('', {
    flag: 'proxyComponentLogLevel',
    doc: 'log levels of single components of Envoy (legacy)',
  }),
  concurrency: count(
    '0',
    { flag: 'concurrency', doc: "number of Envoy's worker threads (legacy, overrides ProxyConfig); 0: not set" },
    anyNumber,
  ),
  logOutputLevel: text('default:info', {
    flag: 'log_output_level',
    doc: 'log level of the agent: `none`, `error`, `warn`, `info` or `debug`, also as `default:LEVEL`',
  }),
  logAsJson: bool('false', { flag: 'log_as_json', doc: 'the agent logs JSON objects, one per line, instead of text' }),
  instanceIp: text('', { env: 'INSTANCE_IP', doc: "the pod's address, to which probes of the application are sent" }),
  hostIp: text('', {
    env: 'HOST_IP',
    doc: "the node's address, which replaces `$(HOST_IP)` in the bootstrap override",
  }),
  cpuLimit: count(
    '0',
    { env: 'ISTIO_CPU_LIMIT', doc: "number of Envoy's worker threads if ProxyConfig has none" },
    anyNumber,
  ),
  proxyConfig: text('', { env: 'PROXY_CONFIG', doc: 'ProxyConfig as YAML or JSON' }),
  minimumDrainMs: duration('5s', {
    env: 'MINIMUM_DRAIN_DURATION',
    doc: 'with exit on zero: time from SIGTERM to the first check of the counters',
  }),
  exitOnZeroConnections: bool('false', {
    env: 'EXIT_ON_ZERO_ACTIVE_CONNECTIONS',
    doc: 'the same as `FAIRWAY_EXIT_ON_ZERO=connections`',
  }),
  envoyStatusPort: port('15021', { env: 'ENVOY_STATUS_PORT', doc: "port of Envoy's listener for `/healthz/ready`" }),
  envoyPrometheusPort: port('15090', {
    env: 'ENVOY_PROMETHEUS_PORT',
    doc: "port of Envoy's listener for its own metrics",
  }),
  envoySecureMetricsPort: port('0', {
    env: 'ENVOY_SECURE_METRICS_PORT',
    doc: "port of Envoy's listener for its own metrics with mTLS; 0: none",
  }),
  envoySecureMergedMetricsPort: port('0', {
    env: 'ENVOY_SECURE_MERGED_METRICS_PORT',
    doc: "port of Envoy's listener for merged metrics with mTLS; 0: none",
  }),
  ...dnsSettings,
  podPorts: text('', {
    env: podPortsVariable,
    doc: "the application's ports as a JSON list. `wait-for-app` waits until its TCP ports are closed",
  }),
  appProbers: text('', {
    env: 'ISTIO_KUBE_APP_PROBERS',
    doc: 'probes and hooks of the application that the status port forwards, as JSON',
  }),
  prometheusAnnotations: text('', {
    env: 'ISTIO_PROMETHEUS_ANNOTATIONS',
    doc: 'where the application serves its metrics, as JSON; they are part of `/stats/prometheus`',
  }),
  probeLocalhost: bool('false', {
    env: 'REWRITE_PROBE_LEGACY_LOCALHOST_DESTINATION',
    doc: "probes of the application are sent to localhost instead of the pod's address",
  }),
  http2Probes: bool('true', {
    env: 'ISTIO_ENABLE_HTTP2_PROBING',
    doc: 'HTTPS probes of the application may use HTTP/2',
  }),
  metricsLocalhostOnly: bool('false', {
    env: 'METRICS_LOCALHOST_ACCESS_ONLY',
    doc: 'only clients on this machine get metrics',
  }),
  mergeEnvoyStats: bool('true', {
    env: 'PILOT_AGENT_MERGE_ENVOY_STATS',
    doc: "merged metrics include Envoy's",
  }),
  skipDeprecatedLogs: bool('true', {
    env: 'ENVOY_SKIP_DEPRECATED_LOGS',
    doc: 'Envoy does not log uses of deprecated fields',
  }),
  enableCoreDump: bool('false', { env: 'ISTIO_ENVOY_ENABLE_CORE_DUMP', doc: 'Envoy may write a core dump' }),
  bootstrapOverride: text('', { env: 'ISTIO_BOOTSTRAP_OVERRIDE', doc: "file that is merged over Envoy's bootstrap" }),
  compliancePolicy: choice(
    '',
    {
      env: 'COMPLIANCE_POLICY',
      doc: "restricts TLS versions, cipher suites and curves for connections to the control plane and the CA, and the cipher suites of Envoy's gRPC client",
    },
    ['', 'fips-140-2', 'fips-140-3'],
  ),
  ...identityRows,
  compat: choice(
    'none',
    { flag: 'compat', env: 'FAIRWAY_COMPAT', doc: 'with `istio` all improvements below are off' },
    ['none', 'istio'],
  ),
  without: choices({ flag: 'without', env: 'FAIRWAY_WITHOUT', doc: 'improvements to turn off, by name' }, improvements),
  exitOnZero: choice(
    '',
    {
      flag: 'exit-on-zero',
      env: 'FAIRWAY_EXIT_ON_ZERO',
      doc: 'the drain ends when Envoy has no active connections or requests; `off`: after the configured duration. Overrides `EXIT_ON_ZERO_ACTIVE_CONNECTIONS`',
    },
    ['', 'off', 'connections', 'requests'],
  ),
  drainDeadlineMs: maybeDuration({
    flag: 'drain-deadline',
    env: 'FAIRWAY_DRAIN_DEADLINE',
    doc: `maximum time from the first of /drain and SIGTERM until Envoy is stopped. The injector sets it to grace period − preStop − 2 s. Without it, ${formatDuration(assumedDeadlineMs)} are assumed, or the configured drain if that is longer; exit on zero then still waits for what is active, unless /drain came first`,
  }),
  waitForApp: bool('true', {
    flag: 'wait-for-app',
    env: 'FAIRWAY_WAIT_FOR_APP',
    doc: 'Envoy of a classic sidecar is stopped only after the application: when its processes have ended or, if the agent cannot see them, when its TCP ports have refused connections and it had no outbound connection twice, a second apart. The agent sees the processes of a pod with `shareProcessNamespace: true`, and those in `FAIRWAY_APP_RUNNING`',
  }),
  drainOutbound: bool('false', {
    flag: 'drain-outbound',
    env: 'FAIRWAY_DRAIN_OUTBOUND',
    doc: 'the drain of a sidecar includes its outbound listeners, because another proxy on the same ports serves the application. All listeners close after the minimum drain. `mxagent` needs it',
  }),
  keepWebSockets: bool('false', {
    env: 'FAIRWAY_KEEP_WEBSOCKETS',
    doc: 'keeps WebSockets and idle HTTP/1.1 connections open during a drain, which Envoy 1.40 otherwise cuts. Do not set it for older versions: they keep them anyway, and would log an error',
  }),
  privateStatusPort: port('0', {
    env: 'FAIRWAY_PRIVATE_STATUS_PORT',
    doc: 'a second status port, of this agent alone. If it is not 0, the agent shares the status port and the DNS port with other agents, from the first successful readiness check on this port until SIGTERM. `mxagent` needs it',
  }),
  appRunning: text('', {
    env: 'FAIRWAY_APP_RUNNING',
    doc: 'files, separated by `:`, that exist as long as the containers of the application run. `wait-for-app` waits until none exists. `fairway pod run` sets it; elsewhere an application can keep such a file in a shared volume',
  }),
  ...xdsRows,
  ...wasmRows,
  terminationLog: text('/dev/termination-log', {
    flag: 'termination-log',
    env: 'FAIRWAY_TERMINATION_LOG',
    doc: 'file for the reason why Envoy exited by itself; empty: none',
  }),
};

export type ProxySettings = Values<typeof proxyTable>;
