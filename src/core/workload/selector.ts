// Label selectors as API servers evaluate them (apimachinery, LabelSelectorAsSelector).
import { asList, asObject, isObject, type JsonObject, objectOf, textAt } from '../std/json.ts';
import { type Labels, labelText, textMap } from './labels.ts';

export interface Selector {
  readonly matchLabels?: Labels;
  readonly matchExpressions?: readonly Expression[];
}

interface Expression {
  readonly key: string;
  readonly operator: string;
  readonly values?: readonly string[];
}

/** A selector in an object of any kind. */
export interface PodSelector {
  /** The keys and indexes to the selector. */
  readonly path: readonly string[];
  readonly selector: Selector;
  /** Whether it may select pods outside of the object's namespace, because a selector of namespaces is beside it. */
  readonly crossesNamespaces: boolean;
  /** Set if it selects pods only in these namespaces. "." is the object's own. */
  readonly namespaces?: readonly string[] | undefined;
  /** At `path`, a policy allows egress only to the istiod of some revisions. `selector` selects the policy's pods of these revisions. */
  readonly limitsIstiod?: true;
  /** What a copy for another revision has too: the action of an AuthorizationPolicy, or the name of the filter in a patch. */
  readonly effect?: string | undefined;
  /** Set for a patch of an EnvoyFilter that applies only to some versions of the proxy. */
  readonly versions?: {
    /** In RE2 syntax. It matches a part of the version. */
    readonly pattern: string;
    readonly applyTo: string;
  };
}

/** Whether a selector selects these labels. One that is absent or empty selects everything. */
export function selects(selector: Selector | undefined, labels: Labels): boolean {
  const { matchLabels = {}, matchExpressions = [] } = selector ?? {};
  return (
    Object.entries(matchLabels).every(([key, value]) => Object.hasOwn(labels, key) && labels[key] === value) &&
    matchExpressions.every((expression) => holds(expression, labels))
  );
}

export type LabelTest = (labels: Labels) => boolean;

export function labelTest(selector: Selector | undefined): LabelTest {
  return (labels) => selects(selector, labels);
}

export function negated(test: LabelTest): LabelTest {
  return (labels) => !test(labels);
}

/** Every key that a selector looks at. */
export function keysOf(selector: Selector | undefined): readonly string[] {
  const { matchLabels = {}, matchExpressions = [] } = selector ?? {};
  return [...Object.keys(matchLabels), ...matchExpressions.map(({ key }) => key)];
}

/** Leaves out the terms for which `rename` returns undefined. */
export function renameKeys(
  { matchLabels = {}, matchExpressions = [] }: Selector,
  rename: (key: string) => string | undefined,
): Selector {
  const renamed = <T extends { readonly key: string }>(term: T): readonly T[] => {
    const key = rename(term.key);
    return key === undefined ? [] : [{ ...term, key }];
  };
  // A selector can have 100,000 labels, and copying them is slow.
  const isSame = Object.keys(matchLabels).every((key) => rename(key) === key);
  const labels = isSame ? [] : Object.entries(matchLabels).flatMap(([key, value]) => renamed({ key, value }));
  return {
    matchLabels: isSame ? matchLabels : objectOf(labels.map(({ key, value }) => [key, value])),
    matchExpressions: matchExpressions.flatMap(renamed),
  };
}

/** Limits the search for selectors. API servers accept thousands of levels in custom resources, which would overflow the stack. */
export const maxSelectorDepth = 50;

/** The value of a workload's `spec.selector`: a LabelSelector, or a plain map of labels as ReplicationControllers have it. */
export function workloadSelector(value: unknown): Selector {
  const selector = asObject(value);
  const isStructured = isObject(selector['matchLabels']) || Array.isArray(selector['matchExpressions']);
  if (!isStructured) return { matchLabels: withoutNulls(selector) };
  const matchExpressions = asList(selector['matchExpressions']).map((each) => {
    const expression = asObject(each);
    const values = asList(expression['values']).map(labelText);
    return { key: textAt(expression, 'key') ?? '', operator: textAt(expression, 'operator') ?? '', values };
  });
  return { matchLabels: withoutNulls(asObject(selector['matchLabels'])), matchExpressions };
}

/** Helm renders an unset value as null, and `kubectl apply` drops its key. */
function withoutNulls(labels: JsonObject): Labels {
  if (!Object.values(labels).includes(null)) return textMap(labels);
  return textMap(objectOf(Object.entries(labels).filter(([, value]) => value !== null)));
}

const negations: ReadonlySet<string> = new Set(['not starts', 'not ends', 'not contains']);

function holds({ key, operator, values = [] }: Expression, labels: Labels): boolean {
  const value = Object.hasOwn(labels, key) ? labels[key] : undefined;
  switch (operator) {
    case 'In':
      return value !== undefined && values.includes(value);
    case 'NotIn':
      return value === undefined || !values.includes(value);
    case 'Exists':
      return value !== undefined;
    case 'DoesNotExist':
      return value === undefined;
    // Only Calico has these.
    case 'starts':
      return values.some((each) => value?.startsWith(each));
    case 'ends':
      return values.some((each) => value?.endsWith(each));
    case 'contains':
      return values.some((each) => value?.includes(each));
    default:
      return negations.has(operator) && !holds({ key, operator: operator.slice('not '.length), values }, labels);
  }
}
