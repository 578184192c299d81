// Runs mutators for every workload in a stream of manifests. Returns verified edits and a report, and writes nothing.
import {
  type ByteString,
  type ByteText,
  type ChangeWithin,
  type Edit,
  editedText,
  type Finder,
  type ManifestObject,
  type ObjectChange,
  objectsOf,
  type ParsedDocument,
  positionOf,
  transformStream,
} from '../../formats/manifest/index.ts';
import type { Problem } from '../../std/errors.ts';
import { pushAll } from '../../std/push-all.ts';
import { type KindRule, type KindTable, kindTable, ruleFor } from '../../workload/index.ts';
import { documentSubject } from './document-subject.ts';
import { duplicatesOf } from './duplicates.ts';
import { leftEncrypted } from './encrypted.ts';
import { leftToOwner } from './left-to-owner.ts';
import type { Mutator, Remark } from './mutator.ts';
import type { RevisionOf } from './mutators/revision-label.ts';
import { type Named, nameOf } from './named.ts';
import { objectRemark, type PlacedRemark } from './object-remark.ts';
import { type Failure, runMutators } from './pipeline.ts';
import type { RetiredSetting } from './retired-label.ts';
import { type RevisionSelector, revisionFinder, revisionSelectors } from './revision-selectors.ts';
import type { Subject } from './subject.ts';
import { type TemplateFinders, templateFinders, unlistedTemplate } from './unlisted-kind.ts';

export interface MutateOptions extends RetiredSetting {
  readonly mutators: readonly Mutator[];
  readonly kinds?: readonly KindRule[];
  /** For manifests that name no namespace. */
  readonly namespace?: string;
  /** For remarks on Gateways. */
  readonly revisionOf?: RevisionOf;
}

export interface MutateResult {
  readonly edits: readonly Edit[];
  /** If one of them is an error, do not apply the edits. */
  readonly problems: readonly Problem[];
  readonly remarks: readonly PlacedRemark[];
  /** The workloads that are changed. */
  readonly changed: readonly Named[];
  /** For `lostPods`. */
  readonly revisionSelectors: readonly RevisionSelector[];
  readonly counts: Counts;
  /** Changed documents that the fast reader does not cover, before and after the change. The caller verifies them. */
  readonly changesToVerify: readonly {
    readonly document: number;
    readonly before: ByteString;
    readonly after: ByteString;
  }[];
  readonly steps: number;
}

export interface Counts {
  readonly documents: number;
  readonly workloads: number;
  /** Objects without apiVersion or kind: passed through. */
  readonly unknown: number;
}

interface Run {
  readonly options: MutateOptions;
  readonly table: KindTable;
  readonly remarks: PlacedRemark[];
  readonly changed: Named[];
  readonly revisionSelectors: RevisionSelector[];
  readonly problems: Problem[];
  readonly counts: { workloads: number; unknown: number };
  readonly unlistedKinds: Set<string>;
  readonly findRevision: Finder;
  readonly findTemplates: TemplateFinders;
}

/** Mutates the workloads of a stream of YAML or JSON, text and bytes. */
export function mutateStream(source: ByteText, options: MutateOptions): MutateResult {
  const run = newRun(source, options);
  const result = transformStream(source, (document) => {
    const changes: ObjectChange[] = [];
    for (const object of objectsOf(document)) {
      const change = mutateObject(run, document, object);
      if (change !== undefined) changes.push({ root: object.root, change });
    }
    return changes;
  });
  const { edits, changesToVerify, steps, documents } = result;
  const { remarks, changed, revisionSelectors: selectors } = run;
  const problems = [...result.problems, ...run.problems];
  const counts = { documents, ...run.counts };
  return { edits, problems, remarks, changed, revisionSelectors: selectors, counts, changesToVerify, steps };
}

function newRun(source: ByteText, options: MutateOptions): Run {
  return {
    options,
    table: kindTable(options.kinds),
    remarks: [],
    changed: [],
    revisionSelectors: [],
    problems: [],
    counts: { workloads: 0, unknown: 0 },
    unlistedKinds: new Set(),
    findRevision: revisionFinder(source),
    findTemplates: templateFinders(source),
  };
}

