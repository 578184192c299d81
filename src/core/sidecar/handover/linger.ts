// How long a closed proxy keeps its connections after its last request. Envoy cannot see whether a client has read a response,
// and an HTTP/2 client can lose the unread part when its connection closes. So only the workload's owner knows this time.
import { parseDurationMs } from '../../std/duration.ts';
import type { Problem } from '../../std/errors.ts';
import type { Pod } from './pod.ts';

const lingerKey = 'fairway.dev/linger';

/** Infinite if the annotation is invalid, so that a typo loses no response. `connectionsMs` limits the wait. */
export function lingerMsOf({ metadata }: Pod): number {
  const ms = parseDurationMs(metadata.annotations?.[lingerKey] ?? '0') ?? -1;
  return ms < 0 ? Number.POSITIVE_INFINITY : ms;
}

export function invalidLinger(pod: Pod, namespace: string): readonly Problem[] {
  if (Number.isFinite(lingerMsOf(pod))) return [];
  return [
    {
      code: 'linger-invalid',
      severity: 'warning',
      path: `${namespace}/${pod.metadata.name}`,
      message: `the annotation ${lingerKey} is not a duration, so each proxy can stay for the whole --wait-for-connections`,
      hint: 'write a number with a unit, such as 90s or 2m',
    },
  ];
}
