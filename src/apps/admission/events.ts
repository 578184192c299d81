// Writes warnings as Kubernetes Events, after the review is answered and one at a time. The same warning is written at
// most every ten minutes, and all warnings together have a budget, because every client can send reviews with invented names.
import { crc32 } from 'node:zlib';
import { type EventSource, sendEvent } from '../shared/send-event.ts';

export interface WorkloadWarning {
  readonly namespace: string;
  readonly kind: string;
  readonly name: string;
  readonly reason: string;
  readonly message: string;
}

export interface Events {
  readonly warn: (warning: WorkloadWarning) => void;
}

const repeatAfterMs = 600_000;
const maxQueued = 100;
/** As client-go's spam filter: this many at once, then one per interval. */
const budget = { burst: 25, refillMs: 10_000 };
const maxRemembered = 10_000;
/** Names in a review are not validated yet. Valid ones are shorter. */
const maxKeyLength = 1000;

/** Used by a server without a cluster. */
export const noEvents: Events = { warn: () => {} };

export function startEvents(options: EventSource): Events {
  const lastMs = new Map<string, number>();
  const queue: WorkloadWarning[] = [];
  let isSending = false;
  const takeToken = tokenBucket(options.nowMs());
  const sendQueued = async (): Promise<void> => {
    isSending = true;
    for (let next = queue.shift(); next !== undefined; next = queue.shift()) await send(next, options);
    isSending = false;
  };
  return {
    warn: (warning) => {
      const key = [warning.namespace, warning.kind, warning.name, warning.reason, crc32(warning.message)].join('/');
      if (key.length > maxKeyLength) return;
      const nowMs = options.nowMs();
      const isRepeated = Math.abs(nowMs - (lastMs.get(key) ?? Number.NEGATIVE_INFINITY)) < repeatAfterMs;
      if (isRepeated || queue.length >= maxQueued || !takeToken(nowMs)) return;
      if (lastMs.size >= maxRemembered) lastMs.clear();
      lastMs.set(key, nowMs);
      queue.push(warning);
      if (!isSending) void sendQueued();
    },
  };
}

/** Returns whether another Event may be written. */
function tokenBucket(startMs: number): (nowMs: number) => boolean {
  let left = budget.burst;
  let refilledMs = startMs;
  return (nowMs) => {
    const refills = Math.max(0, Math.floor((nowMs - refilledMs) / budget.refillMs));
    // The clock may have been set back.
    refilledMs = Math.min(nowMs, refilledMs + refills * budget.refillMs);
    left = Math.min(budget.burst, left + refills);
    return left > 0 && left-- > 0;
  };
}

function send({ reason, message, ...regarding }: WorkloadWarning, options: EventSource): Promise<void> {
  return sendEvent(options, { component: 'krispr', action: 'Admit', type: 'Warning', reason, message, regarding });
}
