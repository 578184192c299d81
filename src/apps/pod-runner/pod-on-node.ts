// The view of a pod for its runtime. Volumes and container settings are computed on each call, because the spec may
// have changed.
import { availableParallelism, totalmem } from 'node:os';
import { containerConfig, type PodFields, podSetup, volumePlans } from '../../core/pod/container/index.ts';
import type { Pod } from '../../core/pod/lifecycle/index.ts';
import type { PodNode, PodOnNode } from '../../ports/pod-node.ts';
import type { ObjectStore } from './objects.ts';
import type { Observer } from './observer.ts';

interface PodOnNodeOptions {
  readonly node: PodNode;
  readonly objects: ObjectStore;
  readonly observer: Observer;
}

export function podOnNode(current: () => Pod, { node, objects, observer }: PodOnNodeOptions): PodOnNode {
  const { metadata, spec } = current();
  const setup = podSetup(spec);
  const sources = (podIP: string | undefined) => ({
    facts: factsOf(current(), node.hostIP, podIP),
    objects: objects.all(),
  });
  return {
    uid: metadata.uid ?? '',
    name: metadata.name,
    namespace: metadata.namespace ?? 'default',
    hostname: setup.hostname || metadata.name.slice(0, 63).replace(/[-.]+$/, ''),
    hostNetwork: spec.hostNetwork === true,
    isPrivileged: [...setup.initContainers, ...setup.containers].some((each) => each.securityContext.privileged),
    labels: metadata.labels ?? {},
    regularContainers: spec.containers.map(({ name }) => name),
    fsGroup: setup.securityContext.fsGroup,
    volumes: () => volumePlans(podSetup(current().spec), sources(undefined)),
    configure: (container, podIP, imageUser) =>
      containerConfig(current().spec, container, { ...sources(podIP), imageUser }),
    onLine: (line) => observer.onLine(current(), line),
  };
}

function factsOf({ metadata, spec }: Pod, hostIP: string, podIP: string | undefined): PodFields {
  return {
    name: metadata.name,
    namespace: metadata.namespace ?? 'default',
    uid: metadata.uid ?? '',
    labels: metadata.labels ?? {},
    annotations: metadata.annotations ?? {},
    nodeName: spec.nodeName ?? '',
    serviceAccountName: podSetup(spec).serviceAccountName ?? 'default',
    hostIP,
    podIP,
    nodeCpus: availableParallelism(),
    nodeMemoryBytes: totalmem(),
    resources: spec.resources,
  };
}
