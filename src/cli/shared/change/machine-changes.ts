// Virtual machines have no injector, so only the settings of their revisions are compared.
import type { Machines } from '../../../core/rollout/inventory/index.ts';

/** Skips machines whose revision is unknown. */
export function machineChanges(
  machines: readonly Machines[],
  nextRevisionOf: (namespace: string) => string | undefined,
) {
  return machines.flatMap(({ namespace, revision: from }) => {
    const to = nextRevisionOf(namespace);
    return from === undefined || to === undefined ? [] : { from, to };
  });
}
