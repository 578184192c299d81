// Finds the revisions of a cluster in the webhook configurations of their injectors.
import {
  type Configuration,
  injectorsOf,
  type LabelledNamespace,
  namedRevisions,
  skipsNamespace,
} from '../../core/admission/injectors/index.ts';
import type { InstalledRevision } from '../../core/rollout/inventory/index.ts';
import { withoutUndefined } from '../../core/std/json.ts';
import { revisionKey, selectableLabels } from '../../core/workload/index.ts';

/** Sorted by name. */
export function installedRevisions(
  configurations: readonly Configuration[],
  namespaces: readonly LabelledNamespace[],
): ReadonlyMap<string, InstalledRevision> {
  const all = injectorsOf(configurations);
  const byRevision = [...Map.groupBy(all, ({ revision }) => revision)].sort(([a], [b]) => (a < b ? -1 : 1));
  return new Map(
    byRevision.map(([revision, own]) => {
      const tags = [...new Set(own.flatMap(({ tag }) => tag ?? []))].sort();
      const checked = namedRevisions(own).includes(revision) ? namespaces : [];
      const skips = checked.filter((each) => skipsNamespace(all, selectableLabels(each), revision));
      const facts = {
        tags: unlessEmpty(tags),
        discoveryAddress: discoveryAddressOf(revision, configurations),
        skips: unlessEmpty(skips.map(({ name }) => name)),
        onlyTags: own.every(({ tag = revision }) => tag !== revision) || undefined,
      };
      return [revision, withoutUndefined(facts)];
    }),
  );
}

const unlessEmpty = (names: readonly string[]): readonly string[] | undefined => (names.length > 0 ? names : undefined);

/** istiod's configuration still names its Service after `take-over` has switched it off. */
function discoveryAddressOf(revision: string, configurations: readonly Configuration[]): string | undefined {
  const services = configurations
    .filter(({ metadata }) => (metadata.labels?.[revisionKey] ?? metadata.name) === revision)
    .flatMap(({ webhooks = [] }) => webhooks.flatMap(({ clientConfig }) => clientConfig?.service ?? []));
  const istiod = services.find(({ name = '' }) => name.startsWith('istiod'));
  return istiod && `${istiod.name}.${istiod.namespace}.svc:15012`;
}
