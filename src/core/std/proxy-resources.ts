// The resources of a proxy.

/** The defaults of Istio's charts. */
export const defaultProxyResources = {
  requests: { cpu: '100m', memory: '128Mi' },
  limits: { cpu: '2', memory: '1Gi' },
} as const;

/** The names after `sidecar.istio.io/`. One of these annotations replaces all defaults. */
export const resourceAnnotations = {
  requests: { cpu: 'proxyCPU', memory: 'proxyMemory' },
  limits: { cpu: 'proxyCPULimit', memory: 'proxyMemoryLimit' },
} as const;

/** Matches the keys of these annotations. */
export const resourceAnnotationPattern = /^sidecar\.istio\.io\/proxy(?:CPU|Memory)/;
