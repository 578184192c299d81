// Finds the workloads whose new pods lose or gain a sidecar after an edit, because Krispr stops or starts to label them.
import type { Problem } from '../../std/errors.ts';
import { listNames } from '../../std/list-names.ts';
import { revisionKey } from '../../workload/index.ts';
import { type Fleet, unlabelledAction } from '../fleet/index.ts';
import { type Inventory, workloadKey } from '../inventory/index.ts';
import { isWatchedKind } from '../reach/index.ts';
import type { Resolver } from '../spec/index.ts';
import { shadowedBy } from './obstacles.ts';

interface Rules extends Pick<Resolver, 'resolve'> {
  readonly fleet: Fleet;
}

export function unlabelledWarnings(
  { workloads, namespaces }: Inventory,
  { from, to }: Readonly<Record<'from' | 'to', Rules>>,
): readonly Problem[] {
  const [wasLabelled, isLabelled] = [labelTest(from), labelTest(to)];
  const injecting = new Set(shadowedBy(namespaces).map(({ namespace }) => namespace));
  const plain = workloads.filter((each) => !each.outsideMesh && (each.injected ?? each.templateProxy) === undefined);
  const left = plain.filter(({ namespace }) => wasLabelled(namespace) && !isLabelled(namespace));
  const arrived = plain.filter(({ namespace }) => !wasLabelled(namespace) && isLabelled(namespace));
  const joining = arrived.filter(
    (each) => (each.revision ?? each.running) === undefined && !injecting.has(each.namespace),
  );
  const unlabelled = left.filter(({ revision }) => revision === undefined);
  // Without a template, the label is that of a running pod, and Krispr may have set it.
  const unknown = left.filter(
    ({ namespace, kind, revision }) =>
      revision !== undefined && kind !== 'Gateway' && !isWatchedKind(kind, to.fleet.kinds) && !injecting.has(namespace),
  );
  return [
    ...problemsOf(unlabelled, ''),
    ...problemsOf(unknown, ', unless their operator labels them'),
    ...joinWarnings(joining),
  ];
}

function joinWarnings(joining: Inventory['workloads']): readonly Problem[] {
  if (joining.length === 0) return [];
  const message = `Krispr starts to label the new pods of ${listNames(joining.map(workloadKey))}, so they get a sidecar`;
  const hint = 'if they must not get one, add their namespaces to `exclude` in fairway.yml';
  return [{ code: 'joins-mesh', severity: 'warning', message, hint }];
}

function problemsOf(losing: Inventory['workloads'], condition: string): readonly Problem[] {
  if (losing.length === 0) return [];
  const message = `Krispr no longer labels the new pods of ${listNames(losing.map(workloadKey))}, so they start without a sidecar${condition}`;
  const hint = `keep a revision and admission.unlabelled for their namespaces, or first deploy them with the label ${revisionKey}`;
  return [{ code: 'sidecar-lost', severity: 'warning', message, hint }];
}

function labelTest({ fleet, resolve }: Rules): (namespace: string) => boolean {
  const actionOf = unlabelledAction(fleet);
  return (namespace) => actionOf(namespace) === 'label' && resolve(namespace).kind === 'assigned';
}
