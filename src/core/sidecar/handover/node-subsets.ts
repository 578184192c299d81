// istiod gives each endpoint the name of its node as a label. If a subset of a DestinationRule selects by it, other nodes cannot take a pod's requests.
import { type JsonObject, objectAt, objectsAt, textAt } from '../../std/json.ts';
import type { Pod } from './pod.ts';

export const hostnameKey = 'kubernetes.io/hostname';

/** The name of the Service for which a DestinationRule has a subset with the pod's node; `*` for several, undefined for none. */
export function nodeSubsetService(rule: JsonObject, { spec: { nodeName = '' } }: Pod): string | undefined {
  const spec = objectAt(rule, 'spec');
  if (!objectsAt(spec, 'subsets').some((subset) => objectAt(subset, 'labels')[hostnameKey] === nodeName))
    return undefined;
  return /^(?:\*|[^.]{1,63})/.exec(textAt(spec, 'host') ?? '')?.[0];
}
