// istiod gives each endpoint the name of its node as a label. If a subset of a DestinationRule selects by it, other nodes cannot take a pod's requests.
import { detachText } from '../../std/detach.ts';
import { type JsonObject, objectAt, objectsAt, textAt } from '../../std/json.ts';
import { forPod, selects, textMap } from '../../workload/index.ts';
import type { Pod } from './pod.ts';

export const hostnameKey = 'kubernetes.io/hostname';

/** The Service of the namespace for which a DestinationRule selects the pod by its node; `*` for all, undefined for none. */
export function nodeSubsetService(rule: JsonObject, pod: Pod, namespace: string): string | undefined {
  const spec = objectAt(rule, 'spec');
  const labels = { ...pod.metadata.labels, [hostnameKey]: pod.spec.nodeName ?? '' };
  const isSelected = objectsAt(spec, 'subsets')
    .map((subset) => textMap(subset['labels']))
    .some((matchLabels) => hostnameKey in matchLabels && selects(forPod({ matchLabels }, labels), labels));
  return isSelected ? serviceOf(textAt(spec, 'host') ?? '', namespace) : undefined;
}

/** The domain of the cluster is not known, so any text may follow `svc`. */
function serviceOf(host: string, namespace: string): string | undefined {
  if (/^\*\.(?:svc\.|(?:cluster\.)?local$)/.test(host)) return '*';
  const [name = '', second, third] = host.split('.', 3);
  const isOwn = second === undefined || (second === namespace && third === 'svc');
  return isOwn ? detachText(name.slice(0, 64)) : undefined;
}
