// Services, policies and other objects that select pods by their revision, and so lose pods that get the current revision of their namespace.
import type { Problem } from '../../std/errors.ts';
import type { JsonObject } from '../../std/json.ts';
import { keptBytes } from '../../std/kept-bytes.ts';
import {
  boundPath,
  type ChangedPods,
  discoveryKind,
  discoveryText,
  isConfiguration,
  isNear,
  istiodLimitText,
  type Labels,
  type LostSelection,
  lostSelections,
  type ProxyVersions,
  revisionKey,
  type Selecting,
  selectorsByRevision,
  selects,
} from '../../workload/index.ts';
import type { RuleFacts } from './aging.ts';

/** With `apiVersion` and `kind`, which the items of a list lack. */
export interface SelectingObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace?: string };
}

/** The labels in the pod template of a workload of the mesh. */
export interface TemplateLabels {
  readonly namespace: string;
  readonly labels: Labels;
}

/** The labels of running pods, and the revision of their proxies. */
export interface RunningLabels extends TemplateLabels {
  readonly revision: string;
}

export interface SelectingFacts {
  readonly selecting: readonly Selecting[];
  readonly templates: readonly TemplateLabels[];
  readonly running?: readonly RunningLabels[];
  /** Without rules, the revision in a template is the current one. */
  readonly rules: Pick<RuleFacts, 'revisionOf'> | undefined;
  readonly versions: ProxyVersions;
  /** The revision for which a tag stands. */
  readonly revisionBehind?: (label: string) => string;
}

export function selectingFindings(facts: SelectingFacts): readonly Problem[] {
  const { selecting, versions } = facts;
  if (selecting.length === 0) return [];
  const losing = [...Map.groupBy(selecting, isConfiguration)].flatMap(([isByProxy, selectors]) =>
    lostSelections(selectors, nextPods(facts, isByProxy), versions),
  );
  const reported = new Set(losing.map((lost) => objectKey(lost.selecting)));
  const empty = emptySelections(facts).filter((lost) => !reported.has(objectKey(lost.selecting)));
  return [
    ...losing.map((lost) => lostProblem(lost, versions, 'pods with the current revision of their namespace')),
    ...empty.map((lost) => lostProblem(lost, versions, 'any running pod')),
  ];
}

function nextPods({ templates, rules, revisionBehind }: SelectingFacts, isByProxy: boolean): readonly ChangedPods[] {
  return templates.flatMap(({ namespace, labels: { [revisionKey]: present, ...before } }) => {
    const label = rules?.revisionOf(namespace) ?? present;
    if (label === undefined) return [];
    const revision = isByProxy ? (revisionBehind?.(label) ?? label) : label;
    return [{ namespace, before, after: { ...before, [revisionKey]: revision } }];
  });
}

const objectKey = ({ namespace, kind, name }: Selecting): string =>
  `${namespace ? `${namespace}/` : ''}${kind}/${name}`;

/** Finds objects whose running pods all have another revision. Skips EnvoyFilters, which may be meant only for the next revision. */
function emptySelections(facts: SelectingFacts): readonly LostSelection<Selecting, ChangedPods>[] {
  const { selecting, running = [], versions } = facts;
  const checked = selecting.filter(
    ({ kind, isTooLarge }) => kind !== 'EnvoyFilter' && kind !== discoveryKind && !isTooLarge,
  );
  return [...Map.groupBy(checked, isConfiguration)].flatMap(([isByProxy, selectors]) => {
    const pods = running.map((pod) => asChanged(pod, isByProxy));
    const hasPods = (each: Selecting) =>
      pods.some(({ namespace, after }) => isNear(each, namespace) && selects(each.selector, after));
    const inUse = new Set(selectors.filter(hasPods).map(objectKey));
    return lostSelections(selectors, pods, versions).filter((lost) => !inUse.has(objectKey(lost.selecting)));
  });
}

/** Istio's configuration depends on the revision of the proxy, other selectors on the label. */
function asChanged({ namespace, labels, revision }: RunningLabels, isByProxy: boolean): ChangedPods {
  const { [revisionKey]: _, ...before } = labels;
  return { namespace, before, after: isByProxy ? { ...before, [revisionKey]: revision } : labels, areComplete: true };
}

/** The selectors of an object that depend on the revision. */
export function selectingOf(object: SelectingObject): readonly Selecting[] {
  const { kind, metadata } = object;
  const names = { kind, name: metadata.name, namespace: metadata.namespace ?? '' };
  return selectorsByRevision(object as unknown as JsonObject).map((found) => ({ ...found, ...names }));
}

/** About 200 usual selectors. */
const maxKeptKiB = 256;

/** Like `selectingOf`, with a limited size, for callers that keep the selectors of all namespaces. */
export function leanSelectingOf(object: SelectingObject): readonly Selecting[] {
  const all = selectingOf(object);
  let bytes = 0;
  const last = all.find((each) => (bytes += keptBytes(each)) > maxKeptKiB * 2 ** 10);
  if (last === undefined) return all;
  const { kind, name, namespace } = last;
  const path = all.every(isConfiguration) ? boundPath : [];
  const crossesNamespaces = all.some((each) => each.crossesNamespaces);
  return [{ kind, name, namespace, path, selector: {}, crossesNamespaces, isTooLarge: true }];
}

/** `pods` says which pods it loses. */
export function lostProblem(
  { selecting, pods: { after, namespace: ofPods = '' }, isGained }: LostSelection<Selecting, ChangedPods>,
  versions: ProxyVersions,
  pods: string,
): Problem {
  const { path, kind, namespace, versions: wanted } = selecting;
  const place = { severity: 'warning', path: objectKey(selecting) } as const;
  if (selecting.isTooLarge === true) return { ...place, ...tooLarge(selecting, pods) };
  if (kind === discoveryKind) return { ...place, ...discoveryText(place.path, { namespaces: ofPods, pods }) };
  if (wanted !== undefined) {
    const version = versions.versionOf(after[revisionKey] ?? '');
    const isKnown = version !== undefined && versions.matches(wanted.pattern, version, namespace) !== undefined;
    const result = isKnown ? `, so the patch does not apply to ${pods}` : `: check whether this includes ${pods}`;
    const message = `it has a patch only for proxies whose version matches ${wanted.pattern}${result}`;
    return { ...place, code: 'config-loses-pods', message, hint: 'add a patch for the version of these pods' };
  }
  if (path === boundPath) {
    const message = `its label ${revisionKey} limits it to one revision, so it does not apply to ${pods}`;
    return { ...place, code: 'config-loses-pods', message, hint: `remove ${revisionKey} from its labels` };
  }
  return { ...place, ...ofSelector(selecting, isGained, pods) };
}

function ofSelector(
  { limitsIstiod }: Selecting,
  isGained: boolean,
  pods: string,
): Pick<Problem, 'code' | 'message' | 'hint'> {
  if (limitsIstiod) return istiodLimitText(pods);
  const effect = `${isGained ? 'starts to' : 'does not'} select`;
  const message = `its selector contains ${revisionKey} and ${effect} ${pods}`;
  const code = isGained ? 'selector-gains-pods' : 'selector-loses-pods';
  return { code, message, hint: `remove ${revisionKey} from the selector` };
}

function tooLarge(selecting: Selecting, pods: string): Pick<Problem, 'code' | 'message' | 'hint'> {
  const message = `its selectors by revision need more than ${maxKeptKiB} KiB, so it is assumed to lose ${pods}`;
  const code = isConfiguration(selecting) ? 'config-loses-pods' : 'selector-loses-pods';
  return { code, message, hint: 'split it into several objects' };
}
