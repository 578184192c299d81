// Finds the objects that lose the pods of a workload with another revision. A snapshot has only the result, without labels of pods.
import { type Fleet, proxyVersions } from '../../core/rollout/fleet/index.ts';
import {
  type ClusterInventory,
  type InventoryWorkload,
  resolveTag,
  servedLabels,
} from '../../core/rollout/inventory/index.ts';
import {
  haveSameOwnLabels,
  isConfiguration,
  type Labels,
  lostSelections,
  type ProxyVersions,
  revisionKey,
  type Selecting,
} from '../../core/workload/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { istiodImages, readIstiods } from '../shared/istiods.ts';
import { readSelecting } from '../shared/selecting-objects.ts';

/** The pods of a workload. `injected` is the revision whose proxy they get now. */
interface Pods {
  readonly namespace: string;
  readonly labels: Labels;
  readonly injected: string | undefined;
  /** The revisions of the running proxies. Krispr and moves give pods other revisions than their template has. */
  readonly running: readonly string[];
  /** The revision label of a running pod. It can be a tag. */
  readonly runningLabel: string | undefined;
  /** The labels of running pods. They can have more than their template. */
  readonly labelSets: readonly Labels[];
  /** It is scaled to 0, or a CronJob. */
  readonly isIdle?: boolean;
}

export type FindLost = (pods: Pods, installed: ClusterInventory['revisions']) => InventoryWorkload['lostWith'];

/** An account that may not list these objects gets a warning. The revisions in `planned` are checked even if they are not installed. */
export async function readLostFinder(
  cluster: ApiServer,
  fleet: Fleet | undefined,
  warn: (message: string) => void,
  planned: readonly string[] = [],
): Promise<FindLost> {
  const skipped = new Set<string>();
  const selecting = await readSelecting(cluster, ([, kind]) => skipped.add(kind));
  const kinds = [...skipped].sort().join(', ');
  if (kinds !== '')
    warn(`the account may not list these kinds, so they are not checked for selectors by revision: ${kinds}`);
  // A revision such as `canary` shows its version only in the image of its istiod.
  const istiods = selecting.some(({ versions }) => versions !== undefined) ? await readIstiods(cluster) : [];
  const versions = proxyVersions(fleet, istiodImages(istiods));
  return lostFinder(selecting, { versions, planned, isChecked: knownVersionFilter(versions, warn) });
}

/** A patch for some versions is checked only if the version of the next revision is known. Otherwise it would stop every upgrade. */
function knownVersionFilter({ versionOf }: ProxyVersions, warn: (message: string) => void): Setting['isChecked'] {
  const warned = new Set<string>();
  return ({ versions }, revision) => {
    if (versions === undefined || versionOf(revision) !== undefined) return true;
    if (!warned.has(revision))
      warn(
        `the version of ${revision} is not known, so \`proxyVersion\` in EnvoyFilters is not checked: set its proxyImage in fairway.yml`,
      );
    warned.add(revision);
    return false;
  };
}

interface Setting {
  readonly versions: ProxyVersions;
  readonly planned: readonly string[];
  readonly isChecked: (selecting: Selecting, revision: string) => boolean;
}

function lostFinder(all: readonly Selecting[], { versions, planned, isChecked }: Setting): FindLost {
  const [configuration, selectors] = [all.filter(isConfiguration), all.filter((each) => !isConfiguration(each))];
  return (workload, installed) => {
    const { namespace, labels } = workload;
    const labelSets = [labels, ...workload.labelSets.filter((each) => !haveSameOwnLabels(each, labels))];
    const lost = (some: readonly Selecting[], from: string | undefined, to: string): readonly string[] =>
      lostBy(some, { namespace, labelSets, from, to }, versions)
        .filter((each) => isChecked(each, to))
        .map(keyOf);
    const { proxies, oldLabels } = presentRevisions(workload);
    const served = servedLabels(installed);
    const entries = [...new Set([...served, ...planned])].flatMap((label) => {
      const names = [
        ...oldLabels.flatMap((from) => lost(selectors, from, label)),
        ...proxies.flatMap((from) => lost(configuration, from, resolveTag(label, installed))),
      ];
      return names.length === 0 ? [] : [[label, limitNames(names, namespace)] as const];
    });
    return entries.length === 0 ? undefined : Object.fromEntries(entries);
  };
}

interface Change extends Pick<Pods, 'namespace' | 'labelSets'> {
  /** Undefined: the workload may not be in the mesh, so only the objects of its own namespace count. */
  readonly from: string | undefined;
  readonly to: string;
}

function lostBy(
  all: readonly Selecting[],
  { namespace, labelSets, from, to }: Change,
  versions: ProxyVersions,
): readonly Selecting[] {
  if (from === to) return [];
  const changed = labelSets.map((labels) => ({
    namespace,
    before: from === undefined ? labels : { ...labels, [revisionKey]: from },
    after: { ...labels, [revisionKey]: to },
  }));
  const some = from === undefined ? all.filter((each) => each.namespace === namespace) : all;
  return lostSelections(some, changed, versions).map(({ selecting }) => selecting);
}

const keyOf = ({ namespace, kind, name }: Selecting): string => `${namespace}/${kind}/${name}`;

/** The revisions of its proxies, and the labels of its pods. A workload without a label and without pods may have had any. */
function presentRevisions({ labels, injected, running, runningLabel, isIdle = false }: Pods) {
  const others = running.filter((revision) => revision !== injected);
  const known = [...new Set([labels[revisionKey] ?? injected ?? [], runningLabel ?? [], others].flat())];
  return { proxies: [injected ?? [], others].flat(), oldLabels: known.length === 0 && isIdle ? [undefined] : known };
}

const mostNames = { ofNamespace: 10, all: 30 };

/** Sorted. One tenant's objects can be lost by every workload of the cluster, so those of the workload's own namespace are kept first. */
function limitNames(names: readonly string[], namespace: string): string[] {
  const groups = Map.groupBy([...new Set(names)].sort(), (name) => name.slice(0, name.indexOf('/')));
  const kept = [groups.get(namespace) ?? [], ...groups.values()].flatMap((some) =>
    some.slice(0, mostNames.ofNamespace),
  );
  return [...new Set(kept)].slice(0, mostNames.all).sort();
}
