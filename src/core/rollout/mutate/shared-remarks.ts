// The warnings that need all files of a run. For example, a Service and its workload can be in different files.
import { kustomizationsIn } from './kustomizations.ts';
import { lostPods } from './lost-pods.ts';
import { mergedPatches } from './merged-patches.ts';
import { namespaceConflicts } from './namespace-conflicts.ts';
import type { PlacedRemark } from './object-remark.ts';
import { renderedNamespaces } from './rendered-namespace.ts';
import { type MutatedFile, targetedPatches } from './targeted-patches.ts';

type Setting = Parameters<typeof lostPods>[1] & Parameters<typeof renderedNamespaces>[2];

/** The warnings for each file. */
export function sharedRemarks(files: readonly MutatedFile[], setting: Setting): readonly (readonly PlacedRemark[])[] {
  const kustomizations = kustomizationsIn(files);
  const found = [
    lostPods(files, setting),
    renderedNamespaces(files, kustomizations, setting),
    mergedPatches(files, setting.kinds),
    targetedPatches(files, kustomizations, setting),
    namespaceConflicts(files, setting.revisionOf),
  ];
  return files.map((_, i) => found.flatMap((remarks) => remarks[i] ?? []));
}
