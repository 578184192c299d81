// The ports that the agent itself serves: the status port and DNS. On a virtual machine, two agents share them during a
// change of the proxy (SO_REUSEPORT), as their Envoys do. Each listens from its first successful readiness check until SIGTERM.
import type { Readiness } from '../../core/sidecar/proxy/index.ts';
import type { DnsProxy } from './dns/dns.ts';
import type { Context, Part } from './part.ts';
import { pause } from './pause.ts';
import type { StatusOptions } from './status/options.ts';
import { createStatusServer, type ReportedParts, type StatusServer } from './status/status.ts';

/** The pause after a failed attempt. Without it, each check by mxagent would log an error. */
const listenAgainMs = 1000;

export interface Ports {
  readonly status: StatusServer;
  /** What listens before the proxy is ready. */
  readonly early: Part | undefined;
  /** Leaves shared ports to the other agent. */
  readonly handOver: () => void;
}

interface Parts extends ReportedParts {
  readonly dns: DnsProxy | undefined;
}

export function createPorts(options: StatusOptions, context: Context, parts: Parts): Ports {
  if (options.privatePort !== 0) return sharePorts(options, context, parts);
  return { status: createStatusServer(options, context, parts), early: parts.dns, handOver: () => undefined };
}

function sharePorts(options: StatusOptions, context: Context, parts: Parts): Ports {
  const { proxy, dns } = parts;
  const serverAt = (port: number, readiness: () => Promise<Readiness>): StatusServer =>
    createStatusServer({ ...options, port }, context, { ...parts, proxy: { ...proxy, readiness } });
  let isHandedOver = false;
  let opening: Promise<string | undefined> | undefined;
  // A request that was accepted before the handover is about the machine, which the other proxy serves.
  const shared = serverAt(options.port, () => (isHandedOver ? Promise.resolve({ ready: true }) : proxy.readiness()));
  const own = serverAt(options.privatePort, async () => {
    const verdict = await proxy.readiness();
    if (!verdict.ready || isHandedOver) return verdict;
    opening ??= startAll([shared, dns], context);
    const reason = await opening;
    if (reason !== undefined) opening = undefined; // the next check tries again
    return reason === undefined ? verdict : { ready: false, reason };
  });
  const handOver = (): void => {
    isHandedOver = true;
    void opening?.then(() => [shared, dns].forEach((part) => part?.close()));
  };
  const stop = (): void => [shared, own].forEach((server) => server.stop());
  return { status: { ...own, stop }, early: undefined, handOver };
}

/** If one part cannot start, those before it stop. */
async function startAll(parts: readonly (Part | undefined)[], { host, log }: Context): Promise<string | undefined> {
  for (const [index, part] of parts.entries()) {
    const problem = await part?.start();
    if (problem === undefined) continue;
    for (const started of parts.slice(0, index)) started?.stop();
    log('error', 'cannot share a port; stop the program that uses it', { problem });
    await pause(host, listenAgainMs);
    return problem;
  }
  return undefined;
}
