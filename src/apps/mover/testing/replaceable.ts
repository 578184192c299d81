// A pod that the way `replace` accepts, with a fake cluster.
import assert from 'node:assert/strict';
import { example, labels, podOf } from '../../../core/progress/replace/testing/example.ts';
import { revisionKey, type Selecting } from '../../../core/workload/index.ts';
import type { ClusterRequest } from '../../../ports/cluster.ts';

/** A Deployment that was deployed five seconds ago. A dry run returns `created`. */
export function replaceable(created: object, tag?: string, selecting: readonly Selecting[] = [], annotations = {}) {
  const observed = example({ pod: injected('a', '1.25.2', tag) });
  const bodies = bodiesOf(observed, annotations);
  const send = async ({ method, path }: ClusterRequest) => ({
    status: 200,
    body: method === 'POST' ? created : (bodies[path.replace(/.*shop\/|\?.*/g, '')] ?? {}),
  });
  const context = {
    cluster: { send, follow: () => assert.fail() },
    podHttp: () => assert.fail(),
    isServed: () => true,
    nowMs: () => 6000,
    readMeshes: async () => [],
    readSelecting: async () => selecting,
    readMetrics: () => assert.fail('this way has no right to read metrics'),
  };
  return { pod: observed.pod, context };
}

export function injected(revision: string, version: string, label = revision) {
  const annotations = { 'sidecar.istio.io/status': JSON.stringify({ revision }) };
  const spec = { containers: [{ name: 'istio-proxy', image: `proxyv2:${version}` }] };
  return { ...podOf('old', true, { annotations, labels: { ...labels, [revisionKey]: label } }), spec };
}

/** By their paths in the namespace. */
function bodiesOf(
  { pod, set, replicas }: ReturnType<typeof example>,
  annotations: object,
): Readonly<Record<string, object>> {
  const creationTimestamp = '1970-01-01T00:00:00Z';
  const template = { ...set.spec.template, metadata: { labels: pod.metadata.labels } };
  const deployed = { ...set, metadata: { ...set.metadata, creationTimestamp }, spec: { ...set.spec, template } };
  // After `rollout undo`, the newest ReplicaSet is not the pod's.
  const newest = { ...set.metadata, name: 'web-h2', creationTimestamp: '1970-01-01T00:00:01Z' };
  const undone = { ...set, metadata: newest, spec: { replicas: 0 }, status: {} };
  const metadata = { ...replicas.deployment.metadata, uid: 'web', creationTimestamp, annotations };
  return {
    'replicasets/web-h1': deployed,
    'deployments/web': { ...replicas.deployment, metadata },
    replicasets: { items: [deployed, undone] },
    pods: { items: replicas.pods },
  };
}
