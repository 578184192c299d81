// The writes that turn the stored tables into the desired ones. The name of an object contains the number of objects.
// If the number changes, all tables are written under new names first and the old ones are deleted last, so that no
// namespace is ever without its entry.
import type { PolicyTable } from './table.ts';

/** A table in the cluster. */
export interface StoredTable {
  readonly name: string;
  readonly resourceVersion: string;
  readonly spec: unknown;
  /** The label by which the policy finds its tables is missing or has another value. */
  readonly lacksLabel?: boolean;
}

export type Write =
  | { readonly kind: 'create'; readonly name: string; readonly spec: PolicyTable }
  | { readonly kind: 'replace'; readonly name: string; readonly spec: PolicyTable; readonly resourceVersion: string }
  | { readonly kind: 'delete'; readonly name: string };

/** Empty if nothing differs. Send them in order, and stop at an error. Deletions must not wait for a later run, which may have new writes. */
export function missingWrites(desired: readonly PolicyTable[], stored: readonly StoredTable[]): readonly Write[] {
  const byName = new Map(stored.map((each) => [each.name, each]));
  const names = desired.map((_, i) => `krispr-${desired.length}-${i}`);
  const writes = desired.flatMap((spec, i) => writeOf(names[i] ?? '', spec, byName));
  const old = stored.filter(({ name }) => !names.includes(name));
  return [...writes, ...old.map(({ name }) => ({ kind: 'delete', name }) as const)];
}

function writeOf(name: string, spec: PolicyTable, stored: ReadonlyMap<string, StoredTable>): readonly Write[] {
  const current = stored.get(name);
  if (current === undefined) return [{ kind: 'create', name, spec }];
  if (current.lacksLabel !== true && isSameTable(current.spec, spec)) return [];
  return [{ kind: 'replace', name, spec, resourceVersion: current.resourceVersion }];
}

/** Ignores the order of keys, which the API server may change. */
function isSameTable(stored: unknown, desired: PolicyTable): boolean {
  const fields = (stored ?? {}) as Readonly<Record<string, Readonly<Record<string, string>> | undefined>>;
  return Object.entries(desired).every(([field, map]: [string, Readonly<Record<string, string>>]) => {
    const found = fields[field] ?? {};
    const keys = Object.keys(map);
    return (
      keys.length === Object.keys(found).length &&
      keys.every((key) => Object.hasOwn(found, key) && found[key] === map[key])
    );
  });
}