/** The mutated text, when there are no problems. */
export function mutatedText(source: ByteText, { edits }: Pick<MutateResult, 'edits'>): ByteString {
  return editedText(source, edits);
}

function mutateObject(run: Run, document: ParsedDocument, object: ManifestObject): ChangeWithin | undefined {
  if (object.apiVersion === undefined || object.kind === undefined) run.counts.unknown++;
  const remark = objectRemark(document, object, run.options);
  if (remark !== undefined) run.remarks.push(remark);
  const rule = ruleFor(run.table, object);
  const search = { find: run.findRevision, isWorkload: rule !== undefined };
  pushAll(run.revisionSelectors, revisionSelectors(document, object, search));
  if (rule === undefined) return noteUnlistedTemplate(run, document, object);
  run.counts.workloads++;
  if (mayHaveOtherLabels(rule, run.options)) noteUnlistedTemplate(run, document, object, rule.template);
  const subject = documentSubject(document, object, { rule, namespace: run.options.namespace });
  const left = leftToOwner(subject) ?? leftEncrypted(document, object);
  if (left !== undefined) {
    run.remarks.push(placed(left, subject, document.number));
    return undefined;
  }
  const { change, remarks, failures } = runMutators(run.options.mutators, subject);
  for (const each of remarks) run.remarks.push(placed(each, subject, document.number));
  noteFailures(run, subject, document, failures);
  const isAmbiguous = noteDuplicates(run, { document, object, subject }, change !== undefined);
  if (change === undefined || isAmbiguous) return undefined;
  const { namespace, apiVersion, kind, name } = subject;
  run.changed.push({ namespace, apiVersion, kind, name });
  return change;
}

/** A custom kind may have several templates, and the strategy of a Rollout has labels for its pods. */
function mayHaveOtherLabels(rule: KindRule, { kinds }: MutateOptions): boolean {
  return rule.kind === 'Rollout' || kinds?.includes(rule) === true;
}

function noteFailures(run: Run, subject: Subject, document: ParsedDocument, failures: readonly Failure[]): void {
  for (const { code, message, hint } of failures) {
    const { line } = positionOf(document.tape.source.text, subject.offset);
    const at = { severity: 'error', document: document.number, line } as const;
    run.problems.push({
      code,
      message: `${nameOf(subject)}: ${message}`,
      ...at,
      ...(hint === undefined ? {} : { hint }),
    });
  }
}

interface Visited {
  readonly document: ParsedDocument;
  readonly object: ManifestObject;
  readonly subject: Subject;
}

/** Returns whether the object must not be changed, because its identity is ambiguous. */
function noteDuplicates(run: Run, { document, object, subject }: Visited, isChanged: boolean): boolean {
  const duplicates = duplicatesOf(document, object);
  for (const { message, hint, offset, ofIdentity } of duplicates) {
    const { number } = document;
    if (isChanged && ofIdentity) {
      const place = positionOf(document.tape.source.text, offset);
      run.problems.push({ code: 'edit-refused', severity: 'error', message, hint, document: number, ...place });
    } else {
      const remark = { severity: 'warning', code: 'duplicate-key', message, hint } as const;
      run.remarks.push({ ...placed(remark, subject, number), offset });
    }
  }
  return isChanged && duplicates.some(({ ofIdentity }) => ofIdentity);
}

/** Each kind is reported once. */
function noteUnlistedTemplate(run: Run, document: ParsedDocument, object: ManifestObject, listed?: string): undefined {
  const kind = () => `${object.apiVersion} ${object.kind}`;
  if (run.unlistedKinds.size > 0 && run.unlistedKinds.has(kind())) return;
  const { mutators, namespace } = run.options;
  const unlisted = unlistedTemplate(document, object, { mutators, namespace, find: run.findTemplates, listed });
  if (unlisted === undefined) return;
  run.unlistedKinds.add(kind());
  run.remarks.push(placed(unlisted.remark, unlisted.subject, document.number));
}

function placed(remark: Remark, subject: Subject, document: number): PlacedRemark {
  const { namespace, apiVersion, kind, name, offset } = subject;
  return { ...remark, namespace, apiVersion, kind, name, document, offset };
}
