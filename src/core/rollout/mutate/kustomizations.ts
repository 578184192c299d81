// Reads the kustomizations among the files of a run.
import { type ByteText, locate, objectsOf, readValue, startOf, transformStream } from '../../formats/manifest/index.ts';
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
  const found = files.flatMap((file) => {
    const folder = /^(.*)\/kustomization\.ya?ml$/.exec(file.source.path ?? '')?.[1];
    if (folder === undefined) return [];
    return objectsIn(file, ['namespace']).map(({ value, ...place }) => {
      const listed = pathsAt(value, 'transformers', folder).flatMap((path) => byPath.get(path) ?? []);
      const transformers = listed.flatMap((each) => objectsIn(each).map((object) => object.value));
      return { file, folder, ...place, ...contentOf(value, transformers, folder) };
    });
  });
  return new Map(found.map((each) => [each.folder, each]));
}

/** Each `offset` is that of the value at `path`, or else that of the object. */
export function objectsIn({ source }: ManifestFile, path: readonly string[] = []) {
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
function contentOf(value: JsonObject, transformers: readonly JsonObject[], folder: string) {
  const ofKind = (name: string) => transformers.filter(({ kind }) => kind === name);
  const last = ofKind('NamespaceTransformer').findLast(({ unsetOnly }) => unsetOnly !== true);
  return {
    namespace: textAt(last === undefined ? value : asObject(last['metadata']), 'namespace') || undefined,
    isComponent: value['kind'] === 'Component',
    resources: ['resources', 'bases', 'components'].flatMap((key) => pathsAt(value, key, folder)),
    patches: [...objectsAt(value, 'patches'), ...ofKind('PatchTransformer')].flatMap(({ path: name, target }) =>
      typeof name === 'string' && isObject(target) ? [{ name, path: below(folder, name), target }] : [],
    ),
  };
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
  start: Kustomization,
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
