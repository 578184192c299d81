// Warns of a workload that must have no sidecar, but gets the revision label when kustomize merges it with its patch or its base.
import { type KindRule, keysOf, membershipOf, revisionKey } from '../../workload/index.ts';
import type { Workload } from '../../workload/manifests/index.ts';
import { type MutatedStream, mutatedWorkloads } from './lost-pods.ts';
import type { Named } from './named.ts';
import type { PlacedRemark } from './object-remark.ts';

/** Injectors ignore these reasons to skip a workload. */
const unknownToInjectors: ReadonlySet<string> = new Set(['windows', 'ambient']);

/** The warnings for each stream. Reads the workloads again, but only if one was skipped for such a reason. */
export function mergedPatches(
  streams: readonly MutatedStream[],
  kinds: readonly KindRule[],
): readonly (readonly PlacedRemark[])[] {
  const skipped = streams.map(({ result }) => result.remarks.filter(({ code }) => unknownToInjectors.has(code)));
  if (skipped.every((remarks) => remarks.length === 0)) return skipped;
  const workloads = streams.flatMap((stream) => mutatedWorkloads(stream, kinds));
  const byName = Map.groupBy(workloads, keyOf);
  return skipped.map((remarks) =>
    remarks.filter((each) => getsSidecar(each, byName.get(keyOf(each)) ?? [])).map(warningOf),
  );
}

const keyOf = ({ kind, name }: Named): string => `${kind}/${name}`;

/** A kustomization can give any namespace to a manifest without one. A patch has no selector. */
function getsSidecar({ namespace }: Named, sameName: readonly Workload[]): boolean {
  const parts = sameName.filter((each) => namespace === undefined || (each.namespace ?? namespace) === namespace);
  return parts.length > 1 && parts.some(({ selector }) => keysOf(selector).length === 0) && parts.some(requestsSidecar);
}

function requestsSidecar({ pod }: Workload): boolean {
  return pod?.labels[revisionKey] !== undefined && membershipOf({ pod, namespace: {} }).kind !== 'out';
}

function warningOf(skipped: PlacedRemark): PlacedRemark {
  return {
    ...skipped,
    severity: 'warning',
    code: 'rendered-label',
    message: `${skipped.message}, but its patch or its base gets the label ${revisionKey}, so the merged workload gets a sidecar`,
    hint: 'run `mutate` on the rendered manifests: kustomize build FOLDER | fairway mutate',
  };
}
