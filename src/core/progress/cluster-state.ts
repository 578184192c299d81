// What is known of one cluster, and whether its mover works.
import { type Fleet, unlabelledAction } from '../rollout/fleet/index.ts';
import { type Hold, wantedRevision } from '../rollout/hold/index.ts';
import { type ClusterInventory, workloadKey } from '../rollout/inventory/index.ts';
import { tieProblems } from '../rollout/plan/index.ts';
import { type Assignment, createResolver, type Lock, type Rollouts, slots } from '../rollout/spec/index.ts';
import { clockSkewMs } from '../std/duration.ts';
import type { Problem } from '../std/errors.ts';
import { listNames } from '../std/list-names.ts';
import { parseRfc3339 } from '../std/rfc3339.ts';
import {
  type InjectedKinds,
  istiodService,
  type Labels,
  type ManualGateway,
  mayHaveSidecars,
  type NamespaceSelection,
  revisionKey,
} from '../workload/index.ts';
import type { MoverState } from './mover-state.ts';
import type { Progress } from './schema.ts';

export interface ClusterState extends InjectedKinds {
  /** The name of its context; '' for the current one. */
  readonly name: string;
  readonly inventory: ClusterInventory;
  /** The rules of this cluster. */
  readonly rollouts: Rollouts;
  readonly lock?: Lock | undefined;
  readonly fleet: Fleet;
  /** When its own rollouts file was edited last, in milliseconds of Unix time. Default: `editedMs` of all clusters. */
  readonly editedMs?: number | undefined;
  /** The Service that each mutating or validating webhook calls. */
  readonly webhooks?: readonly Readonly<Record<'configuration' | 'service' | 'namespace', string>>[];
  /** The Service in `global.caAddress` of each revision that has this value. Absent: unknown. */
  readonly caServices?: readonly Readonly<Record<'revision' | 'service', string>>[] | undefined;
  /** The metadata of each MutatingWebhookConfiguration. */
  readonly configurations?: readonly { readonly labels?: Labels; readonly annotations?: Labels }[];
  /** The `--default-revision` of Fairway's injector. */
  readonly ownDefault?: string | undefined;
  /** The revision that istiod gives to pods of namespaces without labels. */
  readonly automatic?: string | undefined;
  /** The revisions that Krispr gives to new pods, by the rules or the policy's tables in the cluster. */
  readonly deployedRevisions?: readonly string[];
  /** By the key of a CronJob: the revision of its last completed pod. */
  readonly lastJobs?: ReadonlyMap<string, string>;
  /** The value `revisionTags` of each Helm release of istiod that records its values. */
  readonly releaseTags?: readonly Readonly<Record<'namespace' | 'name' | 'tag', string>>[];
  /** Services and other objects of gateways (namespace/Kind/name), and the revision with which `istioctl uninstall` deletes them. Absent: unknown. */
  readonly gatewayObjects?: readonly Readonly<Record<'key' | 'revision', string>>[] | undefined;
  readonly selections?: readonly NamespaceSelection[];
  /** Gateways of an istiod without a revision label: namespace/Gateway/name. */
  readonly unlabelledGateways?: readonly string[];
  readonly manualGateways?: readonly ManualGateway[];
  /** The workloads whose injection templates their next revision rejects: namespace/Kind/name. */
  readonly rejectedTemplates?: readonly string[];
  /** One problem for each workload whose proxy fails to start. The path is namespace/Kind/name. */
  readonly failingProxies?: readonly Problem[];
  /** The namespaces that reject the sidecar of their next revision. */
  readonly rejectingNamespaces?: readonly string[];
  /** All labels of each namespace, for `selections`. The inventory has only some. */
  readonly namespaceLabels?: ReadonlyMap<string, Labels>;
  /** How Krispr is installed. The policy ignores `remutateAfter`. Undefined: unknown, so the webhook is assumed. */
  readonly krispr?: 'webhook' | 'policy' | 'none' | undefined;
  /** The image of each revision's control plane. */
  readonly images?: ReadonlyMap<string, string>;
  /** Installed revisions whose control plane is down. */
  readonly silent?: readonly string[];
  /** The active holds, by namespace. Absent: unknown. */
  readonly holds?: ReadonlyMap<string, Hold>;
  /** Absent if no mover has written its state. */
  readonly mover?: MoverState & { readonly isPaused: boolean };
}

