// Labels that a pod has got after its creation, for example from an operator that marks the leader. Its successor would not have them.
import { adviceToAdd } from '../../rollout/fleet/index.ts';
import type { Pod, Refusal } from '../../sidecar/handover/index.ts';
import { type JsonObject, nameOf, objectAt, textAt } from '../../std/json.ts';
import { revisionKey, selectorsByLabel, selects } from '../../workload/index.ts';

/** The keys whose values the new pod lacks. The revision has its own checks. */
export function addedLabels({ metadata: { labels = {} } }: Pod, created: Pod): readonly string[] {
  return Object.keys(labels).filter((key) => key !== revisionKey && created.metadata.labels?.[key] !== labels[key]);
}

/** @param object one that selects pods of the namespace, with its `kind` */
export function addedLabelRefusal(pod: Pod, created: Pod, object: JsonObject): Refusal | undefined {
  const [before = {}, after = {}] = [pod, created].map(({ metadata }) => metadata.labels);
  const key = addedLabels(pod, created).find((each) =>
    selectorsByLabel(object, each).some(({ selector }) => selects(selector, before) && !selects(selector, after)),
  );
  if (key === undefined) return undefined;
  return {
    because: `${textAt(object, 'kind')} ${nameOf(objectAt(object, 'metadata'))} selects the pod by the label ${key}, which a new pod would not have`,
    hint: `put that label into the pod template${adviceToAdd['in-place']}`,
  };
}
