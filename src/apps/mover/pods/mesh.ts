// Reads and writes the cluster's Mesh.
import {
  type Mesh,
  type MeshStatusInput,
  type MoverStatusInput,
  meshPath,
  meshResource,
  meshStatus,
  moverStatus,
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

/** If the API server rejects the progress, the mover's state is still written. */
export async function writeStatus(cluster: Cluster, input: MeshStatusInput): Promise<void> {
  try {
    await patchStatus(cluster, { '/status': meshStatus(input) });
  } catch (error) {
    await writeMoverState(cluster, input, isWronglyComplete(input) ? 'remove' : 'keep');
    throw error;
  }
}

/** An old `Complete` would let a pipeline remove the old control plane. */
function isWronglyComplete({ previous, progress }: MeshStatusInput): boolean {
  const wasComplete = previous?.conditions?.some(({ type, status }) => type === 'Complete' && status === 'True');
  return wasComplete === true && progress.state !== 'finished';
}

/** Writes only the fields that need no progress, which include what the next leader and Krispr need. */
export async function writeMoverState(cluster: Cluster, input: MoverStatusInput, progress: 'keep' | 'remove') {
  const kept = progress === 'keep' ? input.previous : undefined;
  const fields = Object.entries(moverStatus(input, kept?.conditions ?? []));
  const values = Object.fromEntries(fields.map(([key, value]) => [`/status/${key}`, value]));
  await patchStatus(cluster, kept === undefined ? { '/status': {}, ...values } : values);
}

async function patchStatus(cluster: Cluster, values: object): Promise<void> {
  const body = Object.entries(values).map(([path, value]) => ({ op: 'add', path, value }));
  await sendTo(cluster, {
    method: 'PATCH',
    path: `${meshPath}/status`,
    contentType: 'application/json-patch+json',
    body,
  });
}
