// How the agent reaches the control plane, and what it does with configuration on the way to Envoy.
import type { ProxyConfig } from '../../../core/sidecar/proxy/index.ts';
import { type HealthPolicy, healthPolicyOf, type UpstreamSettings } from '../../../core/sidecar/xds/index.ts';
import { textAt } from '../../../core/std/json.ts';
import type { GrpcTarget } from '../../../ports/grpc.ts';
import { loopbackOf } from '../addresses.ts';
import type { Admin } from '../envoy/admin.ts';
import { adminOf } from '../envoy/options.ts';
import { keepaliveOf } from '../keepalive.ts';
import type { Env, Sources } from '../sources.ts';
import { type WasmOptions, wasmOptions } from '../wasm/options.ts';
import type { HealthOptions } from './health.ts';

export interface XdsOptions {
  /** Where Envoy and proxyless gRPC connect. */
  readonly socketPath: string;
  readonly upstream: UpstreamSettings;
  readonly keepalive: GrpcTarget['keepalive'];
  /** The environment. Its XDS_HEADER_* variables become metadata. */
  readonly env: Env;
  /** Undefined: the agent does not download Wasm modules. */
  readonly wasm: WasmOptions | undefined;
  /** Undefined: the agent does not probe the application, because the kubelet does. */
  readonly health: AppHealthOptions | undefined;
}

/** Health checks for a workload outside of Kubernetes whose ProxyConfig has a readiness probe. */
export interface AppHealthOptions {
  readonly policy: HealthPolicy;
  /** The application's address, unless the probe has one. */
  readonly address: string;
  /** Port of Envoy's readiness check, which must succeed first. */
  readonly admin: Admin;
  readonly listener: HealthOptions['listener'];
  readonly waitsForEnvoy: boolean;
  readonly startLimitMs: number;
}

export function xdsOptions(sources: Sources): XdsOptions {
  const { settings, proxyConfig, env } = sources;
  return {
    socketPath: xdsSocket(proxyConfig),
    upstream: {
      ...settings,
      discoveryAddress: proxyConfig.discoveryAddress,
      controlPlaneAuthPolicy: textAt(proxyConfig.raw, 'controlPlaneAuthPolicy'),
      proxyMetadata: proxyConfig.proxyMetadata,
    },
    keepalive: keepaliveOf(settings),
    env,
    wasm: wasmOptions(settings, env),
    health: healthOptions(sources),
  };
}

export function xdsSocket({ configPath }: ProxyConfig): string {
  return `${configPath}/XDS`;
}

function healthOptions(sources: Sources): AppHealthOptions | undefined {
  const { settings, proxyConfig, addresses } = sources;
  const policy = healthPolicyOf(proxyConfig.raw);
  const loopback = loopbackOf(addresses);
  const address = settings.probeLocalhost ? loopback : (addresses[0] ?? loopback);
  return policy === undefined
    ? undefined
    : {
        policy,
        address,
        admin: adminOf(sources),
        listener: { host: loopback, port: settings.envoyStatusPort },
        waitsForEnvoy: settings.healthAfterReady,
        startLimitMs: settings.healthStartLimitMs,
      };
}
