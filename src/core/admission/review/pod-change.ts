// The patch for a verdict: the pod's label and its kind of sidecar.
import { patchOf, type Remark, revisionLabel, type Subject } from '../../rollout/mutate/index.ts';
import { requestedByNamespace } from '../../workload/index.ts';
import type { OwnerReference } from './owner.ts';
import type { ProvenKinds } from './proven-kinds.ts';
import type { Origin, Rejections } from './rejections.ts';
import { type KeptKind, type KindContext, keepEarlierKind, keepSidecarKind } from './sidecar-kind.ts';
import type { Verdict } from './verdict.ts';

interface Context extends KindContext {
  readonly rejections?: Pick<Rejections, 'hasKeptKind'> | undefined;
  readonly provenKinds?: Pick<ProvenKinds, 'of'> | undefined;
}

interface ReviewedPod {
  readonly subject: Subject;
  readonly origin: (OwnerReference & Origin) | undefined;
  readonly label: string;
}

export function changeOf(
  { subject, origin, label }: ReviewedPod,
  verdict: Verdict,
  context: Context,
  nowMs: number,
): KeptKind {
  const { rejections, provenKinds, revisionBehind = (name) => name } = context;
  const lastKind = (revision: string) =>
    origin &&
    (rejections?.hasKeptKind(origin, revision, nowMs) === true
      ? 'rejected'
      : provenKinds?.of(origin, revisionBehind(revision)));
  if (verdict.kind === 'leave') {
    const isUsual = ['current', 'young', 'namespace-label'].includes(verdict.because);
    return keepEarlierKind(subject, label, context, isUsual ? lastKind(label) : undefined);
  }
  const { patch, warnings } = labelPod(subject, verdict.revision, context);
  const kind = keepSidecarKind(subject, verdict.revision, context, lastKind(verdict.revision));
  return { ...kind, patch: [...patch, ...kind.patch], warnings: [...warnings, ...kind.warnings] };
}

/** Uses the same mutator as CI. */
function labelPod(subject: Subject, revision: string, context: Context) {
  const { namespaceLabels, rules } = context;
  const isRequested = requestedIn(subject.namespace ?? '', context)?.includes(revision) === true;
  const mutator = revisionLabel({
    revisionOf: () => ({ kind: 'assigned', revision }),
    labelsOf: namespaceLabels,
    unlabelled: rules.unlabelled,
  });
  const verdict = mutator.applies(subject);
  const remarks =
    verdict.kind === 'applies' ? verdict.remarks.filter(({ code }) => code !== 'shadowed' || !isRequested) : [];
  return { patch: patchOf(mutator, subject), warnings: remarks.filter(isForOwners).map(({ message }) => message) };
}

/** What a label of the namespace requests: its value, and the revision for which that stands. */
export function requestedIn(namespace: string, { namespaceLabels, revisionBehind = (label) => label }: Context) {
  const requested = requestedByNamespace(namespaceLabels(namespace) ?? {});
  return requested === undefined ? undefined : [requested, revisionBehind(requested)];
}

/** Every object of an API server has managedFields, so the warning about exported objects is left out. Krispr keeps the kind of sidecar itself. */
function isForOwners({ severity, code }: Remark): boolean {
  return severity === 'warning' && code !== 'exported-object' && code !== 'sidecar-kind';
}
