// The workload that a running pod belongs to.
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
    return top ?? owner ?? formerDeployment({ metadata }) ?? { kind: 'Pod', name: metadata.name };
  };
}

export function ownerOf({ metadata }: Owned): Controller | undefined {
  return metadata.ownerReferences?.find(({ controller }) => controller === true);
}

function formerDeployment({ metadata }: Owned): Controller | undefined {
  const name = textAt(parseObject(metadata.annotations?.[replacedKey] ?? '') ?? {}, 'deployment');
  return name === undefined ? undefined : { kind: 'Deployment', name };
}
