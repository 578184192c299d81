// Warns if only some Namespace objects with the same name switch sidecars off. They may be a base and its patch, or belong to different
// clusters. Their labels are merged, which is wrong for one of these clusters.
import { readNamespaces } from '../../formats/manifest/index.ts';
import { membershipOf } from '../../workload/index.ts';
import type { ManifestFile } from './kustomizations.ts';
import type { RevisionOf } from './mutators/revision-label.ts';
import type { PlacedRemark } from './object-remark.ts';

/** The warnings for each file. */
export function namespaceConflicts(
  files: readonly ManifestFile[],
  revisionOf: RevisionOf,
): readonly (readonly PlacedRemark[])[] {
  if (files.length < 2) return [];
  const namespaces = files.map(({ source }) =>
    readNamespaces(source).map(({ name, labels, offset }) => {
      const isOff = membershipOf({ namespace: { labels } }).kind === 'out';
      return { name, offset, isOff, file: source.name };
    }),
  );
  const withSidecars = new Map(namespaces.flat().flatMap(({ name, isOff, file }) => (isOff ? [] : [[name, file]])));
  return namespaces.map((ofFile) =>
    ofFile
      .filter(({ name, isOff }) => isOff && withSidecars.has(name) && revisionOf(name).kind === 'assigned')
      .map(({ name, offset }) => ({ ...warning, name, offset, message: messageOf(withSidecars.get(name)) })),
  );
}

const messageOf = (otherFile = ''): string =>
  `its labels switch sidecars off, but those in ${otherFile} do not. The merged labels apply to the workloads of all files`;

const warning = {
  severity: 'warning',
  code: 'namespace-conflict',
  hint: 'run this command for the manifests of one cluster at a time, or give both objects the same labels',
  apiVersion: 'v1',
  kind: 'Namespace',
  namespace: undefined,
  document: 1,
} as const;
