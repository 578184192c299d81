// Prints the next step of each namespace.
import { type Adoption, nextCommand, type Step } from '../../core/admission/adoption/index.ts';
import { table } from '../shared/print.ts';
import { type Access, withAccess } from '../shared/with-access.ts';

const header = ['NAMESPACE', 'LABEL', 'LABELLED', 'REVISION', 'NEXT STEP'];

export function adoptionTable(adoptions: readonly Adoption[], access: Access, columns: number | undefined): string {
  if (adoptions.length === 0) return 'no namespace has sidecars\n';
  return table([header, ...adoptions.map((each) => row(each, access))], columns);
}

function row(adoption: Adoption, access: Access): readonly string[] {
  const { namespace, namespaceLabels, labelled, workloads } = adoption;
  const labels = namespaceLabels.length === 0 ? '-' : namespaceLabels.join(', ');
  return [
    namespace,
    labels,
    `${labelled} of ${workloads}`,
    revisions(adoption),
    withAccess(nextCommand(adoption), access),
  ];
}

/** The revisions of new pods, with an arrow if the step after which the namespace has no label changes them. */
function revisions({ now, after, step }: Adoption): string {
  const text = (some: readonly string[]): string => (some.length === 0 ? 'none' : some.join(', '));
  return step === 'ambient' || step === 'label' || text(now) === text(after)
    ? text(now)
    : `${text(now)} → ${text(after)}`;
}

/** What the steps in the table need, once each. */
export function notes(adoptions: readonly Adoption[], missingRollouts: string | undefined): string {
  const has = (step: Step): boolean => adoptions.some((each) => each.step === step);
  const lines = [
    missingRollouts !== undefined &&
      `there is no ${missingRollouts}: \`fairway init\` writes one that describes this cluster`,
    has('label') && '`fairway mutate --write FOLDER` writes the labels into manifests; call it in CI',
    adoptions.some(({ step }) => step !== 'done') &&
      'running pods can change their revision before that: `fairway move --help`',
  ];
  return lines
    .filter((line) => line !== false)
    .map((line) => `note: ${line}\n`)
    .join('');
}
