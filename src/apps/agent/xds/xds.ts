// The xDS proxy: forwards Envoy's configuration from the control plane, downloads the Wasm modules in it, and reports
// the application's health. Public API of this folder.
import type { Health } from '../../../core/sidecar/xds/index.ts';
import { readinessCheck } from '../envoy/readiness.ts';
import type { Context, Part } from '../part.ts';
import { createWasmConverter } from '../wasm/wasm.ts';
import { watchHealth } from './health.ts';
import type { AppHealthOptions, XdsOptions } from './options.ts';
import { type OwnTypes, serveXdsProxy, type XdsServer } from './server.ts';

export interface XdsProxy extends Part {
  /** Connects to the control plane again. */
  readonly reconnect: () => void;
}

/** `ownTypes`: resources that the agent itself subscribes to. */
export function createXdsProxy(options: XdsOptions, context: Context, ownTypes: OwnTypes): XdsProxy {
  const wasm = options.wasm === undefined ? undefined : createWasmConverter(options.wasm, context);
  const stops: (() => void)[] = [];
  let reconnect = (): void => undefined;
  return {
    start: async () => {
      try {
        const server = await serveXdsProxy({ ...context, ...options, ownTypes, convert: wasm?.convert });
        stops.push(server.stop);
        reconnect = server.reconnect;
        if (options.health !== undefined) stops.push(reportHealth(options.health, context, server));
      } catch (error) {
        return `the socket ${options.socketPath}: ${String(error)}`;
      }
      wasm?.start();
      return undefined;
    },
    reconnect: () => reconnect(),
    stop: () => {
      stops.toReversed().forEach((stop) => stop());
      wasm?.stop();
    },
  };
}

/** Returns the function that stops it. */
function reportHealth(options: AppHealthOptions, { host, log }: Context, { setHealth }: XdsServer): () => void {
  const { admin, ...probe } = options;
  const agentFacts = { grpcBootstrap: undefined, dnsTable: 'not-needed' } as const;
  const isEnvoyReady = readinessCheck({ host, admin, isTerminating: () => false, agentFacts: () => agentFacts });
  const changed = (health: Health): void => {
    log('info', 'health of the application', { ...health });
    setHealth(health);
  };
  return watchHealth({ ...probe, host, isEnvoyReady, changed });
}
