// All ways in which an object can depend on the revision of pods.
import { detachText } from '../std/detach.ts';
import { asList, asObject, type JsonObject, textAt } from '../std/json.ts';
import { boundSelectors } from './bound-config.ts';
import { istiodLimits } from './istiod-limits.ts';
import { labelText, revisionKey } from './labels.ts';
import { selectorsByLabel } from './pod-selectors.ts';
import type { PodSelector } from './selector.ts';

export function selectorsByRevision(object: JsonObject): readonly PodSelector[] {
  const ofPods = selectorsByLabel(object, revisionKey).map((each) => withRuleNamespaces(object, each));
  const all = [...boundSelectors(object), ...ofPods, ...istiodLimits(object)];
  const exportTo = asList(asObject(object['spec'])['exportTo']).map(labelText);
  if (exportTo.length === 0 || exportTo.includes('*')) return all;
  // Istio's configuration applies only to clients in the namespaces that it is exported to.
  const namespaces = ['.', ...exportTo];
  return all.map((each) => (each.crossesNamespaces ? { ...each, namespaces } : each));
}

/** Limits a DestinationRule's selector to the rule's namespace and that of its Service. A subset of any other host can select pods anywhere. */
function withRuleNamespaces(object: JsonObject, found: PodSelector): PodSelector {
  if (object['kind'] !== 'DestinationRule') return found;
  const host = textAt(asObject(object['spec']), 'host') ?? '*';
  if (!found.path.includes('subsets') || !/[.*]/.test(host)) return { ...found, namespaces: ['.'] };
  const [, namespace] = /^[^.]+\.([-a-z0-9]{1,63})\.svc(?:\.|$)/.exec(host) ?? [];
  return namespace === undefined ? found : { ...found, namespaces: ['.', detachText(namespace)] };
}
