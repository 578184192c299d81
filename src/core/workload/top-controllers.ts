// The workload that a running pod belongs to.
import { cutText } from '../std/cut-text.ts';
import { parseObject, textAt } from '../std/json.ts';
import { qualifiedKind } from './kinds.ts';
import type { Labels } from './labels.ts';

/** Annotation of a pod that the mover has taken out of its ReplicaSet. `core/progress/replace` defines the value. */
export const replacedKey = 'fairway.dev/replaced';

export interface Controller {
  readonly kind: string;
  readonly name?: string;
  readonly uid?: string | undefined;
  /** `ownerOf` keeps it only if the kind has a `qualifiedKind`. */
  readonly apiVersion?: string;
}

interface Owned {
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly annotations?: Labels;
    readonly ownerReferences?: readonly (Controller & { readonly controller?: boolean })[];
  };
}

/** The workload of a pod: its direct controller, or the one above that. */
export function topControllers(replicaSets: readonly Owned[]): (pod: Owned) => Controller {
  const topOf = controllersAbove(replicaSets);
  return (pod) => topOf(pod.metadata.namespace, directController(pod));
}

/** For a pod that is being replaced its Deployment, and without a controller the pod itself. */
export function directController(pod: Owned): Controller {
  return named(ownerOf(pod)) ?? named(formerDeployment(pod)) ?? { kind: 'Pod', name: pod.metadata.name };
}

/** For a ReplicaSet its own controller, if it has one. Other controllers are returned unchanged. */
export function controllersAbove(
  replicaSets: readonly Owned[],
): (namespace: string | undefined, controller: Controller) => Controller {
  const ownerOfSet = new Map(
    replicaSets.map((set) => [`${set.metadata.namespace}/${set.metadata.name}`, ownerOf(set)]),
  );
  return (namespace, controller) => {
    const top = controller.kind === 'ReplicaSet' ? ownerOfSet.get(`${namespace}/${controller.name}`) : undefined;
    return named(top) ?? controller;
  };
}

export function ownerOf({ metadata }: Owned): Controller | undefined {
  const owner = metadata.ownerReferences?.find(({ controller }) => controller === true);
  if (owner === undefined) return undefined;
  const { kind, name, uid } = owner;
  const controller = { kind: limitName(kind), name: limitName(name), uid: uid && limitName(uid) };
  return qualifiedKind(owner) === undefined ? controller : { ...controller, apiVersion: limitName(owner.apiVersion) };
}

const maxNameLength = 253;

/** The API server limits the names of objects, but not those in owner references and annotations. */
export function limitName(name = ''): string {
  return cutText(name, maxNameLength);
}

function named(controller: Controller | undefined): Controller | undefined {
  return controller?.kind === '' || controller?.name === '' ? undefined : controller;
}

function formerDeployment({ metadata }: Owned): Controller | undefined {
  const name = textAt(parseObject(metadata.annotations?.[replacedKey] ?? '') ?? {}, 'deployment');
  return name === undefined ? undefined : { kind: 'Deployment', name: limitName(name) };
}
