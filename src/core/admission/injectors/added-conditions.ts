// Conditions that an administrator has added to an injector's webhooks. Fairway's injector does not have them.
import {
  aksLabel,
  injectionKey,
  injectKey,
  namespaceNameKey,
  revisionKey,
  type Selector,
  uninjectedNamespaces,
} from '../../workload/index.ts';
import { type Configuration, isInjector, type Webhook } from './configuration.ts';

/** The conditions in Istio's chart, and those that AKS adds to every webhook. */
const usualConditions = [
  `namespaces with ${revisionKey} DoesNotExist`,
  `namespaces with ${injectionKey} DoesNotExist`,
  `namespaces with ${injectionKey} In enabled`,
  ...uninjectedNamespaces.map((name) => `namespaces with ${namespaceNameKey} NotIn ${name}`),
  `pods with ${revisionKey} DoesNotExist`,
  `pods with ${injectKey} DoesNotExist`,
  `pods with ${injectKey} NotIn false`,
  `namespaces with ${aksLabel.key} NotIn ${aksLabel.value}`,
  'namespaces with control-plane NotIn true',
  'namespaces with control-plane DoesNotExist',
];

/**
 * Describes the unusual conditions of the injectors in `istiods`.
 * @param own Fairway's injector of the revision, if it is installed. A condition does not count if this injector has it too
 */
export function addedConditions(istiods: readonly Configuration[], own: Configuration | undefined): readonly string[] {
  const injectors = istiods.flatMap(({ webhooks = [] }) => webhooks).filter(isInjector);
  const added = injectors.flatMap((webhook) => {
    const ownName = webhook.name.replace('sidecar-injector.istio.io', 'inject.fairway.dev');
    const shared = own?.webhooks?.filter(({ name }) => name === ownName).flatMap(conditionsOf) ?? [];
    const optIn = webhook.name.startsWith('object.') ? [`pods with ${injectKey} In true`] : [];
    const known = new Set([...usualConditions, ...optIn, ...shared]);
    return conditionsOf(webhook).filter((each) => !known.has(each));
  });
  return [...new Set(added)];
}

function conditionsOf({ namespaceSelector, objectSelector, matchConditions = [] }: Webhook): readonly string[] {
  return [
    ...termsOf(namespaceSelector).map((term) => `namespaces with ${term}`),
    ...termsOf(objectSelector).map((term) => `pods with ${term}`),
    ...matchConditions.map(({ name }) => `the match condition ${name}`),
  ];
}

/** Without the term that names the revision. */
function termsOf({ matchLabels = {}, matchExpressions = [] }: Selector = {}): readonly string[] {
  const labels = Object.entries(matchLabels).map(([key, value]) => ({ key, operator: 'In', values: [value] }));
  return [...labels, ...matchExpressions].flatMap(({ key, operator, values = [] }) => {
    if (key === revisionKey && operator === 'In') return [];
    if (operator === 'NotIn') return values.map((value) => `${key} NotIn ${value}`);
    return [`${key} ${operator} ${values.join(',')}`.trim()];
  });
}
