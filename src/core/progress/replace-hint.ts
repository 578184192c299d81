// How a user replaces the pods of a workload without a deploy.
import type { InventoryWorkload } from '../rollout/inventory/index.ts';
import { unreachedHint } from '../rollout/reach/index.ts';

/** `kubectl rollout restart` accepts only these kinds. */
const restartable: ReadonlySet<string> = new Set(['Deployment', 'StatefulSet', 'DaemonSet']);

export function replaceHint({ kind, stuck }: InventoryWorkload): string {
  if (kind === 'Pod') return 'recreate the pod';
  if (kind === 'Job' || kind === 'CronJob') return unreachedHint('runs-to-end');
  if (stuck === 'on-delete' || !restartable.has(kind)) return 'delete the pods one by one';
  const restart = 'replace the pods, for example with `kubectl rollout restart`';
  return stuck === 'partition' || stuck === 'paused' ? `${unreachedHint(stuck)}, then ${restart}` : restart;
}
