// Reads what istioctl has installed for gateways beside their Deployments. Other Deployments may still use these objects.
import type { ClusterState } from '../../core/progress/index.ts';
import { componentKey, listPath, type ObjectType, prunedWith } from '../../core/workload/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { list, metadataOnly, type Named, unknownIfForbidden } from '../shared/list-objects.ts';

const types: readonly ObjectType[] = [
  ['v1', 'Service', 'services'],
  ['v1', 'ServiceAccount', 'serviceaccounts'],
  ['rbac.authorization.k8s.io/v1', 'Role', 'roles'],
  ['rbac.authorization.k8s.io/v1', 'RoleBinding', 'rolebindings'],
];

/** Undefined if the account may not list one of the kinds. */
export async function readGatewayObjects(cluster: ApiServer): Promise<ClusterState['gatewayObjects']> {
  return (await Promise.all(types.map((type) => readType(cluster, type))).catch(unknownIfForbidden))?.flat();
}

async function readType(cluster: ApiServer, type: ObjectType) {
  const path = `${listPath(type)}?labelSelector=${encodeURIComponent(componentKey)}`;
  return (await list<Named>(cluster, path, metadataOnly)).flatMap(({ metadata: { namespace, name, labels = {} } }) => {
    const revision = labels[componentKey]?.endsWith('Gateways') === true ? prunedWith(labels) : undefined;
    return revision === undefined ? [] : [{ key: `${namespace}/${type[1]}/${name}`, revision }];
  });
}
