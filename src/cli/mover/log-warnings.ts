// Logs the warnings of an upgrade.

import type { Movable } from '../../apps/mover/move-warnings.ts';
import type { Access } from '../../apps/mover/pod-client.ts';
import { workloadKey } from '../../core/rollout/inventory/index.ts';
import type { Log } from '../../ports/log.ts';
import { newSlowClientsReader } from '../shared/change/slow-clients.ts';
import { checkPod, readInPlaceWarnings } from './in-place-warnings.ts';

const forgetMs = 3_600_000;

/** Returns a function that logs the warnings of each workload at most once an hour. That function never rejects. */
export function warningLogger(context: Access & { readonly log: Log; readonly nowMs: () => number }) {
  const { cluster, log, nowMs } = context;
  const newHour = () => ({ sinceMs: nowMs(), keys: new Set<string>(), readSlowClients: newSlowClientsReader(cluster) });
  let hour = newHour();
  const read = async (move: Movable) =>
    move.way === 'replace'
      ? move.warnings
      : await readInPlaceWarnings(cluster, [await checkPod(context, move)], hour.readSlowClients);
  return async (move: Movable): Promise<void> => {
    if (nowMs() - hour.sinceMs >= forgetMs) hour = newHour();
    const fields = { workload: workloadKey(move), to: move.to };
    const key = JSON.stringify([fields, move.way]);
    if (hour.keys.has(key)) return;
    hour.keys.add(key);
    const warnings = await read(move).catch((error: unknown) => {
      log.warn({ ...fields, error: String(error) }, 'cannot read all warnings of a move');
      return move.warnings;
    });
    for (const { code, path, message, hint } of warnings) log.warn({ ...fields, code, path, hint }, message);
  };
}
