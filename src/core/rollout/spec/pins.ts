// Finds keys of rollouts.yml that select no workload, because their namespaces are not in the mesh.
import { compilePattern, type Pattern, type SpendWork, shortestName } from '../../formats/pattern/index.ts';
import { problemAt } from '../../formats/spec-file/index.ts';
import type { Problem } from '../../std/errors.ts';
import { outside } from './resolver.ts';
import type { Rollouts } from './rollouts.ts';

/** `exclude` are the patterns of fairway.yml. */
export function pinsOutside({ buckets, file }: Rollouts, exclude: readonly Pattern[]): readonly Problem[] {
  return buckets.flatMap(({ name, pattern, line, column }) => {
    const out = pattern?.literal === true ? outside(name, exclude, true) : undefined;
    if (out === undefined) return [];
    const because =
      out.reason === 'excluded'
        ? `fairway.yml excludes ${JSON.stringify(out.pattern)}`
        : 'it is a namespace of Kubernetes';
    const message = `${JSON.stringify(name)} has no effect: ${because}`;
    const hint = 'remove it: namespaces outside of the mesh get no revision';
    return [problemAt({ at: { line, column } }, { code: 'pin-outside', severity: 'warning', message, hint }, { file })];
  });
}

/** A warning if one of the patterns matches every name, as `.*` does. */
export function allExcluded(
  { defaultBucket, file }: Rollouts,
  exclude: readonly Pattern[],
  spend: SpendWork,
): readonly Problem[] {
  const every = compilePattern('.*');
  const all = every.kind === 'pattern' ? every.pattern.automaton : undefined;
  const found = exclude.find(
    ({ literal, automaton }) => !literal && all && automaton && shortestName([all], [automaton], spend).kind === 'none',
  );
  if (found === undefined) return [];
  const message = `no bucket has an effect: fairway.yml excludes ${JSON.stringify(found.text)}, which matches every name`;
  const { line, column } = defaultBucket;
  const hint = 'exclude only the namespaces that are not in the mesh';
  return [problemAt({ at: { line, column } }, { code: 'all-excluded', severity: 'warning', message, hint }, { file })];
}
