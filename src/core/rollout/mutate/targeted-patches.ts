// Warns of a kustomize patch with a `target` that has the revision label. kustomize ignores the name and the namespace in such a patch, and
// gives its label to all workloads of the target.
import { type JsonObject, textAt } from '../../std/json.ts';
import { type KindRule, revisionKey } from '../../workload/index.ts';
import type { Workload } from '../../workload/manifests/index.ts';
import {
  type Kustomization,
  type Kustomizations,
  type ManifestFile,
  pathsOf,
  type TargetedPatch,
  warningOn,
} from './kustomizations.ts';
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
  kustomizations: Kustomizations,
  { kinds, revisionOf }: Setting,
): readonly (readonly PlacedRemark[])[] {
  const input = { kustomizations, workloadsAt: workloadReader(files, kinds), revisionOf };
  const remarks = Array.from(kustomizations.values(), (each) => {
    const wrong = each.patches.filter((patch) => mayMislabel(patch, each, input));
    return [each.file, wrong.map((patch) => ({ ...warningOn(each, textOf(patch)), hint }))] as const;
  });
  const byFile = new Map(remarks);
  return files.map((file) => byFile.get(file) ?? []);
}

interface Input extends Pick<Setting, 'revisionOf'> {
  readonly kustomizations: Kustomizations;
  /** Returns undefined for a file that is not in the input. */
  readonly workloadsAt: (path: string) => readonly Workload[] | undefined;
}

/** Reads each mutated file at most once, because many overlays share a base. */
function workloadReader(files: readonly MutatedFile[], kinds: readonly KindRule[]): Input['workloadsAt'] {
  const byPath = new Map(files.map((file) => [file.source.path, file]));
  const known = new Map<string, readonly Workload[]>();
  return (path) => {
    const file = byPath.get(path);
    if (file !== undefined && !known.has(path)) known.set(path, mutatedWorkloads(file, kinds));
    return known.get(path);
  };
}

/** Some targets may be missing from the input. The patch is then reported, unless it has its target's name or the label of --revision. */
function mayMislabel({ path, target }: TargetedPatch, owner: Kustomization, input: Input): boolean {
  const { kustomizations, workloadsAt, revisionOf } = input;
  const [patch] = workloadsAt(path) ?? [];
  const label = patch && labelOf(patch);
  if (label === undefined) return false;
  const namespace = owner.namespace ?? plainName(target, 'namespace');
  const assignment = revisionOf(namespace);
  const isAssigned = assignment.kind === 'assigned' && assignment.revision === label;
  if (namespace !== undefined) return !isAssigned;
  const rendered = [...pathsOf(owner, kustomizations)].filter((each) => !kustomizations.has(each)).map(workloadsAt);
  const needsOtherLabel = (workload: Workload): boolean => mayMatch(target, workload) && labelOf(workload) !== label;
  if (rendered.some((workloads) => workloads?.some(needsOtherLabel))) return true;
  const hasUnknownTargets = owner.isComponent || rendered.includes(undefined);
  return hasUnknownTargets && !isAssigned && target['name'] !== patch?.name;
}

const labelOf = ({ pod }: Workload): string | undefined => pod?.labels[revisionKey];

/** Patterns and selectors are assumed to match. */
function mayMatch(target: JsonObject, { kind, name }: Workload): boolean {
  return (plainName(target, 'kind') ?? kind) === kind && (plainName(target, 'name') ?? name) === name;
}

/** Returns undefined for a pattern. */
function plainName(target: JsonObject, key: string): string | undefined {
  return /^[\w-]+$/.exec(textAt(target, key) ?? '')?.[0];
}

function textOf({ name }: TargetedPatch): Pick<PlacedRemark, 'code' | 'message'> {
  const message = `its patch ${name} gives the same ${revisionKey} to all workloads of its target, whose namespaces may need another revision or none`;
  return { code: 'rendered-label', message };
}
