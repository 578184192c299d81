// The warnings of `fairway mutate` that limit a plan: objects that select pods by their old revision, kustomizations that replace namespaces or
// labels, and workloads of unknown kinds.
import { proxyVersions } from '../../core/rollout/fleet/index.ts';
import type { Inventory } from '../../core/rollout/inventory/index.ts';
import {
  findingOf,
  mutateStream,
  type RevisionOf,
  revisionLabel,
  sharedRemarks,
} from '../../core/rollout/mutate/index.ts';
import { type Side, tagTest } from '../../core/rollout/plan/index.ts';
import { createResolver } from '../../core/rollout/spec/index.ts';
import type { Problem } from '../../core/std/errors.ts';
import type { Source } from '../mutate/sources.ts';

interface Planned {
  readonly to: Side;
  readonly inventory: Inventory;
  /** For manifests that name no namespace. */
  readonly namespace: string | undefined;
}

/** The plan does not count these workloads, or promises a move that does not happen. */
const unplanned: ReadonlySet<string> = new Set(['unknown-kind', 'rendered-label']);

export function lostPodProblems(sources: readonly Source[], { to, inventory, namespace }: Planned): readonly Problem[] {
  const { resolve } = createResolver(to);
  const labels = new Map(inventory.namespaces.map((each) => [each.name, Object.fromEntries(each.labels)]));
  const revisionOf: RevisionOf = (name) => (name === undefined ? { kind: 'no-namespace' } : resolve(name));
  const label = revisionLabel({ revisionOf, labelsOf: (name) => labels.get(name) });
  const { kinds } = to.fleet;
  const options = { mutators: [label], kinds, ...(namespace === undefined ? {} : { namespace }) };
  const streams = sources.map((source) => ({ source, result: mutateStream(source, options) }));
  const versions = proxyVersions(to.fleet);
  const krispr = { revisionOf, isTag: tagTest([to], inventory) };
  const shared = sharedRemarks(streams, { kinds, namespace, versions, revisionOf, krispr });
  return streams.flatMap(({ source, result }, i) =>
    [...result.remarks.filter(({ code }) => unplanned.has(code)), ...(shared[i] ?? [])].map((remark) => ({
      ...findingOf(remark, source),
      severity: 'warning' as const,
    })),
  );
}
