// The next step for a namespace whose label keeps its pods on another revision: the command that changes the label, or what must
// happen before it. Users pipe these commands into a shell, so an unsafe one is never returned.
import { lostObjectKeys } from '../rollout/inventory/index.ts';
import { isLowerVersion } from '../rollout/plan/index.ts';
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
import type { Counted } from './workloads.ts';

/** `labelled` is the revision that the label names now. */
export function labelRemedyFinder(cluster: ClusterState): (workload: Counted, labelled: string) => string {
  const losing = cluster.inventory.workloads.filter(({ lostWith }) => lostWith !== undefined);
  const byNamespace = Map.groupBy(losing, ({ namespace }) => namespace);
  return (workload, labelled) => {
    const { namespace, to } = workload.remaining;
    const all = (byNamespace.get(namespace) ?? []).flatMap((each) => lostObjectKeys(each, to));
    const lost = isLowerVersion(to, labelled, cluster.fleet) ? all.filter((key) => stopsRollback(key, namespace)) : all;
    return revisionStep(to, cluster) ?? lostPodsStep(lost, to) ?? labelStep(workload, cluster);
  };
}

/** Without an injector, new pods have no sidecar. */
function revisionStep(to: string, { inventory, silent = [] }: ClusterState): string | undefined {
  if (!inventory.revisions.has(to)) return overridingLabelHint;
  if (!silent.includes(to)) return undefined;
  return `first start the control plane of ${to}, or its injector: \`fairway doctor\` shows which one is down`;
}

/** Objects of other teams do not, and neither do EnvoyFilters, which are often workarounds for the new version. `key` is namespace/Kind/name. */
function stopsRollback(key: string, namespace: string): boolean {
  const [own, kind] = key.split('/');
  return (own === namespace || own === controlPlaneNamespace) && kind !== 'EnvoyFilter';
}

/** `lost` are the objects that lose pods of any workload of the namespace. */
function lostPodsStep(lost: readonly string[], to: string): string | undefined {
  return lost.length === 0
    ? undefined
    : `first make ${listNames([...new Set(lost)].sort())} apply to pods of ${to} too`;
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
