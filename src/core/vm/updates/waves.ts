// When the spread of each namespace began, so that `status` expects its machines when the mover does.
import type { Wave } from '../../rollout/fleet/index.ts';
import { formatRfc3339 } from '../../std/rfc3339.ts';
import { rolloutStartMs, type UpdateRules } from './decide.ts';
import { hasCluster, type Machine, namespaceOf } from './machine.ts';

/** Omits the namespaces whose machines have no start in their tags. */
export function machineWaves(
  machines: readonly Machine[],
  { targetOf }: Pick<UpdateRules, 'targetOf'>,
  nowMs: number,
): readonly Wave[] {
  const waves = new Map<string, Wave & { readonly namespaces: string[] }>();
  for (const [namespace, some] of Map.groupBy(machines.filter(hasCluster), namespaceOf)) {
    const to = namespace === undefined ? undefined : targetOf(namespace);
    const startMs = to === undefined ? undefined : rolloutStartMs(some, to, nowMs);
    if (namespace === undefined || to === undefined || startMs === undefined) continue;
    const key = `${to} ${startMs}`;
    const wave = waves.get(key) ?? { to, since: formatRfc3339(startMs), namespaces: [] };
    wave.namespaces.push(namespace);
    waves.set(key, wave);
  }
  return [...waves.values()];
}
