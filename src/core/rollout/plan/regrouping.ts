// Edits that can move namespaces although no slot changes its owner. Without an inventory, it is not known whether they do.
import type { BucketChange } from './buckets.ts';
import type { Side } from './side.ts';

export function regroupsNamespaces(from: Side | undefined, to: Side, buckets: readonly BucketChange[]): boolean {
  if (from === undefined) return true;
  const excluded = new Set(to.fleet.exclude.map(({ text }) => text));
  return (
    buckets.some(({ change }) => change !== 'changed') ||
    from.fleet.salt !== to.fleet.salt ||
    from.fleet.exclude.some(({ text }) => !excluded.has(text)) ||
    exactBuckets(from) !== exactBuckets(to)
  );
}

/** Their names, with the namespaces that the lock has for them. */
function exactBuckets({ rollouts, lock }: Side): string {
  const exact = [...rollouts.buckets, rollouts.defaultBucket].filter(({ mode }) => mode === 'exact');
  return exact
    .map(({ name }) => JSON.stringify([name, Array.from(lock?.get(name)?.names ?? [], String).sort()]))
    .sort()
    .join();
}
