// Splits a table into objects that a cluster can store: etcd rejects more than 1.5 MiB, and watches send whole objects.
// The object of a namespace depends only on its name and the number of objects, so that a change of one namespace
// writes one object.
import { slots } from '../../rollout/spec/index.ts';
import { storedBytes } from '../../std/stored-bytes.ts';
import type { PolicyTable } from './table.ts';

/** The label by which the policy's binding finds the objects. */
export const tableLabel = 'fairway.dev/policy';
export const tableLabelValue = 'krispr';

/** For the JSON of one object's table. The API server adds a few hundred bytes, because the maps are atomic. */
const defaultLimitBytes = 900 * 1024;

/** One or more tables of at most `limitBytes` each, without the `crowdedNamespaces`. */
export function shards(whole: PolicyTable, limitBytes: number = defaultLimitBytes): readonly PolicyTable[] {
  const crowded = new Set(crowdedNamespaces(whole));
  const [table = whole] = crowded.size === 0 ? [] : split(whole, 1, (namespace) => (crowded.has(namespace) ? -1 : 0));
  for (let count = Math.ceil(sizeOf(table) / limitBytes); ; count++) {
    // With one salt, a tenant could choose names that share an object for every count.
    const slotOf = slots(String(count));
    const parts = split(table, count, (namespace) => slotOf(namespace) % count);
    if (parts.every((part) => sizeOf(part) <= limitBytes) || count >= maxShards) return parts;
  }
}

/** A namespace cannot be split. This is enough for several hundred Deployments that select their pods by the label. */
const namespaceLimitBytes = 64 * 1024;

/** Namespaces with too many selectors that contain the revision label. They get no entry, so their pods keep their labels. */
export function crowdedNamespaces({ selecting, services }: PolicyTable): readonly string[] {
  const bytes = new Map<string, number>();
  for (const [key, value] of [...Object.entries(selecting), ...Object.entries(services)])
    bytes.set(namespaceOf(key), (bytes.get(namespaceOf(key)) ?? 0) + storedBytes(JSON.stringify([key, value])));
  return [...bytes].flatMap(([namespace, sum]) => (sum > namespaceLimitBytes ? namespace : []));
}

function namespaceOf(key: string): string {
  return key.split('/')[0] ?? key;
}

/** The API server reads all of them for each new pod; thousands would be slower than the webhook. */
const maxShards = 1000;

function split({ tags, kinds, ...maps }: PolicyTable, count: number, shardOf: (namespace: string) => number) {
  const parts = Array.from({ length: count }, () => ({
    revisions: {} as Record<string, string>,
    unlabelled: {} as Record<string, string>,
    held: {} as Record<string, string>,
    tags,
    selecting: {} as Record<string, string>,
    services: {} as Record<string, string>,
    kinds,
  }));
  for (const field of ['revisions', 'unlabelled', 'held', 'selecting', 'services'] as const)
    for (const [key, value] of Object.entries(maps[field])) {
      const part = parts[shardOf(namespaceOf(key))];
      if (part !== undefined) part[field][key] = value;
    }
  return parts;
}

function sizeOf(table: PolicyTable): number {
  return storedBytes(JSON.stringify(table));
}
