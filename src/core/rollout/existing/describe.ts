// The first rollouts.yml and fairway.yml for clusters that exist already.
import type { Problem } from '../../std/errors.ts';
import { listNames } from '../../std/list-names.ts';
import { compareCodePoints } from '../../std/order.ts';
import { type ClusterInventory, type InstalledRevision, resolveTag } from '../inventory/index.ts';
import { unservedProblem } from '../reach/index.ts';
import { compareRevisions, usualDefaultBucket } from '../spec/index.ts';
import { type NamespaceState, namespaceStates } from './namespace-state.ts';
import { type FleetContent, fleetText, rolloutsText } from './texts.ts';

export interface Description {
  /** The texts of the files by their path: fairway.yml, rollouts.yml, and rollouts files of clusters. */
  readonly files: ReadonlyMap<string, string>;
  /** The namespaces in sidecar revisions, for a summary. */
  readonly counts: ReadonlyMap<string, number>;
  /** What the files cannot describe as it is today. */
  readonly problems: readonly Problem[];
}

type States = ReadonlyMap<string, NamespaceState>;
/** Revisions by namespace. */
type Revisions = ReadonlyMap<string, string>;

/** Cluster names are keys; a single cluster may have the name ''. */
export function describeClusters(clusters: ReadonlyMap<string, ClusterInventory>): Description {
  const states = new Map(Array.from(clusters, ([name, cluster]) => [name, namespaceStates(cluster)] as const));
  const counts = countsOf(states);
  const { shared, separate } = merge(states, clusters);
  const own = fileNames([...separate.keys()]);
  const isNamespace = (name: string): boolean => [...states.values()].some((each) => each.has(name));
  const defaultBucket = isNamespace(usualDefaultBucket)
    ? freeName('other-namespaces', isNamespace)
    : usualDefaultBucket;
  const fleet = { revisions: knownRevisions(clusters, counts), defaultBucket, ...settingsOf(states, own) };
  const textOf = (group: Group): string =>
    rolloutsText(group.revisions, { defaultBucket, usual: usualRevision(group) });
  const files = new Map([
    ['rollouts.yml', textOf(shared)],
    ...Array.from(separate, ([cluster, each]) => [own.get(cluster) ?? '', textOf(each)] as const),
    ['fairway.yml', fleetText(fleet)],
  ]);
  const problems = [...states].flatMap(([cluster, each]) =>
    [...each].flatMap(([name, state]) => warningsOf(cluster === '' ? name : `${cluster}/${name}`, state)),
  );
  return { files, counts, problems: [...problems, ...unservedWarnings(states, clusters)] };
}

/** Which namespaces and clusters need settings. `own` has the rollouts files of clusters. */
function settingsOf(
  states: ReadonlyMap<string, States>,
  own: ReadonlyMap<string, string>,
): Pick<FleetContent, 'exclude' | 'unlabelled' | 'clusters'> {
  const names = [...new Set([...states.values()].flatMap((each) => [...each.keys()]))].sort(compareCodePoints);
  const statesOf = (namespace: string): readonly NamespaceState[] =>
    [...states.values()].flatMap((each) => each.get(namespace) ?? []);
  const exclude = names.filter((name) => statesOf(name).every(({ revision }) => revision === undefined));
  const clusters = Array.from(states, ([cluster, each]) => ({
    cluster,
    rollouts: own.get(cluster),
    exclude: [...each].flatMap(([name, { revision }]) =>
      revision === undefined && !exclude.includes(name) ? [name] : [],
    ),
  }));
  return {
    exclude,
    unlabelled: names.filter((name) => isLabelledEverywhere(statesOf(name))),
    clusters: clusters.filter(({ cluster }) => cluster !== ''),
  };
}

/** Clusters with one rollouts file. */
interface Group {
  readonly revisions: Revisions;
  /** For each cluster, the revisions that it has installed or uses. */
  readonly available: readonly (readonly string[])[];
}

/** Joins clusters that do not contradict each other and have the revision for new namespaces, the largest first. The others stay separate. */
function merge(
  states: ReadonlyMap<string, States>,
  clusters: ReadonlyMap<string, ClusterInventory>,
): { readonly shared: Group; readonly separate: ReadonlyMap<string, Group> } {
  let shared: Group = { revisions: new Map(), available: [] };
  const separate = new Map<string, Group>();
  for (const [cluster, each] of [...states].sort(([, a], [, b]) => b.size - a.size)) {
    const revisions = new Map(
      [...each].flatMap(([name, { revision }]) => (revision === undefined ? [] : [[name, revision] as const])),
    );
    const own = { revisions, available: [[...(clusters.get(cluster)?.revisions.keys() ?? []), ...revisions.values()]] };
    const joined = joinGroups(shared, own);
    if (joined === undefined) separate.set(cluster, own);
    else shared = joined;
  }
  return { shared, separate };
}

