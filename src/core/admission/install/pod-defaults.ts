// What the pods of all servers of Fairway share. They meet the Pod Security Standard `restricted`.
import type { KubeObject } from './options.ts';

/** Fields of a pod's spec. `selector` has the labels of the server's replicas. */
export function podDefaults(selector: Readonly<Record<string, string>>): KubeObject {
  return {
    securityContext: { runAsNonRoot: true, runAsUser: 65_532, seccompProfile: { type: 'RuntimeDefault' } },
    topologySpreadConstraints: ['kubernetes.io/hostname', 'topology.kubernetes.io/zone'].map((topologyKey) => ({
      maxSkew: 1,
      topologyKey,
      whenUnsatisfiable: 'ScheduleAnyway',
      labelSelector: { matchLabels: selector },
    })),
  };
}

export const containerDefaults: KubeObject = {
  resources: { requests: { cpu: '100m', memory: '256Mi' }, limits: { memory: '1Gi' } },
  securityContext: { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: ['ALL'] } },
};
