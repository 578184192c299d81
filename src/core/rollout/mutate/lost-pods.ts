// Warns of objects that no longer select the pods whose revision label a run changes: a Service would lose its
// endpoints, a policy its pods. The objects may be in other files than the workloads.
import { type ByteText, byteText } from '../../formats/manifest/index.ts';
import {
  boundPath,
  type ChangedPods,
  isAddedLabel,
  isConfiguration,
  istiodLimitText,
  type KindRule,
  keysOf,
  type LostSelection,
  lostSelections,
  membershipOf,
  type ProxyVersions,
  revisionKey,
} from '../../workload/index.ts';
import { readWorkloads, type Workload, workloadKey } from '../../workload/manifests/index.ts';
import type { RevisionOf } from './mutators/revision-label.ts';
import { nameOf } from './named.ts';
import type { PlacedRemark } from './object-remark.ts';
import type { RevisionSelector } from './revision-selectors.ts';
import { type MutateResult, mutatedText } from './stream.ts';

/** A stream of manifests and its result. */
export interface MutatedStream {
  readonly source: ByteText;
  readonly result: MutateResult;
}

interface Setting {
  readonly kinds: readonly KindRule[];
  /** For manifests that name no namespace. */
  readonly namespace?: string | undefined;
  readonly versions: ProxyVersions;
  /** With it, the objects that controllers have created count too, because Krispr labels their next pods. */
  readonly krispr?: { readonly revisionOf: RevisionOf; readonly isTag: (label: string) => boolean };
}

/** A workload whose pods get another revision label. */
interface Moved extends ChangedPods {
  readonly workload: Workload;
}

/** The warnings for each stream. Reads the workloads again, but only if there is a selector that depends on the revision. */
export function lostPods(streams: readonly MutatedStream[], setting: Setting): readonly (readonly PlacedRemark[])[] {
  if (streams.every(({ result }) => result.revisionSelectors.length === 0)) return streams.map(() => []);
  const selecting = streams.flatMap(({ result }, stream) =>
    result.revisionSelectors.map((selector) => ({
      ...selector,
      stream,
      namespace: selector.namespace ?? setting.namespace,
    })),
  );
  const moved = [movedOf, controlledOf].flatMap((find) => streams.flatMap((stream) => find(stream, setting)));
  const [selectors, configuration] = [
    selecting.filter((each) => !isConfiguration(each)),
    selecting.filter(isConfiguration),
  ];
  const proxies = moved.map((each) => withoutTag(each, setting));
  const lost = [
    ...lostSelections(selectors, moved, setting.versions),
    ...lostSelections(configuration, proxies, setting.versions),
  ].sort((a, b) => a.selecting.offset - b.selecting.offset);
  return streams.map((_, stream) =>
    lost.flatMap((each) => (each.selecting.stream === stream ? [warningOf(each, setting.versions)] : [])),
  );
}

/** A label without a known version may be a revision tag. Then the revision of the proxy is unknown, as without a label. */
function withoutTag(pods: Moved, { versions }: Setting): Moved {
  const { [revisionKey]: label = '', ...before } = pods.before;
  return versions.versionOf(label) === undefined ? { ...pods, before } : pods;
}

function movedOf({ source, result }: MutatedStream, { kinds, namespace }: Setting): readonly Moved[] {
  if (result.edits.length === 0) return [];
  const after = mutatedWorkloads({ source, result }, kinds);
  return readWorkloads(source, kinds).workloads.flatMap((workload, i) => {
    const [old, now] = [workload.pod?.labels ?? {}, after[i]?.pod?.labels ?? {}];
    return old[revisionKey] === now[revisionKey]
      ? []
      : [{ workload, namespace: workload.namespace ?? namespace, before: old, after: now }];
  });
}

export function mutatedWorkloads({ source, result }: MutatedStream, kinds: readonly KindRule[]): readonly Workload[] {
  return readWorkloads(byteText(mutatedText(source, result)), kinds).workloads;
}

/** One object for each controller and set of labels. Krispr keeps a tag, and a label by which the owner selects. */
function controlledOf({ source }: MutatedStream, { kinds, krispr }: Setting): readonly Moved[] {
  if (krispr === undefined) return [];
  const all = readWorkloads(source, kinds).workloads;
  const selecting = new Set(all.filter(({ selector = {} }) => keysOf(selector).includes(revisionKey)).map(workloadKey));
  const moved = all.flatMap((workload) => {
    const { controller, isFinished, replicas, namespace, pod } = workload;
    if (controller === undefined || isFinished || replicas === 0 || pod === undefined) return [];
    const [owner, label] = [workloadKey({ namespace, ...controller }), pod.labels[revisionKey]];
    if (label === undefined || krispr.isTag(label) || selecting.has(owner) || selecting.has(workloadKey(workload)))
      return [];
    const assignment = krispr.revisionOf(namespace);
    if (assignment.kind !== 'assigned' || label === assignment.revision) return [];
    if (membershipOf({ pod, namespace: { name: namespace } }).kind === 'out') return [];
    const after = { ...pod.labels, [revisionKey]: assignment.revision };
    const key = JSON.stringify([owner, Object.entries(pod.labels).filter(([name]) => !isAddedLabel(name))]);
    return [[key, { workload, namespace, before: pod.labels, after }] as const];
  });
  return [...new Map(moved).values()];
}

type Text = Pick<PlacedRemark, 'code' | 'message' | 'hint'>;

function warningOf(
  { selecting, pods: { workload, after }, isGained }: LostSelection<RevisionSelector, Moved>,
  versions: ProxyVersions,
): PlacedRemark {
  const { path, versions: wanted, namespace, apiVersion, kind, name, document, offset } = selecting;
  const revision = after[revisionKey] ?? '';
  const pods = `${workload.kind === 'Pod' ? 'pods such as' : 'the pods of'} ${nameOf(workload)}`;
  const text =
    wanted === undefined
      ? selectorText(selecting, `${pods}, which get ${revision}`, isGained)
      : patchText(`${path.slice(1, 3).join('.')} applies only to proxies whose version matches ${wanted.pattern}`, {
          pods,
          revision,
          version: versions.versionOf(revision),
        });
  return { severity: 'warning', ...text, namespace, apiVersion, kind, name, document, offset };
}

function selectorText({ path, limitsIstiod }: RevisionSelector, pods: string, isGained: boolean): Text {
  if (limitsIstiod) return istiodLimitText(pods);
  const effect = `will ${isGained ? 'start to' : 'not'} select`;
  const isBound = path === boundPath;
  const ofSelector = isGained ? 'selector-gains-pods' : 'selector-loses-pods';
  return {
    code: isBound ? 'config-loses-pods' : ofSelector,
    message: isBound
      ? `its label ${revisionKey} limits it to one revision, so it will not apply to ${pods}`
      : `${path.join('.')} contains ${revisionKey} and ${effect} ${pods}`,
    hint: `remove ${revisionKey} from ${isBound ? 'its labels' : 'this selector'} and apply that first`,
  };
}

interface NewProxies {
  readonly pods: string;
  readonly revision: string;
  /** Undefined: unknown. */
  readonly version: string | undefined;
}

function patchText(patch: string, { pods, revision, version }: NewProxies): Text {
  const code = 'config-loses-pods';
  if (version === undefined) {
    const message = `${patch}: check whether this includes ${revision}, which ${pods} get`;
    return { code, message, hint: `with revisions.${revision}.proxyImage in fairway.yml, Fairway checks it` };
  }
  const message = `${patch}, so it will not apply to ${pods}, which get ${version}`;
  return { code, message, hint: `add a patch for ${version} and apply that first` };
}
