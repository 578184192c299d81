// Counts the virtual machines of a mesh by their WorkloadEntries.
import { type JsonObject, nameOf, objectAt, objectsAt, textAt, textsAt } from '../../std/json.ts';
import { limitName, validRevisionName } from '../../workload/index.ts';

const controllerKey = 'istio.io/workloadController';

/** The virtual machines of one workload that have the same revision. */
export interface Machines {
  readonly namespace: string;
  /** WorkloadGroup/NAME, or WorkloadEntry/NAME for an entry that istiod did not create. */
  readonly workload: string;
  /** That of the istiod to which they connected last. Absent: unknown. */
  readonly revision?: string | undefined;
  readonly count: number;
  /** How many of them are not healthy. Absent: none. */
  readonly unhealthy?: number | undefined;
}

/** `usual` is the namespace of entries without one. */
export function machinesOf(entries: readonly JsonObject[], usual?: string): readonly Machines[] {
  const groups = Map.groupBy(entries, (entry) => JSON.stringify(machineOf(entry, usual)));
  return [...groups.values()].flatMap((some) => {
    const machine = machineOf(some[0] ?? {}, usual);
    const unhealthy = some.filter((entry) => !isHealthyEntry(entry)).length;
    return machine === undefined ? [] : { ...machine, count: some.length, ...(unhealthy > 0 && { unhealthy }) };
  });
}

/** istiod writes the condition only if the proxy's configuration has a readiness probe, and keeps it after the agent has disconnected. */
export function isHealthyEntry(entry: JsonObject): boolean {
  const annotations = textsAt(objectAt(entry, 'metadata'), 'annotations');
  if (annotations['istio.io/disconnectedAt'] !== undefined) return false;
  const condition = objectsAt(objectAt(entry, 'status'), 'conditions').find(({ type }) => type === 'Healthy');
  if (condition !== undefined) return condition['status'] === 'True';
  return annotations['proxy.istio.io/health-checks-enabled'] !== 'true';
}

/** The machines of each workload. */
export function machineGroups(machines: readonly Machines[] = []): readonly (readonly Machines[])[] {
  return [...Map.groupBy(machines, ({ namespace, workload }) => `${namespace}/${workload}`).values()];
}

export function countMachines(machines: readonly Machines[]): number {
  return machines.reduce((sum, { count }) => sum + count, 0);
}

function machineOf(entry: JsonObject, usual: string | undefined): Omit<Machines, 'count'> | undefined {
  const metadata = objectAt(entry, 'metadata');
  const namespace = textAt(metadata, 'namespace') ?? usual;
  const annotations = textsAt(metadata, 'annotations');
  const group = limitName(annotations['istio.io/autoRegistrationGroup']) || undefined;
  const istiod = annotations[controllerKey];
  if (namespace === undefined || ((group ?? istiod) === undefined && !declaresProxy(entry))) return undefined;
  const workload = group === undefined ? `WorkloadEntry/${nameOf(metadata)}` : `WorkloadGroup/${group}`;
  return { namespace, workload, revision: connectedRevision(annotations) };
}

/** The revision of the istiod that a WorkloadEntry with these annotations connected to last. Undefined: unknown. */
export function connectedRevision(annotations: Readonly<Record<string, string>>): string | undefined {
  // A pod of the Deployment istiod or istiod-REVISION.
  const match = /^istiod(?:-(.+))?-\w+-\w{5}$/.exec(limitName(annotations[controllerKey]));
  return match === null ? undefined : validRevisionName(match[1] ?? '');
}

/** Entries can also describe hosts without a proxy. istiod uses the same fields to choose mutual TLS. */
function declaresProxy(entry: JsonObject): boolean {
  const spec = objectAt(entry, 'spec');
  const labels = { ...textsAt(spec, 'labels'), ...textsAt(objectAt(entry, 'metadata'), 'labels') };
  return labels['security.istio.io/tlsMode'] === 'istio' || textAt(spec, 'serviceAccount') !== undefined;
}
