// The objects of gateways that `istioctl uninstall` deletes with a revision. A gateway of another revision may have taken over their Service.
import { componentKey, revisionKey } from '../workload/index.ts';
import type { ClusterState } from './cluster-state.ts';

export function prunedUses(revision: string, { gatewayObjects = [] }: ClusterState) {
  return gatewayObjects
    .filter((each) => each.revision === revision)
    .map(({ key }) => ({
      by: key,
      how: '`istioctl uninstall` deletes it with the revision',
      remedy: `if a gateway still needs it, remove its labels ${revisionKey} and ${componentKey}; otherwise delete it`,
    }));
}
