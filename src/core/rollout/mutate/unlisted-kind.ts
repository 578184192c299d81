// Warns of pod templates in objects whose kind is neither built in nor in fairway.yml: they keep their old revision.
import {
  endOf,
  type Finder,
  isSeq,
  locate,
  type ManifestObject,
  noNode,
  type ParsedDocument,
  pathAt,
  startOf,
} from '../../formats/manifest/index.ts';
import { type KindRule, revisionKey } from '../../workload/index.ts';
import { documentSubject } from './document-subject.ts';
import { type Mutator, pointerOf, type Remark } from './mutator.ts';
import { runMutators } from './pipeline.ts';
import type { Subject } from './subject.ts';

interface Setting {
  readonly mutators: readonly Mutator[];
  readonly namespace?: string | undefined;
  /** Finds `containers` in the stream. */
  readonly find: Finder;
  /** The template that the kind's entry in fairway.yml names, as a JSON pointer. */
  readonly listed?: string | undefined;
}

export interface Unlisted {
  readonly subject: Subject;
  readonly remark: Remark;
}

/** The first pod template that the mutators would change, or undefined. */
export function unlistedTemplate(
  document: ParsedDocument,
  object: ManifestObject,
  { mutators, namespace, find, listed }: Setting,
): Unlisted | undefined {
  const { apiVersion, kind } = object;
  // Kubernetes' own kinds with a template are listed. Most other objects are of this version.
  if (apiVersion === undefined || kind === undefined || apiVersion === 'v1') return undefined;
  // Kyverno's policies contain patterns for pods. A label there would be required of every pod.
  if (apiVersion.startsWith('kyverno.io/')) return undefined;
  const ofTemplates = mutators.filter(({ target }) => target === 'template');
  for (const path of templatesOf(document, object, find)) {
    const rule = { apiVersion: apiVersion.split('/')[0] ?? apiVersion, kind, template: pointerOf(path) };
    if (rule.template === listed) continue;
    const subject = documentSubject(document, object, { rule, namespace });
    const { change, failures } = runMutators(ofTemplates, subject);
    if (change === undefined && failures.length === 0) continue;
    return { subject, remark: remarkOn(rule, path, listed) };
  }
  return undefined;
}

function remarkOn({ apiVersion, kind, template }: KindRule, path: readonly string[], listed?: string): Remark {
  const because = listed === undefined ? 'its kind is unknown' : `fairway.yml names only the one at ${listed}`;
  const message = `${kind} has a pod template at ${template} that is not changed, because ${because}`;
  const line = `kinds: [{apiVersion: ${apiVersion}, kind: ${kind}, template: ${template}}]`;
  // A kind has one rule, which names one template, not each item of a list.
  const isByHand = listed !== undefined || path.some((key) => /^\d+$/.test(key));
  const hint = isByHand
    ? `write the label ${revisionKey} into the template yourself`
    : `to label it, add "${line}" to fairway.yml`;
  return { severity: 'warning', code: 'unknown-kind', message, hint };
}

/** The paths of all maps with a list at spec.containers, except for the object itself. */
function templatesOf({ tape }: ParsedDocument, { root }: ManifestObject, find: Finder): readonly (readonly string[])[] {
  return find(startOf(tape, root), endOf(tape, root))
    .map((offset) => pathAt(tape, root, offset))
    .filter((path) => path.length > 2 && path.at(-1) === 'containers' && path.at(-2) === 'spec')
    .filter((path) => {
      const containers = locate(tape, root, path);
      return containers !== noNode && isSeq(tape, containers);
    })
    .map((path) => path.slice(0, -2));
}
