// The subject that a mutator reads, from an object of a parsed document. Values are read on demand.
import {
  isMap,
  isNull,
  isSeq,
  locate,
  type ManifestObject,
  noNode,
  type ParsedDocument,
  readValue,
  type Tape,
} from '../../formats/manifest/index.ts';
import { pointerSegments } from '../../std/json-pointer.ts';
import type { KindRule } from '../../workload/index.ts';
import { readIdentity } from '../../workload/manifests/index.ts';
import type { State, Subject, Target } from './subject.ts';

interface Found {
  readonly rule: KindRule;
  /** For manifests that name no namespace. */
  readonly namespace: string | undefined;
}

export function documentSubject(document: ParsedDocument, object: ManifestObject, { rule, namespace }: Found): Subject {
  const { tape } = document;
  const identity = readIdentity(document, object, rule);
  const template = locate(tape, object.root, pointerSegments(rule.template));
  const find = (target: Target, path: readonly string[]): number => {
    const root = target === 'template' ? template : object.root;
    return root === noNode ? noNode : locate(tape, root, path);
  };
  return {
    ...identity,
    namespace: identity.namespace ?? namespace,
    at: (target, path) => {
      const node = find(target, path);
      return node === noNode ? undefined : readValue(tape, node);
    },
    stateAt: (target, path) => {
      const node = find(target, path);
      return node === noNode ? 'absent' : stateOf(tape, node);
    },
  };
}

function stateOf(tape: Tape, node: number): State {
  if (isMap(tape, node)) return 'map';
  if (isSeq(tape, node)) return 'list';
  return isNull(tape, node) ? 'null' : 'scalar';
}
