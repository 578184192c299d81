// Why a pod cannot be replaced before it is evicted.
import { adviceToAdd } from '../../rollout/fleet/index.ts';
import { isDeleted, isPodReady, type Pod, type Refusal, recordKey } from '../../sidecar/handover/index.ts';
import { asList, isObject, type JsonObject, nameOf, objectAt, objectsAt, textAt } from '../../std/json.ts';
import {
  isFinished,
  type Labels,
  revisionKey,
  selectorsByLabel,
  selects,
  workloadSelector,
} from '../../workload/index.ts';
import { countOthers, type Deployment, type Observed, type ReplicaSet, setsOf } from './observed.ts';
import { hashKey, isRecordable } from './record.ts';

const hint = `restart the workload${adviceToAdd['in-place']}`;
const lasting = { hint, isLasting: true } as const;

export const notDeployment: Refusal = {
  because: 'only pods that a Deployment has created can be replaced',
  ...lasting,
};

/** Volumes without a claim that only one node can write to. */
const disks = [
  'awsElasticBlockStore',
  'azureDisk',
  'cinder',
  'fc',
  'gcePersistentDisk',
  'iscsi',
  'rbd',
  'vsphereVolume',
];

/** Lasting reasons come before those that end by themselves. */
export function workloadRefusal(observed: Observed): Refusal | undefined {
  if (!isRecordable(observed)) return notDeployment;
  const obstacle = strategyObstacle(observed.replicas.deployment) ?? podObstacle(observed.set.spec.template.spec);
  if (obstacle === undefined) return stateRefusal(observed);
  return { because: `the Deployment has ${obstacle}, so an extra pod cannot run`, ...lasting };
}

function strategyObstacle({ spec: { strategy } }: Deployment): string | undefined {
  if (strategy?.type === 'Recreate') return 'the strategy Recreate';
  return Number.parseInt(String(strategy?.rollingUpdate?.maxSurge), 10) === 0 ? 'maxSurge 0' : undefined;
}

function podObstacle(spec: JsonObject): string | undefined {
  const containers = [...objectsAt(spec, 'initContainers'), ...objectsAt(spec, 'containers')];
  const ports = containers.flatMap((container) => objectsAt(container, 'ports'));
  if (spec['hostNetwork'] === true || ports.some(({ hostPort }) => Number(hostPort) > 0)) return 'host ports';
  const disk = objectsAt(spec, 'volumes').find((volume) => disks.some((key) => key in volume));
  return disk && `the disk ${nameOf(disk)}`;
}

function stateRefusal(observed: Observed): Refusal | undefined {
  const { pod, replicas } = observed;
  const { metadata, spec } = replicas.deployment;
  const name = `deployment/${metadata.name}`;
  if (spec.paused === true)
    return { because: 'the Deployment is paused', hint: `run \`kubectl rollout resume ${name}\`` };
  const watch = `the mover tries again; \`kubectl rollout status ${name}\` shows what is missing`;
  if (isChanging(observed)) return { because: 'the Deployment is rolling out or scaling', hint: watch };
  if (isPodReady(pod) && countOthers(pod, replicas) < spec.replicas - 1)
    return { because: 'other pods of the Deployment are not available', hint: watch };
  return undefined;
}

function isChanging({ set, replicas }: Observed): boolean {
  const { metadata, spec, status } = replicas.deployment;
  return (
    isDeleted({ metadata }) ||
    status?.observedGeneration !== metadata.generation ||
    status?.updatedReplicas !== spec.replicas ||
    setsOf(replicas).some(
      (each) => each.spec.replicas !== (each.metadata.name === set.metadata.name ? spec.replicas : 0),
    )
  );
}

/** Names of the PersistentVolumeClaims that the old and the new pod would share. */
export function claimsOf({ spec }: ReplicaSet): readonly string[] {
  const volumes = objectsAt(spec.template.spec, 'volumes');
  return volumes.flatMap((volume) => textAt(objectAt(volume, 'persistentVolumeClaim'), 'claimName') ?? []);
}

export function claimRefusal(claim: JsonObject): Refusal | undefined {
  const modes = asList(objectAt(claim, 'spec')['accessModes']).map(String);
  if (modes.includes('ReadWriteMany') || modes.every((mode) => mode === 'ReadOnlyMany')) return undefined;
  return { because: `${titleOf(claim)} is ${modes.join(', ')}, so an extra pod cannot use it`, ...lasting };
}