function joinGroups(a: Group, b: Group): Group | undefined {
  if ([...b.revisions].some(([name, revision]) => (a.revisions.get(name) ?? revision) !== revision)) return undefined;
  const joined = { revisions: new Map([...a.revisions, ...b.revisions]), available: [...a.available, ...b.available] };
  const usual = usualRevision(joined);
  return joined.available.every((some) => some.length === 0 || some.includes(usual)) ? joined : undefined;
}

/** That of most namespaces. */
function usualRevision({ revisions, available }: Group): string {
  const groups = Map.groupBy(revisions.values(), (revision) => revision);
  const ordered = [...groups].sort(([a, x], [b, y]) => y.length - x.length || compareRevisions(a, b));
  return ordered[0]?.[0] ?? available.flat()[0] ?? 'default';
}

/** The names become keys of a ConfigMap, which cannot have the slashes and colons of contexts. Some file systems ignore case. */
function fileNames(clusters: readonly string[]): ReadonlyMap<string, string> {
  const files = new Map<string, string>();
  const isTaken = (name: string): boolean => [...files.values()].includes(`${name}.yml`);
  for (const cluster of clusters) {
    const name = `rollouts-${cluster.toLowerCase()}`.replaceAll(/[^a-z0-9_-]+/g, '-');
    files.set(cluster, `${freeName(name, isTaken)}.yml`);
  }
  return files;
}

function freeName(wanted: string, isTaken: (name: string) => boolean): string {
  let name = wanted;
  for (let i = 2; isTaken(name); i++) name = `${wanted}-${i}`;
  return name;
}

/** Where the label of the namespace gives all pods a sidecar today. */
function isLabelledEverywhere(states: readonly NamespaceState[]): boolean {
  const meshed = states.filter(({ revision }) => revision !== undefined);
  return meshed.length > 0 && meshed.every(({ isLabelled }) => isLabelled);
}

/** Those with an injector, and those that pods still use. */
function knownRevisions(
  clusters: ReadonlyMap<string, ClusterInventory>,
  counts: ReadonlyMap<string, number>,
): ReadonlyMap<string, InstalledRevision> {
  const used = Array.from(counts.keys(), (revision): [string, InstalledRevision] => [revision, {}]);
  const all = new Map([...used, ...[...clusters.values()].flatMap(({ revisions }) => [...revisions])]);
  return new Map([...all].sort(([a], [b]) => compareRevisions(a, b)));
}

function countsOf(states: ReadonlyMap<string, States>): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  for (const each of states.values())
    for (const { revision } of each.values())
      if (revision !== undefined) counts.set(revision, (counts.get(revision) ?? 0) + 1);
  return new Map([...counts].sort(([a], [b]) => compareRevisions(a, b)));
}

function warningsOf(path: string, { mixed, revision, withoutSidecar }: NamespaceState): readonly Problem[] {
  const problems: Problem[] = [];
  if (mixed !== undefined) {
    const message = `the namespace has ${mixed}; rollouts.yml gives it ${revision}, so the others move with their next deploy, or when a mover runs`;
    const hint = 'to keep the other revision, change its line in rollouts.yml';
    problems.push({ code: 'namespace-mixed', severity: 'warning', path, message, hint });
  }
  if (revision !== undefined && withoutSidecar.length > 0) {
    const message = `\`fairway mutate\` will give a sidecar to workloads that have none today: ${listNames(withoutSidecar)}`;
    const hint = 'to keep them out of the mesh, give their pod templates the label sidecar.istio.io/inject: "false"';
    problems.push({ code: 'sidecar-added', severity: 'warning', path, message, hint });
  }
  return problems;
}

/** Proxies can still run after their control plane was removed. A cluster without any injector injects with `fairway inject`. */
function unservedWarnings(
  states: ReadonlyMap<string, States>,
  clusters: ReadonlyMap<string, ClusterInventory>,
): readonly Problem[] {
  return [...clusters].flatMap(([cluster, { revisions }]) => {
    const byRevision = Map.groupBy(states.get(cluster) ?? [], ([, { revision }]) => revision);
    return [...byRevision].flatMap(([revision, namespaces]): readonly Problem[] => {
      if (revision === undefined || revisions.size === 0 || revisions.has(resolveTag(revision, revisions))) return [];
      const problem = unservedProblem(
        revision,
        namespaces.map(([name]) => name),
      );
      const path = cluster === '' ? revision : `${cluster}/${revision}`;
      return [{ ...problem, severity: 'warning', path, hint: 'give these namespaces an installed revision' }];
    });
  });
}
