// The Namespace objects of a stream of manifests.
import { type ByteText, byteText } from './bytes.ts';
import { locate } from './node.ts';
import { type ManifestObject, objectsOf, type StringMap, stringMap, textAt } from './objects.ts';
import { newFinder } from './search.ts';
import { splitStream } from './split.ts';
import { type ParsedDocument, transformStream } from './stream.ts';

export interface NamespaceObject {
  readonly name: string;
  readonly labels: StringMap;
}

/** The Namespace objects of a stream. Reads only documents that hold one, and ignores broken documents. */
export function readNamespaces(source: ByteText): readonly PlacedNamespace[] {
  const found = kindsNamed(source);
  const namespaces: PlacedNamespace[] = [];
  let next = 0;
  for (const { start, end } of found.length === 0 ? [] : splitStream(source).chunks) {
    while ((found[next] ?? end) < start) next++;
    if ((found[next] ?? end) >= end) continue;
    transformStream(byteText(source.slice(start, end)), (document) => {
      for (const object of objectsOf(document)) {
        const namespace = namespaceOf(document, object);
        if (namespace !== undefined) namespaces.push({ ...namespace, offset: start });
      }
      return [];
    });
  }
  return namespaces;
}

interface PlacedNamespace extends NamespaceObject {
  /** Where its document starts in the stream. */
  readonly offset: number;
}

/** The Namespace that an object is, or undefined. */
export function namespaceOf({ tape }: ParsedDocument, object: ManifestObject): NamespaceObject | undefined {
  if (object.kind !== 'Namespace' || object.apiVersion !== 'v1') return undefined;
  const name = textAt(tape, locate(tape, object.root, ['metadata']), 'name');
  const labels = stringMap(tape, locate(tape, object.root, ['metadata', 'labels']));
  return name === undefined ? undefined : { name, labels };
}

/** The offsets of `kind: Namespace` in any style of YAML or JSON. */
function kindsNamed(source: ByteText): readonly number[] {
  const found = newFinder(source, 'Namespace')(0, source.bytes.length);
  return found.filter((at) => /kind["']?\s*:\s*["']?$/.test(source.slice(Math.max(0, at - 16), at)));
}
