// Keeps a move from delaying a Job beyond its `activeDeadlineSeconds`. A Job that ends during a move waits for the drain of its bridge.
import { asObject, type JsonObject, objectAt, textAt } from '../../std/json.ts';
import { parseTimestamp } from '../../std/rfc3339.ts';
import type { Refusal } from './memory.ts';
import type { Pod } from './pod.ts';
import { longestMoveMs } from './policy.ts';

/** @param job the pod's Job, or an empty object */
export function deadlineRefusal(pod: Pod, job: JsonObject, nowMs: number): Refusal | undefined {
  if (Math.min(deadlineMs(asObject(pod)), deadlineMs(job)) - nowMs > longestMoveMs) return undefined;
  return {
    because: 'its activeDeadlineSeconds expire within 30 minutes, and a move could make it miss that deadline',
    hint: 'wait until the pod has ended',
  };
}

function deadlineMs(object: JsonObject): number {
  const seconds = objectAt(object, 'spec')['activeDeadlineSeconds'];
  const startMs = parseTimestamp(textAt(objectAt(object, 'status'), 'startTime'));
  return typeof seconds === 'number' && startMs !== undefined ? startMs + 1000 * seconds : Number.POSITIVE_INFINITY;
}
