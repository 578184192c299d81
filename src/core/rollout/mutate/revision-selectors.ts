// Finds the selectors of a stream that name the revision label. Most objects name it only in their labels, so their
// other values are not read.
import {
  type ByteText,
  endOf,
  type Finder,
  locate,
  type ManifestObject,
  newFinder,
  type ParsedDocument,
  pathAt,
  readValue,
  startOf,
} from '../../formats/manifest/index.ts';
import { asObject } from '../../std/json.ts';
import {
  isEnvoyFilter,
  isNetworkPolicy,
  mayBeBound,
  type PodSelector,
  revisionKey,
  selectorsByRevision,
} from '../../workload/index.ts';
import { readIdentity } from '../../workload/manifests/index.ts';
import type { Named } from './named.ts';

/** A selector with the revision label, and the object that has it. */
export interface RevisionSelector extends Named, PodSelector {
  readonly document: number;
  /** Of the selector in the stream. */
  readonly offset: number;
}

/** For one object. Finding a path can take as long as reading all keys. */
export const maxPaths = 200;

const none: readonly RevisionSelector[] = [];

/** Finds the revision label, also with an escaped slash, as some writers of JSON have it. The offsets are not sorted. */
export function revisionFinder(source: ByteText): Finder {
  const [plain, escaped] = [newFinder(source, revisionKey), newFinder(source, 'istio.io\\')];
  return (from, to) => [...plain(from, to), ...escaped(from, to)];
}

/** `find` finds the revision label in the stream. */
export function revisionSelectors(
  document: ParsedDocument,
  object: ManifestObject,
  { find, isWorkload }: { readonly find: Finder; readonly isWorkload: boolean },
): readonly RevisionSelector[] {
  const { tape, number } = document;
  const found = find(startOf(tape, object.root), endOf(tape, object.root));
  // These can depend on the revision without its label: by the version of the proxy, or by another label of istiod.
  const dependsWithoutLabel = isEnvoyFilter(object.apiVersion, object.kind) || isNetworkPolicy(object.kind);
  // With an alias, labels can also be a selector, even those of another item of a List.
  if (found.length === 0 && !dependsWithoutLabel && (!tape.hasProperties || object.root === 0)) return none;
  const mayDepend = dependsWithoutLabel || mayBeBound(object.apiVersion, object.kind);
  const isSimple = !mayDepend && !tape.hasProperties && found.length <= maxPaths;
  if (isSimple && found.every((offset) => isMetadata(pathAt(tape, object.root, offset)))) return none;
  const { namespace, apiVersion, kind, name } = readIdentity(document, object);
  const value = asObject(readValue(tape, object.root));
  // A Rollout with `workloadRef` selects the pods of another object's template, and that template changes.
  const hasOwnTemplate = isWorkload && asObject(value['spec'])['workloadRef'] === undefined;
  return selectorsByRevision(value)
    .filter(({ path }) => !(hasOwnTemplate && isOwn(path)))
    .map((selector, index) => {
      const offset = startOf(tape, index < maxPaths ? locate(tape, object.root, selector.path) : object.root);
      return { ...selector, namespace, apiVersion, kind, name, document: number, offset };
    });
}

/** The selector of a workload selects only pods that the workload created. */
function isOwn(path: readonly string[]): boolean {
  return path.join('.') === 'spec.selector';
}

/** Whether a path leads to a label or an annotation. */
function isMetadata(path: readonly string[]): boolean {
  return path.at(-3) === 'metadata';
}
