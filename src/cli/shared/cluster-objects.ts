// Lists of objects that several commands read from a cluster.

import type { Configuration, LabelledNamespace } from '../../core/admission/injectors/index.ts';
import { policyName, tableResource } from '../../core/admission/install/index.ts';
import type { PolicyTable } from '../../core/admission/policy-table/index.ts';
import { holdsPath } from '../../core/rollout/hold/index.ts';
import { asObject, type JsonObject, objectAt } from '../../core/std/json.ts';
import { type Labels, listPath, ownerOf } from '../../core/workload/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { workloadGroups } from './bound-kinds.ts';
import { leanConditions, leanLabels, leanMetadata, smallFields } from './lean-metadata.ts';
import { list, listIfServed, metadataOnly, type Named } from './list-objects.ts';

const workloadEntries = '/apis/networking.istio.io/v1beta1/workloadentries';
const registration = '/apis/admissionregistration.k8s.io/v1';

export async function configurationsOf(cluster: ApiServer): Promise<readonly Configuration[]> {
  return await list<Configuration>(cluster, `${registration}/mutatingwebhookconfigurations`);
}

export async function validatingConfigurationsOf(cluster: ApiServer): Promise<readonly Configuration[]> {
  return await list<Configuration>(cluster, `${registration}/validatingwebhookconfigurations`);
}

/** Undefined if the cluster does not serve them. */
export async function entriesOf(cluster: ApiServer): Promise<readonly JsonObject[] | undefined> {
  return await listIfServed(cluster, workloadEntries, undefined, (entry) => leanEntry(asObject(entry)));
}

/** What `machinesOf` and `healthTest` read. */
const entryAnnotations = [
  'istio.io/autoRegistrationGroup',
  'istio.io/workloadController',
  'istio.io/disconnectedAt',
  'proxy.istio.io/health-checks-enabled',
];

function leanEntry(entry: JsonObject): JsonObject {
  const spec = objectAt(entry, 'spec');
  return {
    metadata: leanMetadata(objectAt(entry, 'metadata'), entryAnnotations) as unknown as JsonObject,
    spec: { ...smallFields(spec, ['address', 'serviceAccount']), labels: leanLabels(spec['labels']) },
    status: { conditions: leanConditions(objectAt(entry, 'status')) },
  };
}

/** The labels that each WorkloadGroup of a namespace gives its entries, by its name. */
export async function groupLabelsOf(cluster: ApiServer, namespace: string): Promise<ReadonlyMap<string, Labels>> {
  const path = listPath(workloadGroups, namespace);
  const groups = await listIfServed(cluster, path, undefined, (group) => {
    const labelsIn = (key: string) => leanLabels(objectAt(objectAt(asObject(group), 'spec'), key)['labels']);
    return [(group as Named).metadata.name, { ...labelsIn('template'), ...labelsIn('metadata') }] as const;
  });
  return new Map(groups);
}

export async function namespacesOf(cluster: ApiServer): Promise<readonly LabelledNamespace[]> {
  return await list(cluster, '/api/v1/namespaces', metadataOnly, (namespace) => {
    const { name, labels = {}, deletionTimestamp } = (namespace as Named).metadata;
    return { name, labels, ...(deletionTimestamp === undefined ? {} : { isDeleted: true as const }) };
  });
}

/** Those of all namespaces or of `scope`, but only their names, ages and controllers. To save memory, the ReplicaSets of one Deployment share their owner. */
export async function replicaSetsOf(cluster: ApiServer, scope?: string): Promise<readonly Named[]> {
  const known = new Map<string, Pick<Named['metadata'], 'namespace' | 'ownerReferences'>>();
  return await list(cluster, listPath(['apps/v1', 'ReplicaSet', 'replicasets'], scope), metadataOnly, (set) => {
    const { name, namespace = '', creationTimestamp = '' } = (set as Named).metadata;
    const owner = ownerOf(set as Named);
    const key = `${namespace}/${owner?.kind}/${owner?.name}`;
    const shared = known.get(key) ?? {
      namespace,
      ownerReferences: owner === undefined ? [] : [{ ...owner, controller: true }],
    };
    known.set(key, shared);
    return { metadata: { name, creationTimestamp, ...shared } };
  });
}

/** Whether API servers use Krispr's policy. */
export async function isPolicyBound(cluster: ApiServer): Promise<boolean> {
  return (await policyBindingOf(cluster)) !== undefined;
}

export async function policyBindingOf(cluster: ApiServer): Promise<Named | undefined> {
  const bindings = await listIfServed(cluster, `${registration}/mutatingadmissionpolicybindings`);
  return ((bindings ?? []) as readonly Named[]).find(({ metadata }) => metadata.name === policyName);
}

export async function policyTablesOf(cluster: ApiServer): Promise<readonly Partial<PolicyTable>[]> {
  const { group, version, plural } = tableResource;
  const keep = (object: unknown) => objectAt(asObject(object), 'spec') as Partial<PolicyTable>;
  return (await listIfServed(cluster, `/apis/${group}/${version}/${plural}`, undefined, keep)) ?? [];
}

/** The ConfigMaps of holds in one namespace, or in all. */
export async function holdConfigMapsOf(cluster: ApiServer, namespace?: string): Promise<readonly unknown[]> {
  return await list(
    cluster,
    namespace === undefined ? holdsPath : holdsPath.replace('/v1/', `/v1/namespaces/${namespace}/`),
  );
}
