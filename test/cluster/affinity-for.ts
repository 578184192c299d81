// The part of a pod's spec that requires nodes with one of some operating systems.

export function affinityFor(...systems: readonly string[]) {
  const nodeSelectorTerms = systems.map((system) => ({
    matchExpressions: [{ key: 'kubernetes.io/os', operator: 'In', values: [system] }],
  }));
  return { affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } } } };
}
