// Reads the Kustomizations of Flux that replace the namespace of files in the run.
import { objectAt, textAt } from '../../std/json.ts';
import { isNamespaceName } from '../../std/object-name.ts';
import { below, type Kustomization, type Kustomizations, type ManifestFile, objectsIn } from './kustomizations.ts';

const group = 'kustomize.toolkit.fluxcd.io/';

export function fluxKustomizations(files: readonly ManifestFile[], known: Kustomizations): readonly Kustomization[] {
  const targets = files.length < 2 ? [] : files.flatMap(targetsIn);
  if (targets.length === 0) return [];
  const paths = files.flatMap(({ source }) => source.path ?? []);
  const folders = new Set(paths.flatMap(foldersAbove));
  return targets.flatMap(({ path, ...target }) => {
    // The path starts at the root of the repository, which is not known here.
    const candidates = foldersAbove(target.file.source.path ?? '').map((root) => below(root, path));
    const folder = candidates.find((each) => folders.has(each));
    if (folder === undefined) return [];
    // Flux renders a folder with a kustomization instead of the files in it.
    const resources = paths
      .filter((each) => each.startsWith(`${folder}/`))
      .map((each) => foldersAbove(each).find((above) => above.startsWith(folder) && known.has(above)) ?? each);
    return [{ ...target, folder, resources, isComponent: false, patches: [], untargetedPatches: [] }];
  });
}

/** Skips a Kustomization with `path: ./`, because that usually refers to another repository. */
function targetsIn(file: ManifestFile) {
  if (file.source.indexOf(group, 0) === -1) return [];
  return objectsIn(file.source, ['spec', 'targetNamespace']).flatMap(({ value, ...place }) => {
    const spec = objectAt(value, 'spec');
    const [namespace = '', path = ''] = [textAt(spec, 'targetNamespace'), textAt(spec, 'path')];
    const isOfFlux = textAt(value, 'apiVersion')?.startsWith(group) === true;
    return isOfFlux && isNamespaceName(namespace) && below('', path) !== ''
      ? [{ file, namespace, path, ...place }]
      : [];
  });
}

/** The outermost comes first. */
function foldersAbove(path: string): readonly string[] {
  return Array.from(path.matchAll(/\//g), ({ index }) => path.slice(0, index));
}
