// Kubernetes' canonical form of quantities, as the API server stores them: `2000m` becomes `2`, `1024Mi` becomes `1Gi`.
import { detachText } from '../../../std/detach.ts';
import { formatQuantity, parseQuantity } from '../../../std/quantity.ts';

const cache = new Map<string, string>();
const maxCached = 1000;

/** The canonical form, or undefined if the text is not a quantity. */
export function canonicalQuantity(text: string): string | undefined {
  const known = cache.get(text);
  if (known !== undefined) return known;
  const nano = parseQuantity(text);
  if (nano === undefined) return undefined;
  const canonical = formatQuantity(nano, formOf(text));
  if (cache.size >= maxCached) cache.clear();
  cache.set(detachText(text), canonical);
  return canonical;
}

function formOf(text: string): 'decimal' | 'binary' | 'exponent' {
  if (text.endsWith('i')) return 'binary';
  return /[eE][-+]?\d+$/.test(text) ? 'exponent' : 'decimal';
}
