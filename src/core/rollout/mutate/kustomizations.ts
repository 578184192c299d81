// Reads the kustomizations among the files of a run.
import { type ByteText, locate, objectsOf, readValue, startOf, transformStream } from '../../formats/manifest/index.ts';
import { asObject, isObject, type JsonObject, objectsAt, textAt } from '../../std/json.ts';
import type { PlacedRemark } from './object-remark.ts';

/** A file of manifests. `path` is absolute, or undefined for standard input. */
export interface ManifestFile {
  readonly source: ByteText & { readonly name: string; readonly path: string | undefined };
}

export interface Kustomization {
  readonly file: ManifestFile;
  readonly folder: string;
  readonly namespace: string | undefined;
  readonly offset: number;
  /** The patches of a Component also apply to the resources of the kustomizations that use it. */
  readonly isComponent: boolean;
  /** The paths of the files and folders that it renders. */
  readonly resources: readonly string[];
  readonly patches: readonly TargetedPatch[];
}

/** An item of `patches` with a file and a target. */
export interface TargetedPatch {
  /** The path as it is written. */
  readonly name: string;
  readonly path: string;
  readonly target: JsonObject;
}

/** Returns the kustomizations by the path of their folder. */
export function kustomizationsIn(files: readonly ManifestFile[]): ReadonlyMap<string, Kustomization> {
  return new Map(files.flatMap(kustomizationOf).map((each) => [each.folder, each]));
}

function kustomizationOf(file: ManifestFile): readonly Kustomization[] {
  const folder = /^(.*)\/kustomization\.ya?ml$/.exec(file.source.path ?? '')?.[1];
  if (folder === undefined) return [];
  const found: Kustomization[] = [];
  transformStream(file.source, (document) => {
    for (const { root } of objectsOf(document)) {
      const value = asObject(readValue(document.tape, root));
      const namespace = textAt(value, 'namespace') || undefined;
      const offset = startOf(
        document.tape,
        namespace === undefined ? root : locate(document.tape, root, ['namespace']),
      );
      const resources = resourcesOf(value).map((path) => below(folder, path));
      const isComponent = value['kind'] === 'Component';
      found.push({ file, folder, namespace, offset, isComponent, resources, patches: patchesOf(value, folder) });
    }
    return [];
  });
  return found;
}

function resourcesOf(kustomization: JsonObject): readonly string[] {
  return ['resources', 'bases', 'components'].flatMap((key) => {
    const listed = kustomization[key];
    return Array.isArray(listed) ? listed.filter((path) => typeof path === 'string') : [];
  });
}

function patchesOf(kustomization: JsonObject, folder: string): readonly TargetedPatch[] {
  return objectsAt(kustomization, 'patches').flatMap(({ path: name, target }) =>
    typeof name === 'string' && isObject(target) ? [{ name, path: below(folder, name), target }] : [],
  );
}

function below(folder: string, path: string): string {
  const parts = folder.split('/');
  for (const part of path.split('/')) {
    if (part === '..') parts.pop();
    else if (part !== '.' && part !== '') parts.push(part);
  }
  return parts.join('/');
}

/** The files that a kustomization renders, also those of the kustomizations below it. */
export function pathsOf(
  start: Kustomization,
  kustomizations: ReadonlyMap<string, Kustomization>,
  paths = new Set<string>(),
): ReadonlySet<string> {
  for (const path of start.resources) {
    const inner = kustomizations.get(path);
    const isNew = !paths.has(path);
    paths.add(path);
    if (isNew && inner !== undefined) pathsOf(inner, kustomizations, paths);
  }
  return paths;
}

export function warningOn({ file, offset }: Kustomization, text: Pick<PlacedRemark, 'code' | 'message'>): PlacedRemark {
  const folder = file.source.name.replace(/\/?[^/]*$/, '');
  const object = { namespace: undefined, apiVersion: '', kind: 'Kustomization', name: '', document: 1, offset };
  const hint = `run \`mutate\` on the rendered manifests: kustomize build ${folder || '.'} | fairway mutate`;
  return { severity: 'warning', ...text, hint, ...object };
}
