// Labels that a pod has got after its creation, for example from an operator that marks the leader. Its successor would not have them.
import { adviceToAdd } from '../../rollout/fleet/index.ts';
import type { Pod, Refusal } from '../../sidecar/handover/index.ts';
import { type JsonObject, nameOf, objectAt, textAt } from '../../std/json.ts';
import {
  isNear,
  keysOf,
  type PodSelector,
  revisionKey,
  selectorsIn,
  selects,
  topologyKeys,
} from '../../workload/index.ts';

/** The keys whose values the new pod lacks. The revision has its own checks, and the pod of a dry run has no node. */
export function addedLabels({ metadata: { labels = {} } }: Pod, created: Pod): readonly string[] {
  const keys = Object.keys(labels).filter((key) => key !== revisionKey && !topologyKeys.includes(key));
  return keys.filter((key) => created.metadata.labels?.[key] !== labels[key]);
}

/** @param object one that selects pods of the namespace, with its `kind` */
export function addedLabelRefusal(pod: Pod, created: Pod, object: JsonObject): Refusal | undefined {
  const [before = {}, after = {}] = [pod, created].map(({ metadata }) => metadata.labels);
  const [kind = '', metadata] = [textAt(object, 'kind'), objectAt(object, 'metadata')];
  const own = { kind, name: nameOf(metadata), namespace: textAt(metadata, 'namespace') };
  const added = new Set(addedLabels(pod, created));
  const loses = (each: PodSelector): boolean =>
    isNear({ ...each, ...own }, own.namespace) && selects(each.selector, before) && !selects(each.selector, after);
  // One search for all labels, because a pod can have hundreds.
  const key = selectorsIn(object, ({ selector }) => keysOf(selector).some((each) => added.has(each)))
    .filter(loses)
    .flatMap(({ selector }) => keysOf(selector))
    .find((each) => added.has(each));
  if (key === undefined) return undefined;
  return {
    because: `${kind} ${own.name} selects the pod by the label ${key}, which a new pod would not have`,
    hint: `if all replicas should have that label, put it into the pod template; otherwise restart the pod when a short interruption is acceptable${adviceToAdd['in-place']}`,
  };
}
