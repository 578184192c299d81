// Warns of pods whose move has begun and has not ended.
import { hasUnfinishedCall, unfinishedCallHint } from '../../core/sidecar/handover/index.ts';
import type { Problem } from '../../core/std/errors.ts';
import { moverKey, replacedKey } from '../../core/workload/index.ts';
import type { Named } from './list-objects.ts';

const warning = { code: 'move-unfinished', severity: 'warning' } as const;

export function unfinishedMoves<P extends Named>(
  pods: readonly P[],
  workloadOf: (pod: P) => string,
): readonly Problem[] {
  const left = pods.filter((pod) => hasUnfinishedCall(pod) || pod.metadata.annotations?.[moverKey] === 'bridged');
  const message = 'a move has not finished a pod, which may depend on a second proxy that is never restarted';
  return [
    ...Array.from(new Set(left.map(workloadOf)), (path) => ({ ...warning, path, message, hint: unfinishedCallHint })),
    ...pods.flatMap(runningMove),
  ];
}

/** Such a pod is fine while the mover runs. People read this warning before they remove the mover. */
function runningMove({ metadata: { namespace, name, annotations = {} } }: Named): readonly Problem[] {
  const place = { ...warning, path: `${namespace}/Pod/${name}` };
  if (annotations[replacedKey] !== undefined) {
    const message =
      'the mover has taken it from its Deployment to replace it; if the mover does not run, no deploy replaces this pod';
    return [{ ...place, message, hint: `if the mover was removed, run: kubectl -n ${namespace} delete pod ${name}` }];
  }
  if (annotations[moverKey] !== 'moving') return [];
  const message = 'the mover has begun to move it, so it may depend on a second proxy that only the mover restarts';
  const commands = `kubectl -n ${namespace} annotate pod ${name} ${moverKey}- && fairway move -n ${namespace} pod/${name}`;
  return [{ ...place, message, hint: `wait; if the mover was removed or only makes dry runs, run: ${commands}` }];
}
