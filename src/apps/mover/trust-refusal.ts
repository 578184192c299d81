// Keeps the mover from upgrading a pod to a revision whose certificates the other proxies reject.
import type { Pod, Refusal } from '../../core/sidecar/handover/index.ts';
import type { JsonObject } from '../../core/std/json.ts';
import { distrustProblem, proxyRevision, revisionName } from '../../core/workload/index.ts';

export interface MeshSource {
  /** The ConfigMaps of the control planes. */
  readonly readMeshes: () => Promise<readonly JsonObject[]>;
}

type Request = { readonly to: string } & Readonly<
  Partial<Record<'isUrgent' | 'isForward' | 'isBackward' | 'hasBegun', boolean>>
>;

/** Holds and downgrades are not refused, because they may undo an upgrade to a wrong trust domain. */
export async function readTrustRefusal(source: MeshSource, pod: Pod, request: Request): Promise<Refusal | undefined> {
  if (request.isUrgent || request.isBackward || request.hasBegun) return undefined;
  const change = { from: revisionName(proxyRevision(pod.metadata) ?? ''), to: request.to };
  const problem = distrustProblem(await source.readMeshes(), change);
  const back = request.isForward ? '' : '. If this move undoes an upgrade, use `fairway hold`';
  return problem && { because: problem.message, hint: `${problem.hint}${back}` };
}
