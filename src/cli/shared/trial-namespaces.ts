// Chooses the namespaces for dry-run pods that test Krispr and the injectors.
import type { Snapshot } from '../../core/admission/injectors/index.ts';
import { aksLabel, membershipOf, overridingLabel } from '../../core/workload/index.ts';

/**
 * Those that are neither terminating nor system namespaces; first those whose labels do not decide about their pods.
 * Only a namespace with a usable revision shows whether Krispr works.
 */
export function namespacesForPods(
  namespaces: Snapshot['namespaces'],
  usableIn: (name: string) => string | undefined,
): Snapshot['namespaces'] {
  const ordinary = namespaces.filter(
    ({ name, labels, isDeleted }) =>
      isDeleted !== true &&
      !/^kube-|^istio-|-system$/.test(name) &&
      labels[aksLabel.key] !== aksLabel.value &&
      membershipOf({ namespace: { name, labels } }).kind !== 'out',
  );
  const assigned = ordinary.filter(({ name }) => usableIn(name) !== undefined);
  const plain = [...assigned, ...ordinary].filter(({ labels }) => overridingLabel(labels) === undefined);
  return [...plain, ...assigned, ...ordinary];
}
