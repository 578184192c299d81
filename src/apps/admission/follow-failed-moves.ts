// A copy of the workloads that the mover has failed to move, from the status of the Mesh.
import type { FailedMove } from '../../core/admission/review/index.ts';
import { isFailure, isResumed, type Mesh, meshResource } from '../../core/progress/index.ts';
import type { Follow } from './follow-mesh.ts';

/** The function returns the failed moves of a namespace. The API server has validated the Mesh. */
export function followFailedMoves(follow: Follow): (namespace: string) => readonly FailedMove[] {
  let byNamespace = new Map<string, readonly FailedMove[]>();
  let uid: string | undefined;
  follow(meshResource, 'objects', {
    put: (object) => {
      const mesh = object as Mesh;
      // After a resume, the mover replaces pods before it updates the status. Their successors must get the new revision.
      const stops = isResumed(mesh) ? [] : (mesh.status?.mover?.stops ?? []);
      byNamespace = Map.groupBy(stops.filter(isFailure), ({ namespace }) => namespace);
      uid = mesh.metadata.uid;
    },
    remove: (removed) => {
      if (removed === uid) byNamespace.clear();
    },
  });
  return (namespace) => byNamespace.get(namespace) ?? [];
}
