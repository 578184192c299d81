// Reads the Services that a move has changed.
import { forgottenService, publishedAtKey } from '../../core/sidecar/handover/index.ts';
import type { Problem } from '../../core/std/errors.ts';
import type { Cluster } from '../../ports/cluster.ts';
import { list, metadataOnly, type Named } from '../shared/list-objects.ts';

export async function readForgottenServices(cluster: Cluster, nowMs: number): Promise<readonly Problem[]> {
  const path = `/api/v1/services?labelSelector=${encodeURIComponent(publishedAtKey)}`;
  return (await list<Named>(cluster, path, metadataOnly)).flatMap(({ metadata }) =>
    forgottenService({ metadata }, `${metadata.namespace}/Service/${metadata.name}`, nowMs),
  );
}
