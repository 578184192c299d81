// Public API of manifest: edits and reads YAML and JSON without changing other bytes.
export { type ByteString, type ByteText, byteText, fromByteString, positionOf, toByteString } from './bytes.ts';
export { addChange, type Change, type ChangeWithin, emptyChange, sameValue } from './change.ts';
export { allDuplicateKeys, duplicateHint, duplicateKeys, hasKeyTwice } from './duplicate-keys.ts';
export type { Edit } from './edit.ts';
export { equalExceptKeys } from './equal-except-keys.ts';
export { listItems } from './list-items.ts';
export { type NamespaceObject, namespaceOf, readNamespaces } from './namespaces.ts';
export { items, locate, noNode, readValue } from './node.ts';
export {
  childOf,
  isTrue,
  type ManifestObject,
  numberAt,
  objectsOf,
  type StringMap,
  stringMap,
  textAt,
} from './objects.ts';
export { readDocument } from './read-document.ts';
export { isNull, isPlainString, type Value, writeScalar } from './scalar.ts';
export { type Finder, newFinder, pathAt } from './search.ts';
export { applyEdits, editedText, type Piece } from './splice.ts';
export { hiddenBreaks, invalidUtf8, type ObjectChange, type ParsedDocument, transformStream } from './stream.ts';
export { copyTape, endOf, isMap, isSeq, startOf, type Tape } from './tape.ts';
