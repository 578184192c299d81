// Warns of a kustomize patch with a `target` that has the revision label. kustomize ignores the name and the namespace in such a patch, and
// gives its label to all workloads of the target.
import { textAt } from '../../std/json.ts';
import { isNamespaceName } from '../../std/object-name.ts';
import { type KindRule, revisionKey } from '../../workload/index.ts';
import type { Workload } from '../../workload/manifests/index.ts';
import { kustomizationsIn, type ManifestFile, type TargetedPatch, warningOn } from './kustomizations.ts';
import { type MutatedStream, mutatedWorkloads } from './lost-pods.ts';
import type { RevisionOf } from './mutators/revision-label.ts';
import type { PlacedRemark } from './object-remark.ts';

export type MutatedFile = ManifestFile & MutatedStream;

interface Setting {
  readonly kinds: readonly KindRule[];
  readonly revisionOf: RevisionOf;
}

const hint =
  'remove the label from the patch and list its file in .fairwayignore, or run `mutate` on the rendered manifests';

/** The warnings for each file. */
export function targetedPatches(
  files: readonly MutatedFile[],
  { kinds, revisionOf }: Setting,
): readonly (readonly PlacedRemark[])[] {
  const kustomizations = [...kustomizationsIn(files).values()];
  const paths = new Set(kustomizations.flatMap(({ patches }) => patches.map(({ path }) => path)));
  const patchFiles = files.filter(({ source }) => paths.has(source.path ?? ''));
  const contents = new Map(patchFiles.map((file) => [file.source.path, mutatedWorkloads(file, kinds)[0]]));
  const remarks = kustomizations.map((each) => {
    const wrong = each.patches.filter((patch) =>
      mayMislabel(patch, contents.get(patch.path), each.namespace, revisionOf),
    );
    return [each.file, wrong.map((patch) => ({ ...warningOn(each, textOf(patch)), hint }))] as const;
  });
  const byFile = new Map(remarks);
  return files.map((file) => byFile.get(file) ?? []);
}

/** The label is right if it fits the namespace of the targets, or if the only target is the workload that the patch names. */
function mayMislabel(
  { target }: TargetedPatch,
  content: Workload | undefined,
  renderedNamespace: string | undefined,
  revisionOf: RevisionOf,
): boolean {
  const label = content?.pod?.labels[revisionKey];
  const namespace = renderedNamespace ?? textAt(target, 'namespace');
  if (label === undefined || (namespace === undefined && target['name'] === content?.name)) return false;
  const assignment = revisionOf(isNamespaceName(namespace ?? '') ? namespace : undefined);
  return assignment.kind !== 'assigned' || assignment.revision !== label;
}

function textOf({ name }: TargetedPatch): Pick<PlacedRemark, 'code' | 'message'> {
  const message = `its patch ${name} gives the same ${revisionKey} to all workloads of its target, whose namespaces may need another revision or none`;
  return { code: 'rendered-label', message };
}
