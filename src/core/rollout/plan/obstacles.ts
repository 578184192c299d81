// Namespaces and workloads that keep their revision although rollouts.yml assigns another one.

import { hasVersion } from '../../std/revision-name.ts';
import {
  type Labels,
  mayHaveSidecars,
  membershipOf,
  type OverridingLabel,
  overridingLabel,
  revisionKey,
} from '../../workload/index.ts';
import { type Fleet, type FleetKind, type FleetMover, proxyVersions, unlabelledAction } from '../fleet/index.ts';
import {
  type Inventory,
  type InventoryWorkload,
  lostObjectKeys,
  type Namespace,
  resolveTag,
  workloadKey,
} from '../inventory/index.ts';
import {
  isMovable,
  isWatchedKind,
  type Unreached,
  type UnreachedWorkload,
  unreached,
  unreachedBecause,
} from '../reach/index.ts';
import type { Assignment } from '../spec/index.ts';
import type { Side } from './side.ts';
import { versionObstacle } from './version-obstacle.ts';

/** A workload that does not move automatically, although this edit or an earlier one moves its namespace. */
export interface StuckWorkload extends UnreachedWorkload {
  readonly pods: number;
}

/** A namespace whose own label takes precedence over the label of its pods, so that it keeps its revision. */
export interface Shadowed extends OverridingLabel {
  readonly namespace: string;
}

interface Movement {
  readonly kinds: readonly FleetKind[];
  readonly isTag: (label: string) => boolean;
  /** The revision or tag that rollouts.yml gives a namespace. */
  readonly labelIn: (namespace: string) => string | undefined;
  /** The revision that a namespace should get, also behind a revision tag. */
  readonly revisionIn: (namespace: string) => string | undefined;
  /** Its version of Istio. */
  readonly versionIn: (namespace: string) => string | undefined;
  readonly labelsOf: (namespace: string) => Labels;
  readonly unlabelled: (namespace: string) => 'label' | 'leave';
  /** If given, the workloads that it moves are not stuck. */
  readonly mover?: FleetMover;
}

export function movementOf(
  resolve: (namespace: string) => Assignment,
  fleet: Fleet,
  { namespaces, revisions = new Map() }: Inventory,
  isTag: Movement['isTag'],
): Movement {
  const { versionOf } = proxyVersions(fleet);
  const labelled = namespaces.filter(({ labels }) => labels.size > 0);
  const byName = new Map(labelled.map(({ name, labels }) => [name, Object.fromEntries(labels)]));
  const labelIn: Movement['labelIn'] = (namespace) => {
    const assignment = resolve(namespace);
    return assignment.kind === 'assigned' ? assignment.revision : undefined;
  };
  const revisionIn: Movement['revisionIn'] = (namespace) => {
    const label = labelIn(namespace);
    return label === undefined ? undefined : resolveTag(label, revisions);
  };
  const versionIn: Movement['versionIn'] = (namespace) => {
    const revision = revisionIn(namespace);
    return revision === undefined ? undefined : versionOf(revision);
  };
  const labelsOf = (namespace: string): Labels => byName.get(namespace) ?? {};
  return { kinds: fleet.kinds, isTag, labelIn, revisionIn, versionIn, labelsOf, unlabelled: unlabelledAction(fleet) };
}

/** `workloads` are those that should move. */
export function stuckAmong(workloads: readonly InventoryWorkload[], movement: Movement): readonly StuckWorkload[] {
  const { kinds, isTag, revisionIn, versionIn, mover } = movement;
  return workloads.flatMap((workload) => {
    const { namespace, kind, name, pods, revision, injected } = workload;
    const stuck = versionObstacle(workload, versionIn(namespace)) ?? workload.stuck;
    const hasTag =
      revision !== undefined && isTag(revision) && (injected === undefined || injected !== revisionIn(namespace));
    const isWatched = [kind, workload.controllerKind ?? kind].every((each) => isWatchedKind(each, kinds));
    const own = stuck ?? unreachedBecause({ kind, isWatched, hasTag });
    const skipped = kind === 'Job' ? undefined : skippedBecause(workload, movement);
    const because = unreached.find((reason) => reason === own || reason === skipped);
    if (mover !== undefined && isMovable(mover, { kind, stuck: because })) return [];
    return because === undefined ? [] : [{ workload: workloadKey({ namespace, kind, name }), pods, because }];
  });
}

