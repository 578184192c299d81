// An injected pod for tests, with the fields that a handover reads.
import type { Container, Pod } from '../pod.ts';
import { recordKey } from '../record.ts';

export function injectedPod(revision: string, { metadata, spec, status }: Partial<Pod> = {}): Pod {
  return {
    metadata: {
      name: 'web-1',
      labels: { app: 'web', 'istio.io/rev': revision },
      annotations: { 'sidecar.istio.io/status': JSON.stringify({ revision }) },
      ...metadata,
    },
    spec: {
      containers: [{ name: 'app' }],
      initContainers: [{ name: 'istio-init', args: ['-p', '15001'] }, proxy(revision)],
      ...spec,
    },
    status: { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }], ...status },
  };
}

function proxy(revision: string): Container {
  const limits = { cpu: '1500m', memory: '1Gi' };
  return {
    name: 'istio-proxy',
    image: `proxyv2:${revision}`,
    args: ['proxy', 'sidecar'],
    env: [
      { name: 'CA_ADDR', value: `istiod-${revision}:15012` },
      { name: 'PROXY_CONFIG', value: `{"discoveryAddress":"istiod-${revision}:15012","concurrency":2}\n` },
      { name: 'ISTIO_CPU_LIMIT', valueFrom: { resourceFieldRef: { resource: 'limits.cpu' } } },
      { name: 'GOMEMLIMIT', valueFrom: { resourceFieldRef: { resource: 'limits.memory' } } },
    ],
    resources: { limits },
    securityContext: { runAsUser: 1337, readOnlyRootFilesystem: true },
    volumeMounts: [
      { name: 'istio-envoy', mountPath: '/etc/istio/proxy' },
      { name: 'credential-socket', mountPath: '/var/run/secrets/credential-uds' },
      { name: 'istio-data', mountPath: '/var/lib/istio/data' },
      { name: 'istio-token', mountPath: '/var/run/secrets/tokens' },
    ],
  };
}

/** The annotations of a pod whose proxy, with the container ID `old`, is drained. */
export function drainedAnnotations(restartedMs?: number): Record<string, string> {
  const own = { revision: 'a', image: 'a' };
  return { [recordKey]: JSON.stringify({ ...own, from: own, drained: 'old', restartedMs }) };
}
