// Reads and writes the cluster's Mesh.
import {
  type Mesh,
  type MeshStatusInput,
  meshPath,
  meshResource,
  meshStatus,
  newMesh,
} from '../../../core/progress/index.ts';
import { UsageError } from '../../../core/std/errors.ts';
import type { Cluster } from '../../../ports/cluster.ts';
import { sendTo } from '../pod-client.ts';

export function readMesh(cluster: Cluster): Promise<Mesh | undefined> {
  return sendTo<Mesh>(cluster, { method: 'GET', path: meshPath });
}

/** @throws UsageError if the cluster does not have the type */
export async function readOrCreateMesh(cluster: Cluster): Promise<Mesh> {
  const { group, plural } = meshResource;
  const mesh =
    (await readMesh(cluster)) ??
    (await sendTo<Mesh>(cluster, { method: 'POST', path: `/apis/${newMesh.apiVersion}/${plural}`, body: newMesh }));
  if (mesh !== undefined) return mesh;
  throw new UsageError(`the cluster has no type ${plural}.${group}`, {
    hint: 'apply the output of `fairway mover manifests`',
  });
}

/** If the API server rejects the progress, the mover's state is still written, because the next leader and Krispr need it. */
export async function writeStatus(cluster: Cluster, input: MeshStatusInput): Promise<void> {
  const request = { method: 'PATCH', path: `${meshPath}/status`, contentType: 'application/json-patch+json' } as const;
  const write = (values: object) =>
    sendTo(cluster, { ...request, body: Object.entries(values).map(([path, value]) => ({ op: 'add', path, value })) });
  try {
    await write({ '/status': meshStatus(input) });
  } catch (error) {
    if (input.previous !== undefined)
      await write({ '/status/mover': input.mover, '/status/observedGeneration': input.generation });
    throw error;
  }
}
