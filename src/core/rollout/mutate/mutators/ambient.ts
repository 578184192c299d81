// Warns of ambient workloads that have a sidecar, or may get one. Injectors ignore the ambient mode, so a revision label gives a proxy there too.
import { injectKey, membershipOf, revisionKey } from '../../../workload/index.ts';
import type { NamespaceLabels } from '../mesh.ts';
import type { Verdict } from '../mutator.ts';
import { type Subject, textOf } from '../subject.ts';

interface Settings {
  /** `bucket` is set if rollouts.yml assigns the revision. */
  readonly revisionOf: (namespace: string | undefined) => {
    readonly kind: string;
    readonly revision?: string;
    readonly bucket?: string | undefined;
  };
  readonly labelsOf: NamespaceLabels;
}

/** Returns other verdicts than that of an ambient workload as they are. */
export function withAmbientWarning(verdict: Verdict, subject: Subject, { revisionOf, labelsOf }: Settings): Verdict {
  if (verdict.kind !== 'skips' || verdict.remark.code !== 'ambient') return verdict;
  const { namespace = '' } = subject;
  const { kind, revision, bucket } = revisionOf(subject.namespace);
  const [present = '', injects] = [revisionKey, injectKey].map((key) =>
    textOf(subject.at('template', ['metadata', 'labels', key])),
  );
  if (kind !== 'assigned' || revision === present || injects === 'false') return verdict;
  if (present !== '') {
    const message = `ambient workloads are not changed, but its label ${revisionKey} requests a proxy of ${present}`;
    const hint = `set the label to ${revision} yourself, or remove it if the pods need no proxy`;
    return warned(message, hint);
  }
  const isOfNamespace = membershipOf({ namespace: { labels: labelsOf(namespace) } }).because === 'ambient';
  if (!isOfNamespace || bucket === undefined) return verdict;
  const message = `namespace ${namespace} is ambient, but a run of \`mutate\` without its Namespace object gives these pods sidecars`;
  return warned(message, 'add the namespace to `exclude` in fairway.yml');
}

function warned(message: string, hint: string): Verdict {
  return { kind: 'skips', remark: { severity: 'warning', code: 'ambient-proxy', message, hint } };
}