/** Why Krispr does not give new pods their revision. In manifests, no proxy is known, and CI adds the missing label. */
function skippedBecause(
  workload: InventoryWorkload,
  { labelIn, revisionIn, labelsOf, unlabelled }: Movement,
): Unreached | undefined {
  const { namespace, revision, injected, templateProxy } = workload;
  const [labels, proxy] = [labelsOf(namespace), injected ?? templateProxy];
  const { because } = membershipOf({ namespace: { labels } });
  if (because === 'injection-off') return proxy === undefined ? because : 'own-proxy';
  if (overridingLabel(labels) !== undefined || (proxy !== undefined && proxy === revisionIn(namespace)))
    return undefined;
  if (because === 'ambient') return (revision ?? proxy) === undefined ? 'injection-off' : because;
  if (revision !== undefined)
    return lostObjectKeys(workload, labelIn(namespace)).some((key) => key.startsWith(`${namespace}/Service/`))
      ? 'service'
      : undefined;
  return proxy !== undefined && unlabelled(namespace) === 'leave' ? 'unlabelled' : undefined;
}

/** Gateways and ztunnel whose template contains the proxy of another revision. The label of their namespace does not matter. */
export function withOtherProxy(
  { workloads, revisions = new Map() }: Inventory,
  resolve: (namespace: string) => Assignment,
): readonly InventoryWorkload[] {
  return workloads.filter(({ namespace, outsideMesh, templateProxy }) => {
    if (!outsideMesh || templateProxy === undefined) return false;
    const assignment = resolve(namespace);
    return assignment.kind === 'assigned' && resolveTag(assignment.revision, revisions) !== templateProxy;
  });
}

/**
 * Whether a label is a revision tag. The cluster's injectors decide. Another label is a tag if none of the files lists it as a revision, and it has no
 * version number.
 */
export function tagTest(
  sides: readonly Side[],
  { revisions: installed = new Map() }: Inventory,
): (label: string) => boolean {
  const revisions = new Set(
    sides.flatMap(({ fleet, rollouts: { buckets, defaultBucket } }) => [
      ...(fleet.revisions?.keys() ?? []),
      ...[...buckets, defaultBucket].flatMap(({ shares }) => [...shares.keys()]),
    ]),
  );
  return (label) =>
    resolveTag(label, installed) !== label || !(installed.has(label) || revisions.has(label) || hasVersion(label));
}

/** Whether pods of the namespace may have a sidecar. */
export function hasSidecars({ name, labels }: Namespace): boolean {
  return mayHaveSidecars({ name, labels: Object.fromEntries(labels) });
}

export function shadowedBy(namespaces: readonly Namespace[]): readonly Shadowed[] {
  const labelled = namespaces.filter(({ labels }) => labels.size > 0);
  return labelled.flatMap(({ name, labels }) => {
    const overriding = overridingLabel(Object.fromEntries(labels));
    return overriding === undefined ? [] : [{ namespace: name, ...overriding }];
  });
}

/** A namespace that gets `revision`, which rollouts.yml assigns, only after its own label changes. */
export interface Relabel {
  readonly namespace: string;
  readonly revision: string;
}

/** Only a snapshot shows which revision a tag or `istio-injection` stands for. */
export function relabelsAmong(
  shadowed: readonly Shadowed[],
  resolved: ReadonlyMap<string, Assignment>,
  { workloads, revisions = new Map() }: Inventory,
  isTag: Movement['isTag'],
): readonly Relabel[] {
  const injected = Map.groupBy(
    workloads.filter((each) => each.injected !== undefined),
    ({ namespace }) => namespace,
  );
  return shadowed.flatMap(({ namespace, label, value }) => {
    const assignment = resolved.get(namespace);
    if (assignment?.kind !== 'assigned') return [];
    const { revision } = assignment;
    const named = label === revisionKey && !isTag(value) ? [value] : [];
    const current = injected.get(namespace)?.map((each) => each.injected) ?? named;
    return current.some((each) => each !== resolveTag(revision, revisions)) ? [{ namespace, revision }] : [];
  });
}
