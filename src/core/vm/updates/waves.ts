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

/** By namespace. */
export type Starts = ReadonlyMap<string, Pick<Wave, 'to' | 'since'>>;

/** A namespace keeps its start while it has no machine, until it gets another revision. */
export function rememberStarts(
  last: Starts,
  waves: readonly Wave[],
  { targetOf }: Pick<UpdateRules, 'targetOf'>,
): Starts {
  const seen = waves.flatMap(({ namespaces, ...wave }) => namespaces.map((each) => [each, wave] as const));
  return new Map([...last.entries().filter(([namespace, { to }]) => targetOf(namespace) === to), ...seen]);
}

export function startFinder(starts: Starts): NonNullable<UpdateRules['lastStartMs']> {
  return (namespace, target) => {
    const start = starts.get(namespace);
    return start?.to === target ? parseTimestamp(start.since) : undefined;
  };
}
