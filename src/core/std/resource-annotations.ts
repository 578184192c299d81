// The annotations, after `sidecar.istio.io/`, with the resources of a proxy. One of them replaces all defaults.
export const resourceAnnotations = {
  requests: { cpu: 'proxyCPU', memory: 'proxyMemory' },
  limits: { cpu: 'proxyCPULimit', memory: 'proxyMemoryLimit' },
} as const;
