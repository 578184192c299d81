// Calico's selectors, which are texts such as `app == 'web' && has(tier)` (docs.tigera.io, "Network policy", "Selectors").
import { namespaceNameKey, revisionKey } from './labels.ts';
import { overridingKeys } from './namespace-label.ts';
import type { Selector } from './selector.ts';

type Expression = NonNullable<Selector['matchExpressions']>[number];

/**
 * Exact for comparisons, `in` and `has` that are joined by `&&`. Any other text with the revision label counts as a selector of the revisions
 * that it names.
 */
export function calicoSelector(text: string): Selector {
  const terms = text.split('&&').map((term) => expressionOf(term.trim()));
  if (terms.every((term) => term !== undefined)) return { matchExpressions: terms };
  if (!text.includes(revisionKey)) return {};
  return { matchExpressions: [{ key: revisionKey, operator: 'In', values: quotedIn(text) }] };
}

/** For a `namespaceSelector`: one selector for each side of `||`. Any other text counts as a selector of the labels of injection that it names. */
export function calicoAlternatives(text: string): readonly Selector[] {
  const named = text.replaceAll('projectcalico.org/name', namespaceNameKey);
  const sides = named.split('||').map((side) => side.split('&&').map((term) => expressionOf(term.trim())));
  if (sides.every((terms) => terms.every((term) => term !== undefined)))
    return sides.map((matchExpressions) => ({ matchExpressions }));
  const values = quotedIn(text);
  return overridingKeys
    .filter((key) => text.includes(key))
    .map((key) => ({ matchExpressions: [{ key, operator: text.includes(`has(${key}`) ? 'Exists' : 'In', values }] }));
}

/** A selector that changes its result in the same way as `notSelector` when the revision of a pod changes. */
export function calicoNotSelector(text: string): Selector {
  const { matchExpressions = [] } = calicoSelector(text);
  return {
    matchExpressions: matchExpressions.map((each) =>
      each.key === revisionKey ? { ...each, operator: opposites[each.operator] ?? `not ${each.operator}` } : each,
    ),
  };
}

const opposites: Readonly<Record<string, string>> = {
  In: 'NotIn',
  NotIn: 'In',
  Exists: 'DoesNotExist',
  DoesNotExist: 'Exists',
};

function expressionOf(term: string): Expression | undefined {
  const [, not, tested] = /^(!?)\s*has\(\s*([\w./-]+)\s*\)$/.exec(term) ?? [];
  if (tested !== undefined) return { key: tested, operator: not === '' ? 'Exists' : 'DoesNotExist' };
  const [, key, operator = '', operand = ''] = comparison.exec(term) ?? [];
  if (key === undefined) return undefined;
  const ofText = /starts|ends|contains/.exec(operator)?.[0];
  return { key, operator: ofText ?? (/!|not/.test(operator) ? 'NotIn' : 'In'), values: quotedIn(operand) };
}

const comparison =
  /^([\w./-]+)(\s*[=!]=|\s+in|\s+not\s+in|\s+(?:starts|ends)\s+with|\s+contains)\s*('[^']*'|"[^"]*"|\{[^{}]*\})$/;

function quotedIn(text: string): readonly string[] {
  return Array.from(text.matchAll(/'[^']*'|"[^"]*"/g), ([quoted]) => quoted.slice(1, -1));
}
