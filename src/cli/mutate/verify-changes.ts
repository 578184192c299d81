// Reads changed documents again with a second parser, the package yaml. It is needed only for documents that the fast reader does not cover, and is
// loaded on demand, because it is large.
import { parseDocument } from 'yaml';
import { type ByteString, equalExceptKeys } from '../../core/formats/manifest/index.ts';
import { type Mutator, namesOf } from '../../core/rollout/mutate/index.ts';
import type { Problem } from '../../core/std/errors.ts';

interface Changed {
  readonly document: number;
  readonly before: ByteString;
  readonly after: ByteString;
}

/** A problem for each document in which the second parser finds other changes than those of the mutators. */
export function verifyChanges(changes: readonly Changed[], mutators: readonly Mutator[]): readonly Problem[] {
  const keys = new Set(mutators.flatMap(namesOf));
  return changes.flatMap((changed): readonly Problem[] => {
    const text = differenceOf(changed, keys);
    return text === undefined
      ? []
      : [{ code: 'edit-unproven', severity: 'error', document: changed.document, ...text }];
  });
}

function differenceOf({ before, after }: Changed, keys: ReadonlySet<string>) {
  try {
    if (equalExceptKeys(read(before), read(after), keys)) return undefined;
    const hint = 'write the pod template without anchors, tags and merge keys';
    return { message: 'another YAML parser reads the changed document differently', hint };
  } catch (error) {
    const hint = 'check its aliases, and that the value of each `<<` is a mapping or a list of mappings';
    return { message: `another YAML parser cannot read the document: ${(error as Error).message}`, hint };
  }
}

function read(bytes: ByteString): unknown {
  const text = Buffer.from(bytes, 'latin1').toString('utf8');
  const document = parseDocument(text, { merge: true, uniqueKeys: false, intAsBigInt: true, logLevel: 'silent' });
  // For plain objects, the library prints each collection that is a key, which takes minutes if they are nested.
  return document.toJS({ maxAliasCount: -1, mapAsMap: true });
}
