// Finds Istio's configuration that machines would lose with their next revision, such as an AuthorizationPolicy for only one revision.
import { lostProblem } from '../../../core/admission/injectors/index.ts';
import { proxyVersions } from '../../../core/rollout/fleet/index.ts';
import type { Problem } from '../../../core/std/errors.ts';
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
  isConfiguration,
  lostSelections,
  machineGroupKey,
  revisionKey,
  type Selecting,
} from '../../../core/workload/index.ts';
import type { MeshSource } from '../trust-refusal.ts';

export interface ConfigurationSources extends MeshSource {
  /** The objects of the namespace and of the whole mesh that depend on a revision. */
  readonly readConfiguration: (namespace: string) => Promise<readonly Selecting[]>;
}

interface Configuration {
  readonly objects: readonly Selecting[];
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
  return { objects, distrust };
}

export function withLost(
  machines: readonly Machine[],
  entries: readonly WorkloadEntry[],
  rules: UpdateRules,
  configurations: Configurations,
): readonly Machine[] {
  const [entriesOf, versions] = [entryFinder(entries), proxyVersions(rules.fleet)];
  return machines.map((machine) => {
    const route = routeOf(machine, rules);
    const configuration = configurations.get(route?.namespace);
    if (route === undefined || configuration === undefined) return machine;
    if ('message' in configuration) return { ...machine, lost: [configuration] };
    const found = lostSelections(configuration.objects, [changeOf(machine, entriesOf(machine)?.[0], route)], versions);
    const lost = found.map((each) => lostProblem(each, versions, `machines with ${route.target}`));
    return { ...machine, lost: lost.concat(configuration.distrust(route) ?? []) };
  });
}

type Route = Readonly<Record<'namespace' | 'from' | 'target', string>>;

/** Undefined if the machine keeps its revision. A machine keeps its proxy if its tag is removed; `from` is empty if mxagent does not name it. */
function routeOf(machine: Reporting, { targetOf }: UpdateRules): Route | undefined {
  const [namespace, from] = [namespaceOf(machine), presentRevision(machine)];
  if (namespace === undefined) return undefined;
  const target = targetOf(namespace) ?? from;
  return target === from || target === revisionOf(machine) ? undefined : { namespace, from, target };
}

function changeOf(machine: Machine, entry: WorkloadEntry | undefined, { namespace, from, target }: Route) {
  const labels = {
    ...entry?.spec?.labels,
    ...entry?.metadata.labels,
    [machineGroupKey]: groupOf(machine).split('/')[1] ?? '',
  };
  return {
    namespace,
    // No controller or injector adds labels to a machine.
    areComplete: true as const,
    before: { ...labels, ...(from !== '' && { [revisionKey]: from }) },
    after: { ...labels, [revisionKey]: target },
  };
}
