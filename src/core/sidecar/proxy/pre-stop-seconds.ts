// Estimates the duration of a container's preStop hook from its spec.
import { asList, asObject, type JsonObject, objectAt } from '../../std/json.ts';

/** The sum of the hook's sleeps. A sleep in a loop counts once, and other commands count as 0. */
export function preStopSeconds(container: JsonObject): number {
  const { sleep, exec } = objectAt(objectAt(container, 'lifecycle'), 'preStop');
  const seconds = asObject(sleep)['seconds'];
  if (typeof seconds === 'number') return seconds;
  const command = asList(asObject(exec)['command'])
    .filter((word) => typeof word === 'string')
    .join(' ');
  const sleeps = command.matchAll(/(?<![\w-])sleep\s+["']?(\d{1,6}(?:\.\d+)?)([smhd]?)\b/g);
  return [...sleeps].reduce((sum, [, amount, unit = '']) => sum + Number(amount) * (unitSeconds[unit] ?? 1), 0);
}

const unitSeconds: Readonly<Record<string, number>> = { m: 60, h: 3600, d: 86_400 };
