// The kubelet's last request for a pod.
import { canBeDeleted } from '../status/merge-status.ts';
import type { TransitionContext } from './transition-context.ts';
import { removeApi } from './update-status.ts';

/** Deletes the API object if its deletion was requested and the kubelet is done with the pod. */
export function deleteIfDone(context: TransitionContext): void {
  const { api, worker } = context.state;
  const deleting = api.metadata.deletionTimestamp !== undefined;
  const isMirror = api.metadata.annotations?.['kubernetes.io/config.mirror'] !== undefined;
  const workerFinished = worker === 'finished';
  if (canBeDeleted({ deleting, isMirror, apiPhase: api.status.phase, workerFinished })) removeApi(context, 'finished');
}
