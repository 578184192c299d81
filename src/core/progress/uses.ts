// What still uses a revision, so that its control plane must stay.

import { releaseCommand, untilText } from '../rollout/hold/index.ts';
import { type ClusterInventory, labelledRevision } from '../rollout/inventory/index.ts';
import { percentText } from '../rollout/spec/index.ts';
import { pluralize } from '../std/pluralize.ts';
import { adoptHint, defaultRevision, overridingLabel } from '../workload/index.ts';
import { admissionUses } from './admission-uses.ts';
import { type ClusterState, effectiveHolds, istiodServices } from './cluster-state.ts';
import { movedTagUses } from './moved-tags.ts';
import { prunedUses } from './pruned-uses.ts';
import { withReportedMachines } from './reported-machines.ts';
import { stuckGroupUses, unreadMachineUses } from './stuck-groups.ts';
import { workloadUses } from './workload-uses.ts';

export interface Use {
  /** Absent for rollouts.yml, and if only one cluster was read. */
  readonly cluster?: string;
  readonly by: string;
  readonly how: string;
  readonly remedy: string;
}

/**
 * Everything in these clusters and their rules that needs the revision. None: it can be removed there.
 * @param shared the rules of commands that name no cluster
 */
export function usesOf(
  revision: string,
  clusters: readonly ClusterState[],
  nowMs: number,
  shared: readonly Pick<ClusterState, 'rollouts'>[] = [],
): readonly Use[] {
  const shares = [...shared, ...clusters].flatMap(({ rollouts }) => sharesOf(revision, rollouts));
  const unique = new Map(shares.map((use) => [use.by, use]));
  return [...unique.values(), ...clusters.flatMap((cluster) => usesIn(revision, cluster, nowMs))];
}

function sharesOf(
  revision: string,
  { buckets, defaultBucket, file = 'rollouts.yml' }: ClusterState['rollouts'],
): readonly Use[] {
  return [...buckets, defaultBucket].flatMap(({ name, shares }) => {
    const share = shares.get(revision) ?? 0;
    if (share === 0) return [];
    const by = `${file.split(/[/\\]/).at(-1)}: ${name}`;
    return [{ by, how: `gives it ${percentText(share)} %`, remedy: 'give its share to another revision' }];
  });
}

function usesIn(revision: string, cluster: ClusterState, nowMs: number): readonly Use[] {
  const { name, inventory } = cluster;
  const place = name === '' ? {} : { cluster: name };
  const uses = [
    ...holdUses(revision, cluster),
    ...admissionUses(revision, cluster),
    ...movedTagUses(revision, cluster),
    ...webhookUses(revision, cluster),
    ...caUses(revision, cluster),
    ...labelsOf(revision, inventory),
    ...workloadUses(revision, cluster),
    ...prunedUses(revision, cluster),
    ...machineUses(revision, withReportedMachines(cluster, nowMs).inventory),
    ...stuckGroupUses(cluster, nowMs),
    ...unreadMachineUses(cluster, nowMs),
  ];
  return uses.map((use) => ({ ...place, ...use }));
}

/** A virtual machine may use the revision unless it is connected to another one that is installed. */
function machineUses(revision: string, { machines = [], revisions }: ClusterInventory): readonly Use[] {
  return machines.flatMap(({ namespace, workload, count, revision: own = '' }) => {
    const [by, how] = [`${namespace}/${workload}`, pluralize(count, 'VM')];
    if (own === revision) return { by, how, remedy: 'update the machines with `fairway mover serve`' };
    const remedy = 'check with `istioctl proxy-status` which istiod the machines use';
    return revisions.has(own) ? [] : { by, how: `${how} with an unknown revision`, remedy };
  });
}

function caUses(revision: string, cluster: ClusterState): readonly Use[] {
  const services = istiodServices(revision, cluster);
  return (cluster.caServices ?? [])
    .filter((each) => each.revision !== revision && services.includes(each.service))
    .map((each) => ({
      by: `revision ${each.revision}`,
      how: `its pods get certificates from ${each.service}`,
      remedy:
        'change its global.caAddress, and then replace all its pods. This check does not find pods that keep the old address',
    }));
}

function holdUses(revision: string, cluster: ClusterState): readonly Use[] {
  return [...effectiveHolds(cluster).values()]
    .filter((hold) => hold.revision === revision)
    .map((hold) => ({
      by: `hold of ${hold.namespace}`,
      how: `until ${untilText(hold)}`,
      remedy: `wait, or ask its owner to run: ${releaseCommand(hold.namespace)}`,
    }));
}

/** Webhook configurations that call the revision's istiod and stay when its chart is uninstalled. Tags have their own line. */
function webhookUses(revision: string, cluster: ClusterState): readonly Use[] {
  const { inventory, webhooks = [] } = cluster;
  const suffix = revision === defaultRevision ? '' : `-${revision}`;
  const { tags = [] } = inventory.revisions.get(revision) ?? {};
  const services = istiodServices(revision, cluster);
  const own = [
    `istio-sidecar-injector${suffix}`,
    `istio-validator${suffix}`,
    ...tags.map((tag) => `istio-revision-tag-${tag}`),
  ];
  const foreign = webhooks.filter(
    ({ configuration, service, namespace }) =>
      services.includes(service) && !own.some((name) => [name, `${name}-${namespace}`].includes(configuration)),
  );
  return Array.from(new Set(foreign.map(({ configuration }) => configuration)), webhookUse);
}

function webhookUse(by: string): Use {
  if (by !== 'istiod-default-validator')
    return { by, how: 'a webhook calls its istiod', remedy: 'point the webhook to another revision, or delete it' };
  return {
    by,
    how: "validates Istio's resources; without it, API servers reject their changes",
    remedy: 'set defaultRevision of the chart istio/base to another revision',
  };
}

/** Namespaces whose label gives the revision to new pods, also to those of workloads that do not exist yet. */
function labelsOf(revision: string, { namespaces, revisions }: ClusterInventory): readonly Use[] {
  return namespaces.flatMap(({ name, labels }) => {
    const { label, value } = overridingLabel(Object.fromEntries(labels)) ?? {};
    if (labelledRevision({ name, labels }, revisions) !== revision) return [];
    return [{ by: `namespace ${name}`, how: `${label}=${value}`, remedy: adoptHint }];
  });
}
