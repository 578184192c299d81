// Reads a plan's inventory from a list of namespaces, a snapshot, and manifests, and joins them.
import type { Fleet } from '../../core/rollout/fleet/index.ts';
import {
  fromManifests,
  type Inventory,
  joinInventories,
  machinesOf,
  namespaceProblems,
  parseSnapshot,
  type Snapshot,
  withOwners,
  withWritten,
} from '../../core/rollout/inventory/index.ts';
import { ManifestError, type Problem, SpecError, UsageError } from '../../core/std/errors.ts';
import type { Source } from '../mutate/sources.ts';
import type { Io } from '../shared/io.ts';
import { requireNamespaces } from '../shared/namespace-list.ts';
import { requireText } from '../shared/read-text.ts';

export interface InventoryFlags {
  readonly manifests?: readonly string[];
  readonly namespace?: string;
  readonly namespaces?: string;
  readonly snapshot?: string;
}

export interface ReadInventory {
  readonly inventory: Inventory;
  /** The inventories of a snapshot with several clusters. */
  readonly clusters: ReadonlyMap<string, Inventory>;
  /** The manifests. */
  readonly sources: readonly Source[];
  readonly warnings: readonly Problem[];
}

export async function readInventory(flags: InventoryFlags, fleet: Fleet, io: Io): Promise<ReadInventory> {
  const parts: Inventory[] = [];
  if (flags.namespaces !== undefined)
    parts.push({ namespaces: await requireNamespaces(flags.namespaces, io), workloads: [] });
  const snapshot = flags.snapshot === undefined ? undefined : await readSnapshot(flags.snapshot, io);
  const sources = flags.manifests === undefined ? [] : await readSources(flags.manifests, io);
  const manifests = sources.length === 0 ? undefined : await readManifests(sources, flags, fleet);
  const written = joinInventories(manifests === undefined ? parts : [...parts, manifests.inventory]);
  const saved = [...(snapshot?.clusters ?? [])];
  const complete = withWritten(
    written,
    saved.map(([, cluster]) => cluster),
  );
  const clusters = new Map(saved.map(([name, cluster]) => [name, complete(cluster)]));
  const inventory = withOwners(snapshot === undefined ? written : complete(snapshot), fleet.ownerLabel);
  const hasLabels = snapshot !== undefined || written.namespaces.some(({ labels }) => labels.size > 0);
  return {
    inventory,
    clusters,
    sources,
    warnings: manifests?.lacksNamespaces === true && !hasLabels ? [unknownLabels] : [],
  };
}

/** The inventory of one cluster. @throws UsageError if the snapshot has several, but not this one */
export function inventoryFor(cluster: string | undefined, { inventory, clusters }: ReadInventory): Inventory {
  if (clusters.size === 0 || cluster === undefined) return inventory;
  const found = clusters.get(cluster);
  if (found !== undefined) return found;
  throw new UsageError(`the snapshot has no cluster ${cluster}`, { hint: `it has ${[...clusters.keys()].join(', ')}` });
}

async function readSnapshot(path: string, io: Io): Promise<Snapshot> {
  const { name, text } = await requireText(path, io, 'name a snapshot (schemas/snapshot.json) with --snapshot');
  const read = parseSnapshot(text, { file: name });
  if (read.kind === 'invalid') throw new SpecError(read.problems);
  return read.value;
}

/** Files and folders, in the same way as `fairway mutate` reads them. */
async function readSources(paths: readonly string[], io: Io): Promise<readonly Source[]> {
  const { findFiles, readSource } = await import('../mutate/sources.ts');
  const sources: Source[] = [];
  for (const file of await findFiles(paths, io)) sources.push(await readSource(file, io));
  return sources;
}

/** Throws all problems of all files. */
async function readManifests(
  sources: readonly Source[],
  { namespace }: InventoryFlags,
  fleet: Fleet,
): Promise<{ readonly inventory: Inventory; readonly lacksNamespaces: boolean }> {
  const { readWorkloads } = await import('../../core/workload/manifests/index.ts');
  const options = { namespace, ownerLabel: fleet.ownerLabel };
  const files = sources.map((source) => ({ ...readWorkloads(source, fleet.kinds), file: source.name }));
  const problems = files.flatMap(({ file, ...facts }) =>
    [...facts.problems, ...namespaceProblems(facts.workloads, namespace)].map((problem) => ({ ...problem, file })),
  );
  if (problems.some(({ severity }) => severity === 'error')) throw new ManifestError(problems);
  const isOfCluster = files.some(({ workloads }) => workloads.some(({ controller }) => controller !== undefined));
  const entries = files.flatMap((file) => file.entries);
  const inventory = { ...fromManifests(files, options), machines: machinesOf(entries, namespace) };
  return { inventory, lacksNamespaces: isOfCluster && files.every(({ namespaces }) => namespaces.length === 0) };
}

const unknownLabels: Problem = {
  code: 'namespaces-missing',
  severity: 'warning',
  message:
    'the objects are from a cluster, but contain no Namespace, so the plan ignores labels of namespaces that override rollouts.yml',
  hint: 'print them too: `kubectl get namespaces,all -A -o yaml`, or use `fairway snapshot`',
};
