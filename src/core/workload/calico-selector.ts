// Calico's selectors, which are texts such as `app == 'web' && has(tier)` (docs.tigera.io, "Network policy", "Selectors").
import { revisionKey } from './labels.ts';
import { type LabelTest, labelTest, maxSelectorDepth, negated, type Selector } from './selector.ts';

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

const tokenPattern = /(?:has|all|global)\([^()]*\)|\w(?:'[^']*'|"[^"]*"|[^()&|'"])*|&&|\|\||[()!]/g;
/** Limits the time and the stack for a hostile policy. */
const maxLength = 2000;

/** Evaluates a whole text, also with `||`, `!` and parentheses. Terms that are not known, such as `all()`, count as true. */
export function calicoTest(text: string): LabelTest {
  const tokens = (text.slice(0, maxLength).match(tokenPattern) ?? []).toReversed();
  const take = (token: string): boolean => tokens.at(-1) === token && tokens.pop() !== undefined;
  const joined = (operator: string, readPart: () => LabelTest): LabelTest => {
    const parts = [readPart()];
    while (take(operator)) parts.push(readPart());
    return (labels) => parts[operator === '&&' ? 'every' : 'some']((part) => part(labels));
  };
  const readAll = (depth: number) => joined('||', () => joined('&&', () => readTerm(depth + 1)));
  const readTerm = (depth: number): LabelTest => {
    if (depth < maxSelectorDepth && take('!')) return negated(readTerm(depth + 1));
    if (depth >= maxSelectorDepth || !take('(')) return termTest(tokens.pop()?.trim() ?? '');
    const inner = readAll(depth);
    take(')');
    return inner;
  };
  return readAll(0);
}

function termTest(term: string): LabelTest {
  // It selects only objects without a namespace.
  if (term.startsWith('global(')) return () => false;
  const expression = expressionOf(term);
  return labelTest(expression && { matchExpressions: [expression] });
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
