// Finds the workloads whose new pods get no sidecar after an edit, because Krispr no longer labels them.
import type { Problem } from '../../std/errors.ts';
import { listNames } from '../../std/list-names.ts';
import { revisionKey } from '../../workload/index.ts';
import { type Fleet, unlabelledAction } from '../fleet/index.ts';
import { type Inventory, workloadKey } from '../inventory/index.ts';
import type { Resolver } from '../spec/index.ts';

interface Rules extends Pick<Resolver, 'resolve'> {
  readonly fleet: Fleet;
}

export function lostSidecars(
  { workloads }: Inventory,
  { from, to }: Readonly<Record<'from' | 'to', Rules>>,
): readonly Problem[] {
  const [wasLabelled, isLabelled] = [labelTest(from), labelTest(to)];
  const losing = workloads
    .filter(
      ({ outsideMesh, revision, injected, templateProxy }) =>
        !outsideMesh && (revision ?? injected ?? templateProxy) === undefined,
    )
    .filter(({ namespace }) => wasLabelled(namespace) && !isLabelled(namespace));
  if (losing.length === 0) return [];
  const message = `Krispr no longer labels the new pods of ${listNames(losing.map(workloadKey))}, so they start without a sidecar`;
  const hint = `keep a revision and admission.unlabelled for their namespaces, or first deploy them with the label ${revisionKey}`;
  return [{ code: 'sidecar-lost', severity: 'warning', message, hint }];
}

function labelTest({ fleet, resolve }: Rules): (namespace: string) => boolean {
  const actionOf = unlabelledAction(fleet);
  return (namespace) => actionOf(namespace) === 'label' && resolve(namespace).kind === 'assigned';
}
