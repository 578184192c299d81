// Chooses the namespaces and revisions for the dry-run pods of `fairway doctor`.
import {
  type Configuration,
  injectorsOf,
  namedRevisions,
  type Snapshot,
} from '../../core/admission/injectors/index.ts';
import { UsageError } from '../../core/std/errors.ts';
import { overridingLabel } from '../../core/workload/index.ts';
import type { Cluster } from '../../ports/cluster.ts';
import { enforcesPodSecurity } from '../shared/pod-security.ts';
import { namespacesForPods } from '../shared/trial-namespaces.ts';
import { tryPods, withUntested } from './probes.ts';

export async function probesOf(
  { cluster, namespace: requested }: { readonly cluster: Cluster; readonly namespace: string | undefined },
  configurations: readonly Configuration[],
  namespaces: Snapshot['namespaces'],
  rules: Snapshot['rules'],
): Promise<Snapshot['probes']> {
  const all = injectorsOf(configurations);
  const injectors = all.filter(({ revision }) => rules?.isRetired(revision) !== true);
  const [served, usable] = [namedRevisions(all), namedRevisions(injectors)];
  const usableIn = (name: string): string | undefined =>
    usable.find((revision) => revision === rules?.revisionOf(name));
  const [tried, ...others] =
    requested === undefined ? namespacesForPods(namespaces, usableIn) : [namedIn(namespaces, requested)];
  if (tried === undefined) return [];
  const { name: namespace, labels } = tried;
  // If the namespace decides about the revision, all pods get the same.
  const revisions = overridingLabel(labels) === undefined ? served : served.slice(0, 1);
  const probes = await tryPods({ cluster, namespace, revisions, usable, expectedRevision: usableIn(namespace) });
  const isRejected = probes.some(({ kind }) => kind === 'rejected');
  const strict = isRejected || isStrict(tried) ? undefined : others.find(isStrict);
  return withUntested(
    [...probes, ...(strict === undefined ? [] : await rejectedIn(strict.name, cluster, usable))],
    injectors.map(({ revision }) => revision),
  );
}

function isStrict({ labels }: Snapshot['namespaces'][number]): boolean {
  return enforcesPodSecurity(labels) && overridingLabel(labels) === undefined;
}

/** A namespace that rejects all sidecars shows nothing about a revision. */
async function rejectedIn(namespace: string, cluster: Cluster, revisions: readonly string[]) {
  const probes = await tryPods({ cluster, namespace, revisions, usable: revisions, expectedRevision: undefined });
  return probes.filter((each) => each.kind === 'rejected' && each.onlyIn !== undefined);
}

function namedIn(namespaces: Snapshot['namespaces'], requested: string): Snapshot['namespaces'][number] {
  const found = namespaces.find(({ name }) => name === requested);
  if (found !== undefined) return found;
  throw new UsageError(`there is no namespace ${requested} in the cluster`, {
    hint: 'name one of the cluster with -n',
  });
}
