// Conditions that an administrator has added to an injector's webhooks. Fairway's injector does not have them.
import { namespaceNameKey, type Selector, uninjectedNamespaces } from '../../workload/index.ts';
import { type Configuration, isInjector, type Webhook } from './configuration.ts';
import { meshLabels } from './switched-off.ts';

/**
 * Describes the conditions of the injectors in `istiods`, apart from those of Istio's chart. A condition that one of Fairway's webhooks in `all`
 * has too is left out: platforms such as AKS add theirs to every webhook.
 */
export function addedConditions(istiods: readonly Configuration[], all: readonly Configuration[]): readonly string[] {
  const own = all.flatMap(({ webhooks = [] }) => webhooks).filter(({ name }) => name.endsWith('.fairway.dev'));
  const shared = new Set(own.flatMap(conditionsOf));
  const injectors = istiods.flatMap(({ webhooks = [] }) => webhooks).filter(isInjector);
  return [...new Set(injectors.flatMap(conditionsOf))].filter((each) => !shared.has(each));
}

function conditionsOf({ namespaceSelector, objectSelector, matchConditions = [] }: Webhook): readonly string[] {
  return [
    ...termsOf(namespaceSelector).map((term) => `namespaces with ${term}`),
    ...termsOf(objectSelector).map((term) => `pods with ${term}`),
    ...matchConditions.map(({ name }) => `the match condition ${name}`),
  ];
}

function termsOf({ matchLabels = {}, matchExpressions = [] }: Selector = {}): readonly string[] {
  const labels = Object.entries(matchLabels).map(([key, value]) => ({ key, operator: 'In', values: [value] }));
  return [...labels, ...matchExpressions].flatMap(({ key, operator, values = [] }) => {
    if (meshLabels.has(key)) return [];
    if (operator !== 'NotIn') return [`${key} ${operator} ${values.join(',')}`.trim()];
    const added = values.filter((value) => key !== namespaceNameKey || !uninjectedNamespaces.includes(value));
    return added.map((value) => `${key} NotIn ${value}`);
  });
}