/** Undefined if fairway.yml lets no mover move pods. A pause also stops machines, which need no pace. */
export function moverCondition({ fleet, mover }: ClusterState, nowMs: number): Progress['movers'][string] | undefined {
  if (fleet.mover.pace === 'off') return mover?.isPaused === true ? 'paused' : undefined;
  if (mover === undefined || !isSeen(mover, nowMs)) return 'not-running';
  return mover.isPaused ? 'paused' : 'running';
}

/** Whether the mover has written its state recently. */
export function isSeen({ seenAt }: MoverState, nowMs: number): boolean {
  return nowMs - (parseRfc3339(seenAt) ?? 0) <= clockSkewMs;
}

/** What the cluster's rules say about a namespace. */
export function resolverOf({ rollouts, lock, fleet }: ClusterState): (namespace: string) => Assignment {
  return createResolver({ rollouts, lock, fleet, slotOf: slots(fleet.salt) }).resolve;
}

/** An error for each namespace with proxies for which two patterns tie. It has no revision, so its proxies are not counted. */
export function tiesOf(cluster: ClusterState, resolve = resolverOf(cluster)): readonly Problem[] {
  const { workloads, machines = [] } = cluster.inventory;
  const withProxies = [...workloads.filter(({ running }) => running !== undefined), ...machines];
  const namespaces = new Set(withProxies.map(({ namespace }) => namespace));
  return tieProblems(new Map(Array.from(namespaces, (namespace) => [namespace, resolve(namespace)])));
}

/** The holds that Krispr and the mover follow, by namespace. */
export function effectiveHolds(cluster: ClusterState): ReadonlyMap<string, Hold> {
  const { holds, inventory, fleet } = cluster;
  const rules = {
    assignmentOf: resolverOf(cluster),
    isRetired: (revision: string) => fleet.revisions?.get(revision)?.retired === true,
  };
  const facts = { rules, holds, served: inventory.revisions };
  return new Map([...(holds ?? [])].filter(([namespace]) => wantedRevision(namespace, facts)?.hold !== undefined));
}

/** Adds the name of the cluster, if there are several. */
export function inCluster({ name }: Pick<ClusterState, 'name'>, problems: readonly Problem[]): readonly Problem[] {
  return name === '' ? problems : problems.map((each) => ({ ...each, message: `${name}: ${each.message}` }));
}

/** Kinds that always have pods. */
const lastingKinds: readonly string[] = ['Deployment', 'StatefulSet', 'DaemonSet'];

/** A warning of workloads that are not counted: their pods are rejected, or have started without a proxy. */
export function uncountedProblems(cluster: ClusterState): readonly Problem[] {
  const { name, inventory } = cluster;
  const [resolve, unlabelled] = [resolverOf(cluster), unlabelledAction(cluster.fleet)];
  const labels = new Map(inventory.namespaces.map((each) => [each.name, Object.fromEntries(each.labels)]));
  const getsLabel = (namespace: string): boolean =>
    labels.get(namespace)?.[revisionKey] !== undefined ||
    (unlabelled(namespace) === 'label' && resolve(namespace).kind === 'assigned');
  const lost = inventory.workloads.filter(
    ({ namespace, kind, outsideMesh, revision, injected, running, pods }) =>
      lastingKinds.includes(kind) &&
      !outsideMesh &&
      mayHaveSidecars({ name: namespace, labels: labels.get(namespace) }) &&
      pods > 0 &&
      ((revision ?? injected) !== undefined || getsLabel(namespace)) &&
      running === undefined,
  );
  if (lost.length === 0) return [];
  const message = `${name === '' ? '' : `${name}: `}not counted, because no pod has a proxy: ${listNames(lost.map(workloadKey))}`;
  const hint = 'if they have no pods, read their events; otherwise run `fairway doctor`';
  return [{ code: 'proxy-missing', severity: 'warning', message, hint }];
}

/** The names that the Service of the revision's istiod may have. */
export function istiodServices(revision: string, { inventory, fleet }: ClusterState): readonly string[] {
  const { discoveryAddress } = { ...fleet.revisions?.get(revision), ...inventory.revisions.get(revision) };
  return [istiodService(revision), ...(discoveryAddress?.split('.', 1) ?? [])];
}
