// Webhooks of istiod that are switched off because Fairway's injector replaces them: their mark, and the selectors that
// they had before.
import { parseObject } from '../../std/json.ts';
import { injectionKey, injectKey, type Labels, revisionKey, type Selector } from '../../workload/index.ts';

export interface Selectors {
  readonly namespaceSelector: Selector;
  readonly objectSelector: Selector;
}

/**
 * A label that no object has, in the selectors of a webhook that is switched off. An upgrade of istiod's chart may
 * merge its own selectors into them.
 */
const mark = { key: 'fairway.dev/taken-over', value: 'never-match' } as const;
const never: Selector = { matchLabels: { [mark.key]: mark.value } };
export const switchedOff: Selectors = { namespaceSelector: never, objectSelector: never };

/** Holds `SavedSelectors` as JSON. */
export const savedSelectorsAnnotation = 'fairway.dev/selectors-before-take-over';
/** By the name of the webhook. */
export type SavedSelectors = Readonly<Record<string, Selectors>>;

/** Empty if the annotation is missing or not valid JSON. */
export function savedSelectors(annotations: Labels): SavedSelectors {
  return (parseObject(annotations[savedSelectorsAnnotation] ?? '') ?? {}) as unknown as SavedSelectors;
}

/** Whether istioctl has switched off the webhook because the tag `default` replaces it (istioctl/pkg/tag/util.go). */
export function isDeactivated({ namespaceSelector, objectSelector }: Partial<Selectors>): boolean {
  return [namespaceSelector, objectSelector].some((each) => each?.matchLabels?.['istio.io/deactivated'] !== undefined);
}

export function isSwitchedOff({ namespaceSelector, objectSelector }: Partial<Selectors>): boolean {
  return [namespaceSelector, objectSelector].some((each) => each?.matchLabels?.[mark.key] === mark.value);
}

/** The selectors of an injector contain at least one of these. */
export const meshLabels: ReadonlySet<string> = new Set([revisionKey, injectionKey, injectKey]);

/** The selectors to restore. Undefined if none were saved, and no upgrade of the chart has written new ones. */
export function selectorsBefore(
  webhook: Partial<Selectors> & { readonly name: string },
  saved: SavedSelectors,
): Selectors | undefined {
  const [namespaces, pods] = [withoutMark(webhook.namespaceSelector ?? {}), withoutMark(webhook.objectSelector ?? {})];
  const own = saved[webhook.name];
  if (own === undefined && [namespaces, pods].flatMap(meshTerms).length === 0) return undefined;
  return {
    namespaceSelector: restored(namespaces, own?.namespaceSelector ?? {}),
    objectSelector: restored(pods, own?.objectSelector ?? {}),
  };
}

/**
 * An upgrade of the chart writes the whole selector. Other programs, such as the admissions enforcer of AKS, only add exclusions. These alone would
 * select nearly every pod, so they are added to the saved selector.
 */
function restored(since: Selector, saved: Selector): Selector {
  const [needed, present] = [meshTerms(saved), meshTerms(since)];
  if (present.length > 0 && needed.every((term) => present.includes(term))) return since;
  const matchLabels = { ...since.matchLabels, ...saved.matchLabels };
  const all = [...(saved.matchExpressions ?? []), ...(since.matchExpressions ?? [])];
  const matchExpressions = [...new Map(all.map((each) => [JSON.stringify(each), each])).values()];
  return { ...(Object.keys(matchLabels).length > 0 && { matchLabels }), ...(all.length > 0 && { matchExpressions }) };
}

/** The key and the operator of each condition on a label of the mesh. */
function meshTerms({ matchLabels = {}, matchExpressions = [] }: Selector): readonly string[] {
  const terms = [...Object.keys(matchLabels).map((key) => ({ key, operator: 'In' })), ...matchExpressions];
  return terms.filter(({ key }) => meshLabels.has(key)).map(({ key, operator }) => `${key} ${operator}`);
}

function withoutMark({ matchLabels = {}, ...rest }: Selector): Selector {
  const { [mark.key]: _, ...labels } = matchLabels;
  return Object.keys(labels).length === 0 ? rest : { ...rest, matchLabels: labels };
}
