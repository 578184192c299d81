// Why a mutator leaves a workload alone: it has no pod template here, or it is not in the mesh.
import {
  controlPlaneNamespace,
  decidingPodFacts,
  type Labels,
  membershipOf,
  type OutReason,
} from '../../workload/index.ts';
import { hasTemplateElsewhere } from '../../workload/manifests/index.ts';
import { skips, type Verdict } from './mutator.ts';
import { membersOf, type Subject, textOf } from './subject.ts';

/** The labels of a namespace; undefined: unknown. */
export type NamespaceLabels = (namespace: string) => Labels | undefined;

export const localConfigKey = 'config.kubernetes.io/local-config';
const localConfig = ['metadata', 'annotations', localConfigKey];

/** The reason to skip a workload; undefined for a workload that is in the mesh, as far as is known. */
export function outsideMesh(subject: Subject, labelsOf: NamespaceLabels): Verdict | undefined {
  const { namespace: name } = subject;
  if (textOf(subject.at('workload', localConfig)) === 'true') {
    return skips('local-config', 'not applied to a cluster (local-config)');
  }
  const isElsewhere = hasTemplateElsewhere(subject.kind, (path) => subject.at('workload', path));
  if (isElsewhere || subject.stateAt('template', []) !== 'map') return withoutTemplate(subject);
  const pod = decidingPodFacts((path) => subject.at('template', path));
  const namespace = name === undefined ? {} : { name, labels: labelsOf(name) };
  const membership = membershipOf({ pod, namespace });
  return membership.kind === 'out' ? outside(membership.because, name) : undefined;
}

function outside(because: OutReason, namespace = ''): Verdict {
  switch (because) {
    case 'host-network':
      return skips('host-network', 'hostNetwork pods are not in the mesh');
    case 'system-namespace':
      return skips('system-namespace', systemText(namespace));
    case 'injection-off':
      return skips('injection-off', `the label istio-injection of namespace ${namespace} switches injection off`);
    case 'ambient':
      return skips('ambient', 'its pods or its namespace are ambient');
    case 'windows':
      return skips('windows', 'no proxy runs on Windows');
    default:
      return skips('inject-false', 'sidecar.istio.io/inject is "false"');
  }
}

function systemText(namespace: string): string {
  return namespace === controlPlaneNamespace
    ? `pods of namespace ${namespace} are in the mesh only if a label requests a proxy`
    : `namespace ${namespace} is not in the mesh`;
}

/** An Argo Rollout may name a Deployment whose template it uses. */
function withoutTemplate(subject: Subject): Verdict {
  const reference = membersOf(subject.at('workload', ['spec', 'workloadRef']));
  const name = textOf(reference['name']);
  if (name === undefined) return skips('no-template', 'no pod template here');
  return skips(
    'template-elsewhere',
    `${subject.name}: template is in ${textOf(reference['kind']) ?? 'Deployment'}/${name}`,
  );
}
