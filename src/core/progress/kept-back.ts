// Workloads whose pods would be rejected or have no routes with their next revision. Krispr's webhook keeps them on the old one, but its policy does not.
import { proxyVersions } from '../rollout/fleet/index.ts';
import { resolveTag, workloadKey } from '../rollout/inventory/index.ts';
import { listNames } from '../std/list-names.ts';
import { gatewaysWithoutRoutes, type ManualGateway, manualGatewayText } from '../workload/index.ts';
import type { ClusterState } from './cluster-state.ts';
import type { Remaining, Straggler } from './schema.ts';
import type { Counted } from './workloads.ts';

const unless = "unless Krispr's webhook keeps them back";

export function keptBackReason(
  { remaining, isGateway }: Counted,
  cluster: ClusterState,
): Pick<Straggler, 'because' | 'message' | 'remedy'> | undefined {
  const { rejectedTemplates = [], manualGateways = [] } = cluster;
  const key = workloadKey(remaining);
  const forTemplates = templateStep(rejectedTemplates.includes(key) ? [key] : [], remaining.to);
  if (forTemplates !== undefined)
    return { because: 'template-rejected', message: `new pods are rejected, ${unless}`, remedy: forTemplates };
  if (isGateway !== true) return undefined;
  const gateways = manualGateways.filter(({ namespace }) => namespace === remaining.namespace);
  const remedy = manualGatewayStep(gateways, remaining, cluster);
  return remedy === undefined
    ? undefined
    : { because: 'gateway-revision', message: `new pods get no routes, ${unless}`, remedy };
}

/** What to do before pods can get the revision. Undefined if its istiod serves all these Gateways of the namespace. */
export function manualGatewayStep(
  gateways: readonly ManualGateway[],
  { namespace, to }: Pick<Remaining, 'namespace' | 'to'>,
  { fleet, images, inventory, namespaceLabels }: ClusterState,
): string | undefined {
  const mesh = {
    labels: namespaceLabels?.get(namespace),
    revisionBehind: (label: string) => resolveTag(label, inventory.revisions),
    versionOf: proxyVersions(fleet, images).versionOf,
  };
  const names = gatewaysWithoutRoutes(gateways, to, mesh).map(({ name }) => `Gateway/${name}`);
  return names.length === 0 ? undefined : `${listNames(names)}: ${manualGatewayText(to).hint}`;
}

/** @param workloads those whose templates the revision rejects: namespace/Kind/name */
export function templateStep(workloads: readonly string[], to: string): string | undefined {
  return workloads.length === 0
    ? undefined
    : `first let ${to} accept the injection templates of ${listNames(workloads)}`;
}
