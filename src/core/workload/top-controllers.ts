// The workload that a running pod belongs to.
import { detachText } from '../std/detach.ts';
import { parseObject, textAt } from '../std/json.ts';
import type { Labels } from './labels.ts';

/** Annotation of a pod that the mover has taken out of its ReplicaSet. `core/progress/replace` defines the value. */
export const replacedKey = 'fairway.dev/replaced';

export interface Controller {
  readonly kind: string;
  readonly name?: string;
  readonly uid?: string | undefined;
}

interface Owned {
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly annotations?: Labels;
    readonly ownerReferences?: readonly (Controller & { readonly controller?: boolean })[];
  };
}

/** For a ReplicaSet its own controller, for a pod that is being replaced its Deployment, and without a controller the pod itself. */
export function topControllers(replicaSets: readonly Owned[]): (pod: Owned) => Controller {
  const ownerOfSet = new Map(
    replicaSets.map((set) => [`${set.metadata.namespace}/${set.metadata.name}`, ownerOf(set)]),
  );
  return ({ metadata }) => {
    const owner = ownerOf({ metadata });
    const top = owner?.kind === 'ReplicaSet' ? ownerOfSet.get(`${metadata.namespace}/${owner.name}`) : undefined;
    return named(top) ?? named(owner) ?? named(formerDeployment({ metadata })) ?? { kind: 'Pod', name: metadata.name };
  };
}

export function ownerOf({ metadata }: Owned): Controller | undefined {
  const owner = metadata.ownerReferences?.find(({ controller }) => controller === true);
  if (owner === undefined) return undefined;
  const { kind, name, uid } = owner;
  return { kind: limitName(kind), name: limitName(name), uid: uid && limitName(uid) };
}

const maxNameLength = 253;

/** The API server limits the names of objects, but not those in owner references and annotations. */
export function limitName(name = ''): string {
  return name.length > maxNameLength ? detachText(name.slice(0, maxNameLength)) : name;
}

function named(controller: Controller | undefined): Controller | undefined {
  return controller?.kind === '' || controller?.name === '' ? undefined : controller;
}

function formerDeployment({ metadata }: Owned): Controller | undefined {
  const name = textAt(parseObject(metadata.annotations?.[replacedKey] ?? '') ?? {}, 'deployment');
  return name === undefined ? undefined : { kind: 'Deployment', name: limitName(name) };
}
