// istiod gives each endpoint the name of its node as a label. If a subset of a DestinationRule selects by it, other nodes cannot take a pod's requests.
import { detachText } from '../../std/detach.ts';
import { type JsonObject, objectAt, objectsAt, textAt } from '../../std/json.ts';
import { forPod, type Labels, selects, textMap } from '../../workload/index.ts';
import type { Pod } from './pod.ts';

const hostnameKey = 'kubernetes.io/hostname';

/** If a subset of the rule selects the pod by its node, returns the name of the rule's Service. `*` stands for all Services of the namespace. */
export function nodeSubsetService(rule: JsonObject, pod: Pod, namespace: string): string | undefined {
  const spec = objectAt(rule, 'spec');
  const isSelected = objectsAt(spec, 'subsets')
    .map((subset) => textMap(subset['labels']))
    .some((labels) => hostnameKey in labels && maySelectEndpoint(labels, pod));
  return isSelected ? serviceOf(textAt(spec, 'host') ?? '', namespace) : undefined;
}

/** Whether the labels of a subset or of a ServiceEntry may select the pod. They can also name its node. The pod's labels are not copied, because it can have thousands. */
export function maySelectEndpoint(matchLabels: Labels, { metadata, spec: { nodeName } }: Pod): boolean {
  const { labels = {} } = metadata;
  const { [hostnameKey]: node = nodeName, ...others } = matchLabels;
  const isOnNode = nodeName === undefined || node === nodeName;
  return Object.keys(matchLabels).length > 0 && isOnNode && selects(forPod({ matchLabels: others }, labels), labels);
}

/** The domain of the cluster is not known, so any text may follow `svc`. */
function serviceOf(host: string, namespace: string): string | undefined {
  if (/^\*\.(?:svc\.|(?:cluster\.)?local$)/.test(host)) return '*';
  const [name = '', second, third] = host.split('.', 3);
  const isOwn = second === undefined || (second === namespace && third === 'svc');
  return isOwn ? detachText(name.slice(0, 64)) : undefined;
}
