// Warns of a kustomize patch with a `target` that has the revision label. kustomize ignores the name and the namespace in such a patch, and
// gives its label to all workloads of the target.
import { byteText } from '../../formats/manifest/index.ts';
import { type JsonObject, textAt } from '../../std/json.ts';
import { type KindRule, revisionKey } from '../../workload/index.ts';
import { readWorkloads, type Workload } from '../../workload/manifests/index.ts';
import { kustomizationsIn, type ManifestFile, pathsOf, warningOn } from './kustomizations.ts';
import type { MutatedStream } from './lost-pods.ts';
import { nameOf } from './named.ts';
import type { PlacedRemark } from './object-remark.ts';
import { mutatedText } from './stream.ts';

export type MutatedFile = ManifestFile & MutatedStream;

/** The warnings for each file. */
export function targetedPatches(
  files: readonly MutatedFile[],
  kinds: readonly KindRule[],
): readonly (readonly PlacedRemark[])[] {
  const kustomizations = kustomizationsIn(files);
  const workloadsAt = workloadReader(files, kinds);
  const remarks = Array.from(kustomizations.values(), (each) => {
    const messages = each.patches.flatMap(({ name, path, target }) => {
      const label = workloadsAt(path).map(labelOf).find(Boolean);
      if (label === undefined) return [];
      const targets = [...pathsOf(each, kustomizations)].flatMap(workloadsAt).filter((one) => mayMatch(target, one));
      const wrong = targets.find((one) => labelOf(one) !== label);
      if (targets.length > 0 && wrong === undefined) return [];
      const whom =
        wrong === undefined
          ? 'workloads that are not in the input'
          : `${nameOf(wrong)}, which needs ${labelOf(wrong) ?? 'none'}`;
      return [`its patch ${name} gives the label ${revisionKey}=${label} to ${whom}`];
    });
    return [each.file, messages.map((message) => warningOn(each, { code: 'rendered-label', message }))] as const;
  });
  const byFile = new Map(remarks);
  return files.map((file) => byFile.get(file) ?? []);
}

/** Reads each mutated file at most once, because many overlays share a base. */
function workloadReader(files: readonly MutatedFile[], kinds: readonly KindRule[]) {
  const byPath = new Map(files.map((file) => [file.source.path, file]));
  const known = new Map<string, readonly Workload[]>();
  return (path: string): readonly Workload[] => {
    const file = byPath.get(path);
    if (file !== undefined && !known.has(path))
      known.set(path, readWorkloads(byteText(mutatedText(file.source, file.result)), kinds).workloads);
    return known.get(path) ?? [];
  };
}

const labelOf = ({ pod }: Workload): string | undefined => pod?.labels[revisionKey];

/** Patterns and selectors are assumed to match. */
function mayMatch(target: JsonObject, workload: Workload): boolean {
  return (['kind', 'name', 'namespace'] as const).every((key) => {
    const wanted = textAt(target, key) ?? '';
    return !/^[\w-]+$/.test(wanted) || wanted === (workload[key] ?? wanted);
  });
}
