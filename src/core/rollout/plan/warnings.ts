// The problems of a plan. All are warnings except ties: two patterns of equal length that match a name leave it without a revision, so the file is
// invalid for this inventory.

import type { Problem } from '../../std/errors.ts';
import { listNames } from '../../std/list-names.ts';
import { pluralize } from '../../std/pluralize.ts';
import { overridingLabelHint, revisionKey } from '../../workload/index.ts';
import type { Fleet } from '../fleet/index.ts';
import { type Inventory, type InventoryWorkload, resolveTag, servedLabels, workloadKey } from '../inventory/index.ts';
import { injectorProblems, unreachedProblems, unservedBehindLabel } from '../reach/index.ts';
import { type Assignment, percentText } from '../spec/index.ts';
import { hiddenDefault } from './hidden-default.ts';
import { lostPodWarnings } from './lost-pods.ts';
import type { Move } from './moves.ts';
import type { Relabel, Shadowed, StuckWorkload } from './obstacles.ts';
import type { ShareRow } from './shares.ts';
import type { Side } from './side.ts';

interface Findings {
  readonly to: Side;
  readonly resolved: ReadonlyMap<string, Assignment>;
  /** Without the namespaces in which a label keeps everything on its revision. */
  readonly following: ReadonlyMap<string, Assignment>;
  readonly revisions: Inventory['revisions'];
  readonly moves: readonly Move[];
  readonly workloads: readonly InventoryWorkload[];
  readonly shares: readonly ShareRow[];
  readonly stuck: readonly StuckWorkload[];
  readonly shadowed: readonly Shadowed[];
  readonly relabels: readonly Relabel[];
  readonly nextSteps: ReadonlyMap<string, string> | undefined;
  readonly unassigned: readonly Problem[];
  /** From `unlabelledWarnings`; undefined without earlier files. */
  readonly unlabelled: readonly Problem[] | undefined;
  readonly ambient: readonly Problem[];
  readonly wayBack: readonly Problem[] | undefined;
  readonly removedVersions: readonly Problem[];
  /** Moves that the shares did not require. Without an inventory they are counted in slots. */
  readonly needless: { readonly count: number; readonly of: 'namespace' | 'slot' };
}

export function warningsOf(findings: Findings): readonly Problem[] {
  const { file } = findings.to.rollouts;
  const ofTheFile = [
    ...tieProblems(findings.resolved),
    ...needlessMoves(findings.needless),
    ...(findings.wayBack ?? []),
    ...findings.removedVersions,
    ...findings.shares.flatMap((row) => emptyShare(row, findings.to.fleet)),
  ];
  return [
    ...(file === undefined ? ofTheFile : ofTheFile.map((problem) => ({ ...problem, file }))),
    ...shadowedProblems(findings.shadowed, findings.to.fleet, findings),
    ...keptByLabel(findings),
    ...(findings.unlabelled ?? []),
    ...findings.ambient,
    ...newlyExcluded(findings.moves),
    ...unservedWarnings(findings),
    ...hiddenDefault([...findings.resolved.values()], resolveTag('default', findings.revisions), findings.to.fleet),
    ...retiredInUse(findings),
    // The label of a namespace decides about the proxy, but pods still get another label.
    ...lostPodWarnings(findings.workloads, (namespace) => findings.resolved.get(namespace)),
    ...unreachedProblems(findings.stuck),
    ...findings.unassigned,
  ];
}

export function tieProblems(resolved: ReadonlyMap<string, Assignment>): Problem[] {
  return [...resolved.values()].flatMap((one) => {
    if (one.kind !== 'tie') return [];
    const both = one.buckets.map((bucket) => JSON.stringify(bucket)).join(' and ');
    const message = `${both} are equally long, and both match ${JSON.stringify(one.namespace)}`;
    return [{ code: 'pattern-tie', severity: 'error', message, hint: 'make one of them longer, or narrower' }];
  });
}

function needlessMoves({ count, of }: Findings['needless']): Problem[] {
  if (count === 0) return [];
  const message = `${count} ${of}${count === 1 ? ' moves' : 's move'}, which the shares do not require`;
  const hint =
    'run `fairway plan --write-lock`, and commit the lock with this edit; if the edit is committed already, add `--from` with the branch before it, such as main';
  return [{ code: 'needless-moves', severity: 'warning', message, hint }];
}

function emptyShare({ bucket, revision, wanted, count, of }: ShareRow, fleet: Findings['to']['fleet']): Problem[] {
  if (wanted === 0 || count > 0) return [];
  const message = `${bucket}: ${revision} has a share of ${percentText(wanted)} %, but gets none of ${pluralize(of, 'namespace')}`;
  const isExact = fleet.buckets.get(bucket)?.mode === 'exact';
  const hint = isExact ? 'raise the share' : 'raise the share, or set `mode: exact` for this bucket in fairway.yml';
  return [{ code: 'share-empty', severity: 'warning', message, hint }];
}

