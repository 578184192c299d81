// The election of one replica of a server.
import { hostname } from 'node:os';
import { createLeaderElector, type LeaderElector } from '../../apps/admission/leader-elector.ts';
import { defaultTiming } from '../../core/admission/lease/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import type { Log } from '../../ports/log.ts';

interface Dependencies {
  readonly cluster: ApiServer;
  readonly log: Pick<Log, 'error'>;
  /** Milliseconds since 1970. */
  readonly nowMs: () => number;
}

/** This process as a candidate for a Lease. */
export function processElector(
  { cluster, log, nowMs: wallMs }: Dependencies,
  place: { readonly namespace: string; readonly lease: string },
): LeaderElector {
  const candidate = { name: `${hostname()}-${process.pid}`, timing: defaultTiming };
  const nowMs = (): number => performance.now();
  return createLeaderElector({ cluster: logged(cluster, log), wallMs, nowMs, ...place, candidate });
}

/** The elector ignores failed requests, so this logs them. Usual causes are a missing namespace and missing rights. */
function logged(cluster: ApiServer, log: Dependencies['log']): ApiServer {
  return {
    send: async (request) => {
      const response = await cluster.send(request).catch((error: unknown) => ({ status: 503, body: String(error) }));
      const isExpected = response.status < 300 || response.status === (request.method === 'GET' ? 404 : 409);
      const hint =
        response.status === 404 ? 'create the namespace of the Lease, or name another one with --namespace' : undefined;
      if (!isExpected) log.error({ answer: response.body, hint }, 'cannot use the Lease');
      return response;
    },
  };
}
