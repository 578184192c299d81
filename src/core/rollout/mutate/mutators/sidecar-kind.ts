// Warns of a template whose pods do not work with the kind of sidecar of its new revision. Krispr does not help them, because their label is current.
import {
  defaultKindChange,
  revisionKey,
  sidecarKindDependences,
  sidecarKindProblems,
} from '../../../workload/index.ts';
import type { Remark } from '../mutator.ts';
import { type Subject, textOf } from '../subject.ts';

interface Setting {
  readonly revision: string;
  readonly versionOf: (revision: string) => string | undefined;
  readonly kubernetesMinor: number | undefined;
}

export function sidecarKindRemarks(
  { at }: Pick<Subject, 'at'>,
  { revision, versionOf, kubernetesMinor }: Setting,
): readonly Remark[] {
  const label = textOf(at('template', ['metadata', 'labels', revisionKey])) ?? '';
  if (label === revision) return [];
  const change = defaultKindChange({ from: versionOf(label), to: versionOf(revision) }, kubernetesMinor);
  const read = (path: readonly string[]) => at('template', path);
  return sidecarKindProblems(sidecarKindDependences(read), change, revision);
}