/** Fairway only stops to change these workloads. */
function newlyExcluded(moves: readonly Move[]): Problem[] {
  const names = moves.filter(({ to, because }) => to === undefined && because === 'mesh').map((move) => move.namespace);
  if (names.length === 0) return [];
  const message = `fairway.yml now excludes ${listNames(names)}: their workloads keep the label ${revisionKey} that they have, and no longer move`;
  const hint = `to take them out of the mesh, remove ${revisionKey} from their manifests before you remove the old revision`;
  return [{ code: 'excluded-keeps-label', severity: 'warning', message, hint }];
}

/** Only a warning, because the revision may have been installed after the snapshot. */
export function unservedWarnings(findings: Pick<Findings, 'following' | 'revisions'> & Partial<Findings>): Problem[] {
  const { following, revisions, relabels = [] } = findings;
  if (revisions === undefined) return [];
  const served = servedLabels(revisions);
  const assigned = [...following.values()].filter((one) => one.kind === 'assigned');
  const problems = [...Map.groupBy(assigned, ({ revision }) => revision)].flatMap(([revision, some]) => {
    const names = some.map(({ namespace }) => namespace);
    const skips = new Set(revisions.get(revision)?.skips);
    return injectorProblems(revision, names, served.includes(revision) ? (name) => skips.has(name) : undefined);
  });
  const waiting = relabels.filter(
    ({ revision }) => !served.includes(revision) && !problems.some(({ path }) => path === revision),
  );
  const ofLabels = Array.from(
    Map.groupBy(waiting, ({ revision }) => revision),
    ([revision, some]) =>
      unservedBehindLabel(
        revision,
        some.map(({ namespace }) => namespace),
      ),
  );
  return [...problems, ...ofLabels].map((problem) => ({ ...problem, severity: 'warning' }));
}

/** One warning per revision. */
function retiredInUse({ workloads, to: { fleet } }: Findings): Problem[] {
  const uses = workloads.flatMap((workload) => revisionsOf(workload).map((revision) => ({ revision, workload })));
  const retired = uses.filter(({ revision }) => fleet.revisions?.get(revision)?.retired);
  return Array.from(
    Map.groupBy(retired, ({ revision }) => revision),
    ([revision, some]) => {
      const names = listNames(some.map(({ workload }) => workloadKey(workload)));
      const message = `fairway.yml marks ${revision} as retired, but workloads still have it: ${names}`;
      const hint = `keep the control plane of ${revision} until their pods have moved: without it, these get no new configuration or certificates`;
      return { code: 'revision-in-use', severity: 'warning', message, hint };
    },
  );
}

/** The control planes that its template or its running pods need. */
function revisionsOf({
  templateProxy,
  outsideMesh,
  revision,
  running,
  renewing,
}: InventoryWorkload): readonly string[] {
  const ofTemplate = templateProxy ?? (outsideMesh ? undefined : revision);
  return [...new Set([ofTemplate ?? [], Object.keys({ ...running, ...renewing })].flat())];
}

/** One warning per label and value, because often all namespaces have it. */
export function shadowedProblems(
  shadowed: readonly Shadowed[],
  fleet: Fleet,
  { nextSteps, following, revisions = new Map() }: Partial<Findings> = {},
): readonly Problem[] {
  const groups = Map.groupBy(shadowed, ({ label, value }) => `${label}=${value}`);
  return Array.from(groups, ([text, some]) => {
    const names = listNames(some.map(({ namespace }) => namespace));
    const isRetired = some.some(
      ({ label, value }) => label === revisionKey && fleet.revisions?.get(resolveTag(value, revisions))?.retired,
    );
    const effect = isRetired
      ? `names a retired revision, so new pods start without a sidecar in ${names}`
      : `overrides the labels of pods, so rollouts.yml has no effect on ${names}`;
    const except = some.some(({ namespace }) => following?.has(namespace)) ? '; VMs still follow rollouts.yml' : '';
    const message = `the namespace label ${text} ${effect}${except}`;
    return { code: 'label-shadowed', severity: 'warning', message, hint: adoptionHint(some, nextSteps) };
  });
}

/** The step of the first namespace for which it is known. */
function adoptionHint(shadowed: readonly Shadowed[], nextSteps: Findings['nextSteps']): string {
  const { namespace } = shadowed.find((each) => nextSteps?.has(each.namespace)) ?? {};
  if (namespace === undefined) return overridingLabelHint;
  return `in ${namespace}, ${nextSteps?.get(namespace)}. Then ${overridingLabelHint}`;
}

function keptByLabel({ relabels }: Findings): readonly Problem[] {
  return Array.from(
    Map.groupBy(relabels, ({ revision }) => revision),
    ([revision, some]) => {
      const names = listNames(some.map(({ namespace }) => namespace));
      const message = `${revision} is the assigned revision of ${names}, but ${some.length === 1 ? 'its' : 'their'} pods move only when the label of the namespace changes`;
      const hint = 'after this edit, `fairway status` prints the commands that change these labels';
      return { code: 'label-shadowed', severity: 'warning', message, hint };
    },
  );
}
