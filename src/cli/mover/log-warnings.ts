// Writes the warnings of a dry run to the log of the running mover.

import type { InPlace } from '../../apps/mover/move-warnings.ts';
import type { Access } from '../../apps/mover/pod-client.ts';
import { workloadKey } from '../../core/rollout/inventory/index.ts';
import type { Log } from '../../ports/log.ts';
import { checkPod, readInPlaceWarnings } from './in-place-warnings.ts';

const forgetMs = 3_600_000;

/** The function checks one pod of each workload in an hour. It never rejects. */
export function warningLogger(context: Access & { readonly log: Log; readonly nowMs: () => number }) {
  const { cluster, log, nowMs } = context;
  let checked = { keys: new Set<string>(), sinceMs: nowMs() };
  return async (move: InPlace): Promise<void> => {
    if (nowMs() - checked.sinceMs >= forgetMs) checked = { keys: new Set(), sinceMs: nowMs() };
    const fields = { workload: workloadKey(move), to: move.to };
    const key = JSON.stringify(fields);
    if (checked.keys.has(key)) return;
    checked.keys.add(key);
    try {
      for (const { code, message, hint } of await readInPlaceWarnings(cluster, [await checkPod(context, move)]))
        log.warn({ ...fields, code, hint }, message);
    } catch (error) {
      log.warn({ ...fields, error: String(error) }, 'cannot read the warnings of a move');
    }
  };
}
