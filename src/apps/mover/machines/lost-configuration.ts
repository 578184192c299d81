// Finds Istio's configuration that machines would lose with their next revision, such as an AuthorizationPolicy for only one revision.
import { firstLosses } from '../../../core/admission/injectors/index.ts';
import { proxyVersions } from '../../../core/rollout/fleet/index.ts';
import type { Problem } from '../../../core/std/errors.ts';
import { objectOf } from '../../../core/std/json.ts';
import {
  entryFinder,
  groupOf,
  type Machine,
  namespaceOf,
  presentRevision,
  type Reporting,
  revisionOf,
  type UpdateRules,
  type WorkloadEntry,
} from '../../../core/vm/updates/index.ts';
import {
  distrustProblem,
  gatewayNameKey,
  isConfiguration,
  type Labels,
  lostSelections,
  machineGroupKey,
  type ProxyVersions,
  revisionKey,
  type Selecting,
} from '../../../core/workload/index.ts';
import type { MeshSource } from '../trust-refusal.ts';

export interface ConfigurationSources extends MeshSource {
  /** The objects of the namespace and of the whole mesh that depend on a revision. */
  readonly readConfiguration: (namespace: string) => Promise<readonly Selecting[]>;
  /** The labels that each WorkloadGroup of the namespace gives its machines, by its name. */
  readonly readGroups: (namespace: string) => Promise<ReadonlyMap<string, Labels>>;
}

interface Configuration {
  readonly objects: readonly Selecting[];
  /** The labels that their selectors use. */
  readonly labelKeys: ReadonlySet<string>;
  readonly groups: ReadonlyMap<string, Labels>;
  readonly distrust: (route: Route) => Problem | undefined;
}

/** By namespace. A problem if it cannot be read, which must not stop other namespaces or a rollback. */
type Configurations = ReadonlyMap<string | undefined, Configuration | Problem>;

/** Reads only namespaces whose machines have to change. */
export async function readConfigurations(
  machines: readonly Reporting[],
  rules: UpdateRules,
  sources: ConfigurationSources,
): Promise<Configurations> {
  const found = new Map<string, Configuration | Problem>();
  for (const path of new Set(machines.flatMap((each) => routeOf(each, rules)?.namespace ?? []))) {
    const unread = (error: unknown): Problem => ({
      code: 'machine-group',
      severity: 'error',
      path,
      message: `cannot read Istio's configuration: ${error instanceof Error ? error.message : String(error)}`,
    });
    found.set(path, await readFor(path, sources).catch(unread));
  }
  return found;
}

async function readFor(namespace: string, sources: ConfigurationSources): Promise<Configuration> {
  const objects = (await sources.readConfiguration(namespace)).filter(isConfiguration);
  const meshes = await sources.readMeshes();
  const known = new Map<string, Problem | undefined>();
  const distrust = ({ from, target }: Route): Problem | undefined => {
    if (!known.has(from)) known.set(from, distrustProblem(meshes, { from, to: target }));
    return known.get(from);
  };
  const keys = objects.flatMap(({ selector: { matchLabels = {}, matchExpressions = [] } }) => [
    ...Object.keys(matchLabels),
    ...matchExpressions.map(({ key }) => key),
  ]);
  const groups = objects.length === 0 ? new Map<string, Labels>() : await sources.readGroups(namespace);
  return { objects, labelKeys: new Set([revisionKey, ...keys]), groups, distrust };
}

/** A machine has one entry for each of its workloads. The limit keeps a team from delaying the mover with thousands. */
const mostEntries = 20;

export function withLost(
  machines: readonly Machine[],
  entries: readonly WorkloadEntry[],
  rules: UpdateRules,
  configurations: Configurations,
): readonly Machine[] {
  const [entriesOf, lossesOf] = [entryFinder(entries), lossFinder(proxyVersions(rules.fleet))];
  return machines.map((machine) => {
    const route = routeOf(machine, rules);
    const configuration = configurations.get(route?.namespace);
    if (route === undefined || configuration === undefined) return machine;
    if ('message' in configuration) return { ...machine, lost: [configuration] };
    const own = entriesOf(machine)?.slice(0, mostEntries) ?? [undefined];
    const losses = own.map((entry) => lossesOf(configuration, route, labelsOf(machine, entry, configuration)));
    return { ...machine, lost: losses.reduce((all, more) => all.concat(more)) };
  });
}

/** Comparing each machine with each object can take minutes. So machines share a result if the labels that selectors use are equal. */
function lossFinder(versions: ProxyVersions) {
  const known = new Map<string, readonly Problem[]>();
  return ({ objects, labelKeys, distrust }: Configuration, route: Route, all: KnownLabels): readonly Problem[] => {
    const used = { ...all, labels: objectOf(Object.entries(all.labels).filter(([key]) => labelKeys.has(key))) };
    return known.getOrInsertComputed(JSON.stringify([route, used]), () => {
      const losses = lostSelections(objects, [changeOf(used, route)], versions);
      return firstLosses(losses, versions, `machines with ${route.target}`).concat(distrust(route) ?? []);
    });
  };
}

type Route = Readonly<Record<'namespace' | 'from' | 'target', string>>;

/** Undefined if the machine keeps its revision. A machine keeps its proxy if its tag is removed; `from` is empty if mxagent does not name it. */
function routeOf(machine: Reporting, { targetOf }: UpdateRules): Route | undefined {
  const [namespace, from] = [namespaceOf(machine), presentRevision(machine)];
  if (namespace === undefined) return undefined;
  const target = targetOf(namespace) ?? from;
  return target === from || target === revisionOf(machine) ? undefined : { namespace, from, target };
}

interface KnownLabels {
  readonly labels: Labels;
  /** Whether the machine has an entry or a group. Otherwise it can have any labels. */
  readonly hasSource: boolean;
}

/** istiod deletes the entry of a machine that reboots, and an entry that a user has written lacks the labels of the machine's group. */
function labelsOf(machine: Machine, entry: WorkloadEntry | undefined, { groups }: Configuration): KnownLabels {
  const name = groupOf(machine).split('/')[1] ?? '';
  const labels = { ...groups.get(name), ...entry?.spec?.labels, ...entry?.metadata.labels, [machineGroupKey]: name };
  return { labels, hasSource: entry !== undefined || groups.has(name) };
}

function changeOf({ labels, hasSource }: KnownLabels, { namespace, from, target }: Route) {
  // istioctl gives a machine a canonical name and revision, which its entry can lack.
  const isPossible = (key: string) =>
    hasSource ? key.startsWith('service.istio.io/canonical-') : key !== gatewayNameKey;
  return {
    namespace,
    // No controller adds labels to a machine.
    areComplete: true as const,
    mayHave: (key: string) => !Object.hasOwn(labels, key) && isPossible(key),
    before: { ...labels, ...(from !== '' && { [revisionKey]: from }) },
    after: { ...labels, [revisionKey]: target },
  };
}
