// Reads the kustomizations among the files of a run.
import {
  type ByteText,
  byteText,
  locate,
  objectsOf,
  readValue,
  startOf,
  toByteString,
  transformStream,
} from '../../formats/manifest/index.ts';
import { asList, asObject, isObject, type JsonObject, objectsAt, textAt } from '../../std/json.ts';
import type { PlacedRemark } from './object-remark.ts';

/** A file of manifests. `path` is absolute, or undefined for standard input. */
export interface ManifestFile {
  readonly source: ByteText & { readonly name: string; readonly path: string | undefined };
}

export interface Kustomization {
  readonly file: ManifestFile;
  readonly folder: string;
  readonly namespace: string | undefined;
  readonly document: number;
  readonly offset: number;
  /** The patches of a Component also apply to the resources of the kustomizations that use it. */
  readonly isComponent: boolean;
  /** The paths of the files and folders that it renders. */
  readonly resources: readonly string[];
  readonly patches: readonly TargetedPatch[];
  /** The paths of the patches without a `target`. Kustomize matches them by their kind and name. */
  readonly untargetedPatches: readonly string[];
}

/** An item of `patches`, or a PatchTransformer, with a file and a target. */
export interface TargetedPatch {
  /** The path as it is written. */
  readonly name: string;
  readonly path: string;
  readonly target: JsonObject;
}

/** By the path of their folder. */
export type Kustomizations = ReadonlyMap<string, Kustomization>;

export function kustomizationsIn(files: readonly ManifestFile[]): Kustomizations {
  const byPath = new Map(files.map((file) => [file.source.path, file]));
  const written = files.flatMap(kustomizationOf);
  const byFolder = new Map<string, Kustomization>(written.map((each) => [each.folder, each]));
  for (const { value, ...each } of written) {
    const paths = pathsOf({ resources: pathsAt(value, 'transformers', each.folder) }, byFolder);
    const sources = [...[...paths].flatMap((path) => byPath.get(path)?.source ?? []), ...inlineTransformers(value)];
    const transformers = sources.flatMap((source) => objectsIn(source).map((object) => object.value));
    byFolder.set(each.folder, withTransformers(each, transformers));
  }
  return new Map(
    Array.from(byFolder, ([folder, each]) => [folder, { ...each, namespace: namespaceOf(each, byFolder) }]),
  );
}

/** Its own namespace, or else the last one of its Components. */
function namespaceOf(own: Kustomization, all: Kustomizations, seen = new Set<Kustomization>()): string | undefined {
  if (own.namespace !== undefined || seen.has(own)) return own.namespace;
  seen.add(own);
  const components = own.resources.flatMap((path) => all.get(path) ?? []).filter(({ isComponent }) => isComponent);
  return components.map((each) => namespaceOf(each, all, seen)).findLast((name) => name !== undefined);
}

function kustomizationOf(file: ManifestFile): readonly (Kustomization & { readonly value: JsonObject })[] {
  const folder = /^(.*)\/(?:kustomization\.ya?ml|Kustomization)$/.exec(file.source.path ?? '')?.[1];
  if (folder === undefined) return [];
  return objectsIn(file.source, ['namespace']).map((object) => ({
    ...object,
    file,
    folder,
    namespace: textAt(object.value, 'namespace') || undefined,
    isComponent: object.value['kind'] === 'Component',
    resources: ['resources', 'bases', 'components'].flatMap((key) => pathsAt(object.value, key, folder)),
    patches: targeted(objectsAt(object.value, 'patches'), folder),
    untargetedPatches: [
      ...untargeted(objectsAt(object.value, 'patches'), folder),
      ...pathsAt(object.value, 'patchesStrategicMerge', folder),
    ],
  }));
}

/** Each `offset` is that of the value at `path`, or else that of the object. */
export function objectsIn(source: ByteText, path: readonly string[] = []) {
  const found: { value: JsonObject; document: number; offset: number }[] = [];
  transformStream(source, (document) => {
    const { tape, number } = document;
    for (const { root } of objectsOf(document)) {
      const offset = startOf(tape, Math.max(root, locate(tape, root, path)));
      found.push({ value: asObject(readValue(tape, root)), document: number, offset });
    }
    return [];
  });
  return found;
}

/** Transformers run after the fields of the kustomization. Their paths are relative to its folder. */
function withTransformers(own: Kustomization, transformers: readonly JsonObject[]): Kustomization {
  const ofKind = (name: string) => transformers.filter(({ kind }) => kind === name);
  const last = ofKind('NamespaceTransformer').findLast(({ unsetOnly }) => unsetOnly !== true);
  const namespace = textAt(asObject(last?.['metadata']), 'namespace') || own.namespace;
  const patches = ofKind('PatchTransformer');
  return {
    ...own,
    namespace,
    patches: [...own.patches, ...targeted(patches, own.folder)],
    untargetedPatches: [...own.untargetedPatches, ...untargeted(patches, own.folder)],
  };
}

function inlineTransformers({ transformers }: JsonObject): readonly ByteText[] {
  return asList(transformers).flatMap((text) =>
    typeof text === 'string' && text.includes('apiVersion') ? [byteText(toByteString(text))] : [],
  );
}

function targeted(patches: readonly JsonObject[], folder: string): readonly TargetedPatch[] {
  return patches.flatMap(({ path: name, target }) =>
    typeof name === 'string' && isObject(target) ? [{ name, path: below(folder, name), target }] : [],
  );
}

function untargeted(patches: readonly JsonObject[], folder: string): readonly string[] {
  return patches.flatMap(({ path, target }) =>
    typeof path === 'string' && !isObject(target) ? below(folder, path) : [],
  );
}

function pathsAt(value: JsonObject, key: string, folder: string): readonly string[] {
  return asList(value[key]).flatMap((path) => (typeof path === 'string' ? [below(folder, path)] : []));
}

export function below(folder: string, path: string): string {
  const parts = folder.split('/');
  for (const part of path.split('/')) {
    if (part === '..') parts.pop();
    else if (part !== '.' && part !== '') parts.push(part);
  }
  return parts.join('/');
}

/** The files that a kustomization renders, also those of the kustomizations below it. */
export function pathsOf(
  start: Pick<Kustomization, 'resources'>,
  kustomizations: Kustomizations,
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

export function warningOn(
  { file, document, offset }: Kustomization,
  text: Pick<PlacedRemark, 'code' | 'message'>,
): PlacedRemark {
  const folder = file.source.name.replace(/\/?[^/]*$/, '');
  const object = { namespace: undefined, apiVersion: '', kind: 'Kustomization', name: '', document, offset };
  const hint = `run \`mutate\` on the rendered manifests: kustomize build ${folder || '.'} | fairway mutate`;
  return { severity: 'warning', ...text, hint, ...object };
}
