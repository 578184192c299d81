// A region or a project can have machines of several clusters, so a mover for machines needs the name of its own.
import { UsageError } from '../../core/std/errors.ts';
import { tagKeys } from '../../core/vm/updates/index.ts';

export function requireCluster(cluster: string | undefined): void {
  if (cluster !== undefined && cluster !== '') return;
  throw new UsageError('--machines needs --cluster, so that the mover changes no machine of another cluster', {
    hint: `add --cluster NAME (in the Helm chart: cluster), and give each machine the tag ${tagKeys.cluster} with that name`,
  });
}
