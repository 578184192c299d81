// Requests to Envoy's admin port. The host is an IP address: resolving a name could need the DNS proxy that this agent
// serves.
import type { StatsAnswer } from '../../../core/sidecar/proxy/index.ts';
import type { Host } from '../../../ports/host.ts';

/** Where Envoy's admin port listens. */
export interface Admin {
  /** 127.0.0.1 or ::1, as in the bootstrap. */
  readonly host: string;
  readonly port: number;
}

interface AdminRequest {
  readonly method: 'GET' | 'POST';
  readonly admin: Admin;
  readonly path: string;
  readonly timeoutMs: number;
}

/** Returns the body of a complete response with status 200; everything else is a problem. */
export async function requestAdmin(host: Host, { method, admin, path, timeoutMs }: AdminRequest): Promise<StatsAnswer> {
  const response = await host.net.fetch({ method, ...admin, path, timeoutMs });
  if (response.kind === 'failed') return response;
  if (response.cut) return { kind: 'failed', problem: `a response of more than ${response.body.length} bytes` };
  const text = new TextDecoder().decode(response.body);
  return response.status === 200
    ? { kind: 'body', text }
    : { kind: 'failed', problem: `status ${response.status}: ${text.slice(0, 200).trim()}` };
}
