// Warns of pod templates in objects whose kind is neither built in nor in fairway.yml: they keep their old revision.
import {
  type ByteText,
  endOf,
  type Finder,
  isSeq,
  locate,
  type ManifestObject,
  newFinder,
  noNode,
  type ParsedDocument,
  pathAt,
  startOf,
} from '../../formats/manifest/index.ts';
import { type KindRule, revisionKey } from '../../workload/index.ts';
import { documentSubject } from './document-subject.ts';
import { type Mutator, pointerOf, type Remark } from './mutator.ts';
import { runMutators } from './pipeline.ts';
import { maxPaths } from './revision-selectors.ts';
import { type Subject, subjectOf } from './subject.ts';

interface Setting {
  readonly mutators: readonly Mutator[];
  readonly namespace?: string | undefined;
  readonly find: TemplateFinders;
  /** The template that the kind's entry in fairway.yml names, as a JSON pointer. */
  readonly listed?: string | undefined;
}

/** Find `containers` and the revision label in the stream. */
export type TemplateFinders = Readonly<Record<'containers' | 'label', Finder>>;

export function templateFinders(source: ByteText): TemplateFinders {
  return { containers: newFinder(source, 'containers'), label: newFinder(source, revisionKey) };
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
  // Kubernetes' own kinds with a template are listed. Most other objects are of this version. Among them, only OpenShift's Template contains workloads.
  if (apiVersion === undefined || kind === undefined || (apiVersion === 'v1' && kind !== 'Template')) return undefined;
  // Kyverno's policies contain patterns for pods. A label there would be required of every pod.
  if (apiVersion.startsWith('kyverno.io/')) return undefined;
  const ofTemplates = mutators.filter(({ target }) => target === 'template');
  const ofLabel = mutators.filter(({ name }) => name === 'revision-label');
  for (const { path, isTemplate } of placesOf(document, object, find)) {
    const rule = { apiVersion: apiVersion.split('/')[0] ?? apiVersion, kind, template: pointerOf(path) };
    if (rule.template === listed) continue;
    const subject = documentSubject(document, object, { rule, namespace });
    if (isTemplate && isChanged(ofTemplates, subject)) return { subject, remark: remarkOn(rule, path, listed) };
    if (!isTemplate && isChanged(ofLabel, podWithLabels(subject))) return { subject, remark: labelRemark(rule) };
  }
  return undefined;
}

function isChanged(mutators: readonly Mutator[], subject: Subject): boolean {
  const { change, failures } = runMutators(mutators, subject);
  return change !== undefined || failures.length > 0;
}

/** For a subject whose `template` is a map of labels. */
function podWithLabels(subject: Subject): Subject {
  return subjectOf({ ...subject, template: '' }, { metadata: { labels: subject.at('template', []) ?? {} } });
}

function labelRemark({ kind, template }: KindRule): Remark {
  const message = `${kind} has the label ${revisionKey} at ${template}, which is not changed because it is not in a pod template`;
  return { severity: 'warning', code: 'unknown-kind', message, hint: 'change the label yourself, or remove it' };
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

/** The path of a pod template, or of other labels for pods. */
interface Place {
  readonly path: readonly string[];
  readonly isTemplate: boolean;
}

/** Operators add the containers themselves, so their objects often have only labels for their pods. */
function placesOf(document: ParsedDocument, object: ManifestObject, find: TemplateFinders): readonly Place[] {
  const labels = pathsOf(document, object, find.label)
    .filter(isPodLabel)
    .map((path) => path.slice(0, -1));
  return [
    ...templatesOf(document, object, find.containers).map((path) => ({ path, isTemplate: true })),
    ...labels.map((path) =>
      path.at(-2) === 'metadata' ? { path: path.slice(0, -2), isTemplate: true } : { path, isTemplate: false },
    ),
  ];
}

/** Selectors and Helm values have their own warnings. */
function isPodLabel(path: readonly string[]): boolean {
  const isLabel = path[0] === 'spec' && path.at(-1) === revisionKey && /labels$/i.test(path.at(-2) ?? '');
  const has = (pattern: RegExp): boolean => path.some((key) => pattern.test(key));
  const isOfPods =
    has(/pod|deployment|statefulset|^(?:stable|canary|active|preview)Metadata$/i) ||
    path.slice(0, -1).join('.') === 'spec.template.metadata.labels';
  return isLabel && isOfPods && !has(/selector|match|^values/i);
}

/** The paths of all maps with a list at spec.containers, except for the object itself. */
function templatesOf(document: ParsedDocument, object: ManifestObject, find: Finder): readonly (readonly string[])[] {
  const { tape } = document;
  return pathsOf(document, object, find)
    .filter((path) => path.length > 2 && path.at(-1) === 'containers' && path.at(-2) === 'spec')
    .filter((path) => {
      const containers = locate(tape, object.root, path);
      return containers !== noNode && isSeq(tape, containers);
    })
    .map((path) => path.slice(0, -2));
}

function pathsOf({ tape }: ParsedDocument, { root }: ManifestObject, find: Finder): readonly (readonly string[])[] {
  const offsets = find(startOf(tape, root), endOf(tape, root));
  return offsets.slice(0, maxPaths).map((offset) => pathAt(tape, root, offset));
}
