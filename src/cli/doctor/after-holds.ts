// What breaks in held namespaces when their holds end. A hold ends by itself, so no review of an edit would show that.
import type { Problem } from '../../core/std/errors.ts';

/** Findings about the next revision of a namespace. */
const codes: readonly string[] = [
  'config-loses-pods',
  'gateway-revision',
  'init-without-network',
  'proxy-stops-first',
  'revision-differs',
  'selector-loses-pods',
  'sidecar-kind',
  'sidecar-rejected',
  'template-rejected',
];

/** The findings that only a check without holds has, as warnings. */
export function afterHolds(withHolds: readonly Problem[], without: readonly Problem[]): readonly Problem[] {
  const keyOf = ({ code, path, message }: Problem): string => JSON.stringify([code, path, message.split(': ')[0]]);
  const known = new Set(withHolds.map(keyOf));
  return without
    .filter((each) => codes.includes(each.code) && !known.has(keyOf(each)))
    .map((each) => ({ ...each, severity: 'warning', message: `after the hold has ended: ${each.message}` }));
}
