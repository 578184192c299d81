// The pings to the control plane and the CA. istiod ends connections that ping more often than it expects.
import type { GrpcTarget } from '../../ports/grpc.ts';
import type { Sources } from './sources.ts';

const dayMs = 86_400_000;

/** The lower limits are those of Go's gRPC. The upper one keeps timers from overflowing. */
export function keepaliveOf({ keepaliveEveryMs, keepaliveTimeoutMs }: Sources['settings']): GrpcTarget['keepalive'] {
  return {
    everyMs: Math.min(Math.max(keepaliveEveryMs, 10_000), dayMs),
    timeoutMs: Math.min(keepaliveTimeoutMs || 20_000, dayMs),
  };
}
