// Writes the snapshots that snapshot.ts reads.
import type { ClusterInventory } from './inventory.ts';

/** The text of a snapshot, with one object per line, so that Git shows small differences. A single cluster without a name is written at the top. */
export function formatSnapshot(clusters: ReadonlyMap<string, ClusterInventory>): string {
  const unnamed = clusters.size === 1 ? clusters.get('') : undefined;
  if (unnamed !== undefined) return `{\n"version": 1,\n${clusterText(unnamed)}\n}\n`;
  const parts = Array.from(clusters, ([key, cluster]) => `${JSON.stringify(key)}: {\n${clusterText(cluster)}\n}`);
  return `{\n"version": 1,\n"clusters": {\n${parts.join(',\n')}\n}\n}\n`;
}

function clusterText({ revisions, oldestNode, namespaces, workloads, machines = [] }: ClusterInventory): string {
  const rows = (key: string, values: readonly object[]): string =>
    `"${key}": [${values.map((value) => `\n${JSON.stringify(value)}`).join(',')}\n]`;
  return [
    `"revisions": ${JSON.stringify(Object.fromEntries(revisions))}`,
    ...(oldestNode === undefined ? [] : [`"oldestNode": ${JSON.stringify(oldestNode)}`]),
    rows(
      'namespaces',
      namespaces.map(({ name: own, labels }) =>
        labels.size === 0 ? { name: own } : { name: own, labels: Object.fromEntries(labels) },
      ),
    ),
    rows('workloads', workloads.map(workloadRow)),
    ...(machines.length === 0 ? [] : [rows('machines', machines)]),
  ].join(',\n');
}

function workloadRow({ pods, outsideMesh, ...fields }: ClusterInventory['workloads'][number]): object {
  const { moving: _moving, unfinishedMoves: _moves, hasUnfinishedCall: _call, isBridged: _is, ...lasting } = fields;
  const {
    installedWith: _with,
    hasAmbientProxy: _ambient,
    hasOutdatedAgent: _agent,
    kindDependences: _kind,
    mayDependOnKind: _native,
    customInjection: _injection,
    namedServices: _services,
    isGateway: _gateway,
    ...rest
  } = lasting;
  return { ...rest, replicas: pods, ...(outsideMesh ? { outsideMesh } : {}) };
}
