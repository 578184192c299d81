// All ways in which an object can depend on the revision of pods.
import { asList, asObject, type JsonObject } from '../std/json.ts';
import { boundSelectors } from './bound-config.ts';
import { istiodLimits } from './istiod-limits.ts';
import { labelText, revisionKey } from './labels.ts';
import { selectorsByLabel } from './pod-selectors.ts';
import type { PodSelector } from './selector.ts';

export function selectorsByRevision(object: JsonObject): readonly PodSelector[] {
  const all = [...boundSelectors(object), ...selectorsByLabel(object, revisionKey), ...istiodLimits(object)];
  const exportTo = asList(asObject(object['spec'])['exportTo']).map(labelText);
  if (exportTo.length === 0 || exportTo.includes('*')) return all;
  // Istio's configuration applies only to clients in the namespaces that it is exported to.
  const namespaces = ['.', ...exportTo];
  return all.map((each) => (each.crossesNamespaces ? { ...each, namespaces } : each));
}
