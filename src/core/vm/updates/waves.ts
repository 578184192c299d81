// When the spread of each namespace began, so that `status` expects its machines when the mover does.
import type { Wave } from '../../rollout/fleet/index.ts';
import { formatRfc3339, parseTimestamp } from '../../std/rfc3339.ts';
import { rolloutStartMs, type UpdateRules } from './decide.ts';
import { hasCluster, type Machine, namespaceOf } from './machine.ts';

/** Omits the namespaces whose start is unknown. */
export function machineWaves(
  machines: readonly Machine[],
  { targetOf, lastStartMs }: Pick<UpdateRules, 'targetOf' | 'lastStartMs'>,
  nowMs: number,
): readonly Wave[] {
  const waves = new Map<string, Wave & { readonly namespaces: string[] }>();
  for (const [namespace, some] of Map.groupBy(machines.filter(hasCluster), namespaceOf)) {
    const to = namespace === undefined ? undefined : targetOf(namespace);
    if (namespace === undefined || to === undefined) continue;
    const startMs = rolloutStartMs(some, to, nowMs) ?? lastStartMs?.(namespace, to);
    if (startMs === undefined) continue;
    const key = `${to} ${startMs}`;
    const wave = waves.get(key) ?? { to, since: formatRfc3339(startMs), namespaces: [] };
    wave.namespaces.push(namespace);
    waves.set(key, wave);
  }
  return [...waves.values()];
}

/** `lastStartMs` for the next pass. */
export function startFinder(waves: readonly Wave[]): NonNullable<UpdateRules['lastStartMs']> {
  const starts = new Map(
    waves.flatMap(({ to, since, namespaces }) => namespaces.map((each) => [`${each} ${to}`, since])),
  );
  return (namespace, target) => parseTimestamp(starts.get(`${namespace} ${target}`));
}
