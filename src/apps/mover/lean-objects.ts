// The parts of listed objects that moves read. A tenant can fill the other parts with megabytes.
import type { ListedSet } from '../../core/progress/replace/index.ts';
import { type Pod, proxyName, type Service, type ServiceEntry } from '../../core/sidecar/handover/index.ts';
import { asList, asObject, type JsonObject, objectAt, objectOf, objectsAt } from '../../core/std/json.ts';
import { pick } from '../../core/std/pick.ts';
import { textMap } from '../../core/workload/index.ts';

/** What `restartPermission`, `hasRunningBridge` and `countOthers` read of other pods. */
export function leanPod(pod: JsonObject): Pod {
  const [spec, status] = [objectAt(pod, 'spec'), objectAt(pod, 'status')];
  return {
    metadata: metadataOf(pod),
    spec: {
      ...pick(spec, ['nodeName', 'terminationGracePeriodSeconds']),
      containers: [],
      ephemeralContainers: pickEach(spec['ephemeralContainers'], ['name']),
    },
    status: {
      phase: status['phase'],
      conditions: pickEach(status['conditions'], ['type', 'status', 'lastTransitionTime']),
      initContainerStatuses: objectsAt(status, 'initContainerStatuses')
        .filter(({ name }) => name === proxyName)
        .map(leanRestart),
      containerStatuses: objectsAt(status, 'containerStatuses')
        .filter(({ name, restartCount }) => name === proxyName || restartCount !== 0)
        .map(leanRestart),
      ephemeralContainerStatuses: asList(status['ephemeralContainerStatuses']).map(leanStatus),
    },
  } as unknown as Pod;
}

function leanRestart(status: JsonObject): object {
  return { ...pick(status, ['name', 'restartCount', 'containerID']), state: pick(status['state'], ['running']) };
}

/** The message of a container that has ended can be long. */
function leanStatus(status: unknown): object {
  const states = Object.keys(objectAt(asObject(status), 'state'));
  return { name: asObject(status)['name'], state: Object.fromEntries(states.map((state) => [state, {}])) };
}

export function leanService(service: JsonObject): Service {
  const spec = ['type', 'selector', 'internalTrafficPolicy', 'externalTrafficPolicy', 'publishNotReadyAddresses'];
  return leanObject(service, spec) as unknown as Service;
}

export function leanEntry(entry: JsonObject): ServiceEntry {
  return leanObject(entry, ['workloadSelector']) as unknown as ServiceEntry;
}

export function leanSet(set: JsonObject): ListedSet {
  return leanObject(set, ['replicas'], ['availableReplicas']) as unknown as ListedSet;
}

export function leanBudget(budget: JsonObject): JsonObject {
  return leanObject(budget, ['selector', 'unhealthyPodEvictionPolicy'], ['currentHealthy', 'desiredHealthy']);
}

function leanObject(object: JsonObject, spec: readonly string[], status: readonly string[] = []): JsonObject {
  return { metadata: metadataOf(object), spec: pick(object['spec'], spec), status: pick(object['status'], status) };
}

/** The annotations that Fairway writes are shorter. Of others, only the keys are read. */
const longestAnnotation = 2048;

function metadataOf({ metadata }: JsonObject): JsonObject {
  const annotations = Object.entries(textMap(asObject(metadata)['annotations'])).map(
    ([key, value]) => [key, value.length > longestAnnotation ? '' : value] as const,
  );
  const keys = [
    'name',
    'uid',
    'resourceVersion',
    'labels',
    'ownerReferences',
    'creationTimestamp',
    'deletionTimestamp',
  ];
  return { ...pick(metadata, keys), annotations: objectOf(annotations) };
}

function pickEach(list: unknown, keys: readonly string[]): readonly JsonObject[] {
  return asList(list).map((each) => pick(each, keys));
}
