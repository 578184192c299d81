// The steps of `adopt` that a snapshot shows, for the hints of `plan`.
import type { InstalledRevision, Inventory, InventoryWorkload } from '../../rollout/inventory/index.ts';
import { revisionKey } from '../../workload/index.ts';
import type { Injector } from '../injectors/index.ts';
import { adopt } from './adopt.ts';
import type { PodTemplate, Step } from './adoption.ts';
import { nextCommand } from './next-command.ts';

/** The later steps depend on Gateways, selectors and Krispr, which a snapshot does not contain. */
const knownSteps: readonly Step[] = ['ambient', 'label', 'serve'];

/** The next step as text, by namespace. Empty if the installed revisions are unknown. */
export function inventorySteps({ namespaces, workloads, revisions }: Inventory): ReadonlyMap<string, string> {
  if (revisions === undefined || revisions.size === 0) return new Map();
  const adoptions = adopt({
    namespaces: namespaces
      .filter(({ labels }) => labels.size > 0)
      .map(({ name, labels }) => ({ name, labels: Object.fromEntries(labels) })),
    templates: workloads.filter(({ outsideMesh }) => !outsideMesh).map(templateOf),
    injectors: Array.from(revisions, podInjectorOf),
    hasKrispr: false,
    rules: undefined,
    dryRuns: new Map(),
  });
  const known = adoptions.filter(({ step }) => knownSteps.includes(step));
  return new Map(known.map((each) => [each.namespace, nextCommand(each)]));
}

function templateOf({ namespace, kind, name, revision }: InventoryWorkload): PodTemplate {
  const labels = revision === undefined ? {} : { [revisionKey]: revision };
  return { workload: `${namespace}/${kind}/${name}`, namespace, labels };
}

/** An installed revision injects the pods whose label names it or one of its tags. */
function podInjectorOf([revision, { tags = [] }]: readonly [string, InstalledRevision]): Injector {
  return {
    configuration: revision,
    webhook: revision,
    revision,
    tag: undefined,
    namespaceSelector: undefined,
    objectSelector: { matchExpressions: [{ key: revisionKey, operator: 'In', values: [revision, ...tags] }] },
  };
}
