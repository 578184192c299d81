// `proxy`: starts everything that a proxy needs, waits until Envoy exits, and stops everything. `run` shows the order.

import { nameTableType, proxyConfigType, trustAnchorsIn } from '../../core/sidecar/xds/index.ts';
import type { Host } from '../../ports/host.ts';
import { grpcBootstrapProblem, writeGrpcBootstrap } from './bootstrap/grpc.ts';
import { type AgentConfig, readConfig } from './config.ts';
import { createDnsProxy, type DnsProxy } from './dns/dns.ts';
import { createEnvoy } from './envoy/envoy.ts';
import { withoutEnvoy } from './envoy/proxyless.ts';
import type { AgentFacts } from './envoy/readiness.ts';
import { withTlsLimits } from './grpc-tls.ts';
import { createIdentity, type Identity } from './identity/identity.ts';
import { logTo } from './log.ts';
import type { Context } from './part.ts';
import { createPorts } from './ports.ts';
import { proxyTable } from './settings/proxy.ts';
import { readTable } from './settings/table.ts';
import type { Env } from './sources.ts';
import { failedWaitFile } from './wait.ts';
import type { OwnTypes } from './xds/server.ts';
import { createXdsProxy } from './xds/xds.ts';

const usage = 2;
const unavailable = 69;

/** Runs until Envoy has exited, and returns the agent's exit code. */
export async function runProxy(args: readonly string[], env: Env, machine: Host): Promise<number> {
  const { values: settings, words, errors, warnings } = readTable(proxyTable, args, env);
  const host = withTlsLimits(machine, settings.compliancePolicy);
  const log = logTo(host, { json: settings.logAsJson, level: settings.logOutputLevel });
  for (const problem of warnings) log('warn', 'setting ignored', { problem });
  const reading = await readConfig({ settings, role: words[0] ?? 'sidecar', env }, host);
  for (const problem of reading.warnings) log('warn', 'invalid configuration ignored', { problem });
  for (const problem of [...errors, ...reading.problems]) log('error', 'cannot start', { problem });
  if (reading.config === undefined || errors.length > 0) return usage;
  host.processes.onUnexpected((error) =>
    log('error', 'unexpected error; the agent continues', { problem: stack(error) }),
  );
  host.files.remove(failedWaitFile);
  return run(reading.config, { host, log });
}

async function run(config: AgentConfig, context: Context): Promise<number> {
  const { host, log } = context;
  const dns = config.dns === undefined ? undefined : createDnsProxy(config.dns, context);
  const identity = createIdentity(config.identity, context);
  const xds = createXdsProxy(config.xds, context, ownTypes(config, dns, identity));
  const agentFacts = (): AgentFacts => ({
    grpcBootstrap: grpcBootstrapProblem(config.grpcBootstrap, host),
    dnsTable: dns?.tableState() ?? 'not-needed',
  });
  const proxy =
    config.envoy === undefined
      ? withoutEnvoy(agentFacts, config.policy)
      : createEnvoy(config.envoy, context, { agentFacts, closeStatusPort: () => status.close() });
  const { status, early, handOver } = createPorts(config.status, context, { proxy, dns, identity, xds });

  host.processes.onTerminate(() => {
    handOver();
    proxy.feed({ kind: 'terminate', hasWaitFailed: host.files.exists(failedWaitFile) });
  });
  // The status server starts first, so that probes get a response during the start. Envoy starts last, because it needs all other parts.
  const problem =
    (await status.start()) ??
    (await proxy.stopOld()) ??
    (await early?.start()) ??
    (await identity.start()) ??
    (await xds.start()) ??
    writeGrpcBootstrap(config.grpcBootstrap, host) ??
    proxy.start();
  if (problem !== undefined) log('error', 'cannot start', { problem });
  const code = problem === undefined ? await proxy.exited : unavailable;
  for (const part of [xds, identity, dns, status]) part?.stop();
  return code;
}

/**
 * What the agent itself subscribes to at the control plane: host names for its DNS proxy, and the mesh's trust anchors.
 */
function ownTypes({ subscribesToAnchors }: AgentConfig, dns: DnsProxy | undefined, identity: Identity): OwnTypes {
  const takeAnchors = (value: Uint8Array): string | undefined => {
    const anchors = trustAnchorsIn(value);
    if (anchors === undefined) return 'a malformed ProxyConfig';
    identity.setAnchors(anchors);
    return undefined;
  };
  return {
    ...(dns === undefined ? {} : { [nameTableType]: dns.setTable }),
    ...(subscribesToAnchors ? { [proxyConfigType]: takeAnchors } : {}),
  };
}

function stack(error: unknown): string {
  return error instanceof Error ? (error.stack ?? String(error)) : String(error);
}
