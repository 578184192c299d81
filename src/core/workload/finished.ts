// Whether a Job or a pod has ended. Then it has no running proxy, so its labels do not matter.
import { asObject, isObject, type JsonObject } from '../std/json.ts';

const ends: readonly unknown[] = ['Complete', 'Failed'];

export function isFinished(kind: string, status: unknown): boolean {
  const { conditions, phase } = asObject(status);
  if (kind === 'Pod') return phase === 'Succeeded' || phase === 'Failed';
  if (kind !== 'Job' || !Array.isArray(conditions)) return false;
  return (conditions as unknown[])
    .filter((each): each is JsonObject => isObject(each))
    .some(({ type, status: value }) => ends.includes(type) && value === 'True');
}

/** The field selector for pods that have not ended. */
export const notEnded = 'status.phase!=Succeeded,status.phase!=Failed';