/** `objects` are those of the pod's namespace that select pods, each with its `kind`. */
export function selectingRefusal(pod: Pod, objects: readonly JsonObject[]): Refusal | undefined {
  const changed = objects.find(dependsOnHash(pod));
  if (changed === undefined) return budgetRefusal(pod, objects);
  return {
    because: `${titleOf(changed)} selects pods by the label ${hashKey}`,
    hint: `select by other labels, ${hint}`,
  };
}

/** Whether an object selects the pod only with or only without its hash. The labels are copied once for all objects. */
export function dependsOnHash({ metadata: { labels = {} } }: Pod): (object: JsonObject) => boolean {
  const released = withoutHash(labels);
  return (object) =>
    selectorsByLabel(object, hashKey).some(({ selector }) => selects(selector, labels) !== selects(selector, released));
}

function withoutHash(labels: Labels): Labels {
  const { [hashKey]: _, ...others } = labels;
  return others;
}

/**
 * Refuses a pod that the controller would adopt after its release. The controller would then have too many pods, and delete one at once.
 * @param controller an object of the pod's namespace, with its `kind`
 */
export function adoptionRefusal({ metadata: { labels = {} } }: Pod, controller: JsonObject): Refusal | undefined {
  if (isFinished(textAt(controller, 'kind') ?? '', controller['status'])) return undefined;
  const { selector } = objectAt(controller, 'spec');
  if (!isObject(selector) || !selects(workloadSelector(selector), withoutHash(labels))) return undefined;
  return {
    because: `the selector of ${titleOf(controller)} matches the pod too, so it would adopt and delete the released pod`,
    ...lasting,
  };
}

/** The new pod adds one healthy pod, so a budget that is just met then allows the eviction. */
function budgetRefusal(pod: Pod, objects: readonly JsonObject[]): Refusal | undefined {
  const [budget, second] = objects.filter((object) => isBudgetOf(pod, object));
  if (budget === undefined) return undefined;
  if (second !== undefined)
    return {
      because: `${titleOf(budget)} and ${titleOf(second)} both select the pod, so Kubernetes denies its eviction`,
      hint: 'change their selectors so that only one selects it',
    };
  const { currentHealthy = 0, desiredHealthy = 0 } = objectAt(budget, 'status');
  const isReady = isPodReady(pod);
  if (!isReady && alwaysAllows(budget)) return undefined;
  if (Number(currentHealthy) + (isReady ? 0 : 1) >= Number(desiredHealthy)) return undefined;
  return {
    because: `${titleOf(budget)} has too few healthy pods to allow the eviction, even with a new pod`,
    hint: `lower the budget, ${hint}`,
  };
}

/** Whether the budget allows every eviction of the pod while that is not ready. */
export function evictsUnready(budget: JsonObject, pod: Pod): boolean {
  const isOwn = isBudgetOf(pod, { ...budget, kind: 'PodDisruptionBudget' });
  return isOwn && alwaysAllows(budget);
}

function alwaysAllows(budget: JsonObject): boolean {
  return objectAt(budget, 'spec')['unhealthyPodEvictionPolicy'] === 'AlwaysAllow';
}

function isBudgetOf({ metadata: { labels = {} } }: Pod, object: JsonObject): boolean {
  const { selector } = objectAt(object, 'spec');
  return object['kind'] === 'PodDisruptionBudget' && isObject(selector) && selects(workloadSelector(selector), labels);
}

function titleOf(object: JsonObject): string {
  return `${textAt(object, 'kind')} ${nameOf(objectAt(object, 'metadata'))}`;
}

/**
 * The pod that the ReplicaSet would create. Krispr finds the age of the last deploy through its owner.
 * @param revision the pod gets this label, and an annotation that makes Krispr skip it
 */
export function newPodOf({ metadata: { name, uid }, spec: { template } }: ReplicaSet, revision?: string): object {
  const labels = { ...template.metadata.labels, ...(revision && { [revisionKey]: revision }) };
  const annotations = { ...template.metadata.annotations, ...(revision && { [recordKey]: '{}' }) };
  const ownerReferences = [{ apiVersion: 'apps/v1', kind: 'ReplicaSet', name, uid, controller: true }];
  const metadata = { generateName: `${name}-`, labels, annotations, ownerReferences };
  return { apiVersion: 'v1', kind: 'Pod', metadata, spec: template.spec };
}
