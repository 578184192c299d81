// Warns of kustomizations that replace the namespace of manifests after `mutate` has run: the label is then that of another namespace. One
// manifest may be rendered for several namespaces, so only the rendered manifests can have the right labels.
import type { KindRule } from '../../workload/index.ts';
import { readWorkloads } from '../../workload/manifests/index.ts';
import { fluxKustomizations } from './flux-kustomizations.ts';
import { type Kustomization, type Kustomizations, type ManifestFile, pathsOf, warningOn } from './kustomizations.ts';
import type { RevisionOf } from './mutators/revision-label.ts';
import { nameOf } from './named.ts';
import type { PlacedRemark } from './object-remark.ts';

interface Setting {
  readonly kinds: readonly KindRule[];
  /** For manifests that name no namespace. */
  readonly namespace: string | undefined;
  readonly revisionOf: RevisionOf;
}

/** The warnings for each file. */
export function renderedNamespaces(
  files: readonly ManifestFile[],
  kustomizations: Kustomizations,
  setting: Setting,
): readonly (readonly PlacedRemark[])[] {
  const byPath = new Map(files.map((file) => [file.source.path, file]));
  const warningsOf = (each: Kustomization, more = {}) => {
    const { namespace } = each;
    if (namespace === undefined) return [];
    const paths = [...pathsOf(each, kustomizations)];
    const owners = [each, ...paths.flatMap((path) => kustomizations.get(path) ?? [])];
    const patches = owners.flatMap(({ untargetedPatches }) => untargetedPatches);
    const rendered = [...paths, ...patches].flatMap((path) => byPath.get(path) ?? []);
    const [wrong] = rendered.flatMap((file) => wrongLabel(file, namespace, setting));
    if (wrong === undefined) return [];
    const message = `replaces the namespace of its manifests by ${namespace} after \`mutate\` has run: ${wrong}`;
    return [{ file: each.file, remark: { ...warningOn(each, { code: 'rendered-namespace', message }), ...more } }];
  };
  const remarks = [
    ...[...kustomizations.values()].flatMap((each) => warningsOf(each)),
    ...fluxKustomizations(files, kustomizations).flatMap((each) => warningsOf(each, { hint: fluxHint })),
  ];
  return files.map((file) => remarks.flatMap((each) => (each.file === file ? [each.remark] : [])));
}

const fluxHint = 'put that namespace into the manifests, or give it with -n if they have none';

/** Names the workloads whose revision changes with their namespace. */
function wrongLabel({ source }: ManifestFile, namespace: string, setting: Setting): readonly string[] {
  const revisionIn = (name: string | undefined) => {
    const assignment = setting.revisionOf(name);
    return assignment.kind === 'assigned' ? assignment.revision : 'no label';
  };
  const right = revisionIn(namespace);
  return readWorkloads(source, setting.kinds).workloads.flatMap((workload) => {
    if (workload.pod === undefined) return [];
    const own = workload.namespace ?? setting.namespace;
    // Without a namespace, only `--revision` gives a label. Otherwise the workload has an error of its own.
    const label = own === undefined && setting.revisionOf(own).kind !== 'assigned' ? right : revisionIn(own);
    return label === right
      ? []
      : [`${nameOf(workload)} in ${source.name} gets ${label}, but ${right} is right for ${namespace}`];
  });
}
