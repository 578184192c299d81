// Reports duplicate keys of a workload: as an error if they decide which revision it gets.
import {
  childOf,
  duplicateHint,
  duplicateKeys,
  hasKeyTwice,
  type ManifestObject,
  type ParsedDocument,
  startOf,
} from '../../formats/manifest/index.ts';
import type { Remark } from './mutator.ts';

const ofObject = ['apiVersion', 'kind', 'metadata'];
const ofMetadata = ['namespace', 'name'];

export interface Duplicate {
  readonly message: string;
  readonly hint: string;
  /** Of the second key in the stream. */
  readonly offset: number;
  /** Whether the object's type, name or namespace is ambiguous. */
  readonly ofIdentity: boolean;
}

export function duplicatesOf({ tape }: ParsedDocument, { root }: ManifestObject): readonly Duplicate[] {
  return duplicateKeys(tape, root).map(({ map, key, text }) => ({
    message: `the key ${JSON.stringify(text)} is duplicated`,
    hint: duplicateHint,
    offset: startOf(tape, key),
    ofIdentity:
      (map === root && ofObject.includes(text)) ||
      (ofMetadata.includes(text) && map === childOf(tape, root, 'metadata')),
  }));
}

/** For objects of every kind, because a workload can follow another object without a separator. */
export function joinedObjects({ tape }: ParsedDocument, { root }: ManifestObject): Remark | undefined {
  if (!hasKeyTwice(tape, root, 'kind')) return undefined;
  const message = 'the key "kind" appears twice, and kubectl reads only the last one';
  return { severity: 'warning', code: 'duplicate-key', message, hint: 'write a line --- between two objects' };
}
