// Finds ambient namespaces that an edit gives a revision. `mutate` usually runs without their Namespace objects, so it cannot warn of them.
import type { Problem } from '../../std/errors.ts';
import { listNames } from '../../std/list-names.ts';
import { membershipOf } from '../../workload/index.ts';
import type { Inventory } from '../inventory/index.ts';
import type { Resolver } from '../spec/index.ts';

/** Namespaces that had a revision before get no warning, because it would fail `--strict` in a rollback. */
export function ambientWarnings(
  { namespaces }: Inventory,
  { from, to }: Readonly<Record<'from' | 'to', Pick<Resolver, 'resolve'> | undefined>>,
): readonly Problem[] {
  const names = namespaces
    .filter(({ labels }) => labels.size > 0)
    .filter(({ labels }) => membershipOf({ namespace: { labels: Object.fromEntries(labels) } }).because === 'ambient')
    .map(({ name }) => name)
    .filter((name) => to?.resolve(name).kind === 'assigned' && from?.resolve(name).kind !== 'assigned');
  if (names.length === 0) return [];
  const message = `ambient namespaces get a revision, so \`mutate\` can give their pods sidecars: ${listNames(names)}`;
  return [{ code: 'ambient-proxy', severity: 'warning', message, hint: 'add them to `exclude` in fairway.yml' }];
}
