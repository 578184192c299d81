// Reads what istioctl has installed for gateways beside their Deployments. Other Deployments may still use these objects.
import type { ClusterState } from '../../core/progress/index.ts';
import { componentKey, listPath, type ObjectType, prunedWith } from '../../core/workload/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { list, metadataOnly, type Named, noneIfForbidden } from '../shared/list-objects.ts';

const types: readonly ObjectType[] = [
  ['v1', 'Service', 'services'],
  ['v1', 'ServiceAccount', 'serviceaccounts'],
  ['rbac.authorization.k8s.io/v1', 'Role', 'roles'],
  ['rbac.authorization.k8s.io/v1', 'RoleBinding', 'rolebindings'],
];

/** Without the kinds that the account may not list. */
export async function readGatewayObjects(cluster: ApiServer): Promise<NonNullable<ClusterState['gatewayObjects']>> {
  const lists = types.map(async (type) => {
    const path = `${listPath(type)}?labelSelector=${encodeURIComponent(componentKey)}`;
    const objects = await list<Named>(cluster, path, metadataOnly).catch(noneIfForbidden);
    return objects.flatMap(({ metadata: { namespace, name, labels = {} } }) => {
      const revision = labels[componentKey]?.endsWith('Gateways') === true ? prunedWith(labels) : undefined;
      return revision === undefined ? [] : [{ key: `${namespace}/${type[1]}/${name}`, revision }];
    });
  });
  return (await Promise.all(lists)).flat();
}
