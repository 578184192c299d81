// The next step for a namespace whose label keeps its pods on another revision: the command that changes the label, or what must
// happen before it. Users pipe these commands into a shell, so an unsafe one is never returned.
import { type InventoryWorkload, lostObjectKeys } from '../rollout/inventory/index.ts';
import { listNames } from '../std/list-names.ts';
import { shellFlag } from '../std/shell-flag.ts';
import {
  controlPlaneNamespace,
  defaultRevision,
  labelGatewaysArguments,
  losingNamespace,
  overridingLabelHint,
  relabelCommand,
  reselectHint,
  revisionKey,
  withoutOverriding,
} from '../workload/index.ts';
import type { ClusterState } from './cluster-state.ts';
import { type Counted, isBack, isBehind } from './workloads.ts';

export function labelRemedyFinder(cluster: ClusterState): (workload: Counted) => string {
  const losing = cluster.inventory.workloads.filter(({ lostWith }) => lostWith !== undefined);
  const byNamespace = Map.groupBy(losing, ({ namespace }) => namespace);
  return (workload) => {
    const { namespace, to } = workload.remaining;
    return (
      revisionStep(to, cluster) ??
      lostPodsStep(workload, byNamespace.get(namespace) ?? []) ??
      labelStep(workload, cluster)
    );
  };
}

/** Without an injector, new pods have no sidecar. */
function revisionStep(to: string, { inventory, silent = [] }: ClusterState): string | undefined {
  if (!inventory.revisions.has(to)) return overridingLabelHint;
  if (!silent.includes(to)) return undefined;
  return `first start the control plane of ${to}, or its injector: \`fairway doctor\` shows which one is down`;
}

/** The label changes the new pods of all workloads in the namespace. Objects of other teams do not stop a rollback. */
function lostPodsStep(workload: Counted, ofNamespace: readonly InventoryWorkload[]): string | undefined {
  const { namespace, to } = workload.remaining;
  const isRollback = isBehind(workload) && isBack(workload);
  const counts = (key: string): boolean =>
    !isRollback || [namespace, controlPlaneNamespace].some((each) => key.startsWith(`${each}/`));
  const objects = [...new Set(ofNamespace.flatMap((each) => lostObjectKeys(each, to)))].filter(counts).sort();
  return objects.length === 0 ? undefined : `first make ${listNames(objects)} apply to pods of ${to} too`;
}

function labelStep({ remaining: { namespace, to } }: Counted, cluster: ClusterState): string {
  const { name, selections = [], namespaceLabels, unlabelledGateways = [] } = cluster;
  const before = namespaceLabels?.get(namespace) ?? {};
  const selecting = losingNamespace(selections, { before, after: { ...withoutOverriding(before), [revisionKey]: to } });
  if (selecting.length > 0) return reselectHint(selecting);
  // Such a Gateway would change its istiod at once, together with the namespace.
  const gateways = unlabelledGateways.filter((key) => key.startsWith(`${namespace}/`));
  const current = `${revisionKey}=${before[revisionKey] ?? defaultRevision}`;
  const command =
    gateways.length > 0
      ? `kubectl ${labelGatewaysArguments(namespace, gateways, current)}`
      : relabelCommand(namespace, to, namespaceLabels?.get(namespace));
  return command + shellFlag('context', name);
}
