// Finds out which unix sockets other programs serve certificates on (SPIRE, for example).
import { socketFolder } from '../../../core/sidecar/identity/index.ts';
import type { Host } from '../../../ports/host.ts';

/** Sockets that another program serves. */
export interface Sockets {
  /** Certificates by name, for gateways. */
  readonly credentials: boolean;
  /** The workload's certificate. The agent then serves only certificates from files, on a socket of its own. */
  readonly workload: boolean;
}

const credentialSocket = './var/run/secrets/credential-uds/socket';
const probeTimeoutMs = 1000;

export async function findSockets(workloadSocketFile: string, host: Host): Promise<Sockets> {
  return {
    credentials: await isServed(host, credentialSocket),
    workload: await isServed(host, `${socketFolder}/${workloadSocketFile}`),
  };
}

/**
 * A socket file that no program listens on was left by an agent that was killed. It is removed.
 * One that cannot be removed is in the read-only mount of another server, which will come back.
 */
async function isServed(host: Host, path: string): Promise<boolean> {
  if (!host.files.exists(path)) return false;
  const target = { at: { kind: 'unix', path }, tls: undefined, connectTimeoutMs: 2 * probeTimeoutMs } as const;
  const channel = host.grpc.connect(target);
  const limits = { timeoutMs: probeTimeoutMs, maxBytes: 1024 };
  const answer = await channel.unary('/grpc.health.v1.Health/Check', new Uint8Array(0), limits);
  channel.close();
  // Without a server, the connection fails at once. Any other result, also a time-out, means that a server listens.
  if (answer.kind === 'answer' || answer.status.code !== 'UNAVAILABLE') return true;
  host.files.remove(path);
  return host.files.exists(path);
}
