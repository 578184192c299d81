// Estimates the duration of a container's preStop hook from its spec.
import { asList, asObject, type JsonObject, objectAt } from '../std/json.ts';

/** The sum of the hook's sleeps. A sleep in a loop counts once, only the longest branch of an `if` counts, and other commands count as 0. */
export function preStopSeconds(container: JsonObject): number {
  const { sleep } = objectAt(objectAt(container, 'lifecycle'), 'preStop');
  const seconds = asObject(sleep)['seconds'];
  if (typeof seconds === 'number') return seconds;
  const command = commandOf(container);
  if (!command.includes('sleep')) return 0;
  // Odd parts are the bodies of the innermost conditions.
  const parts = command.split(/\bthen\s((?:(?!\bif\s).){0,300}?)\bfi\b/s);
  const longestBranch = (body: string) => Math.max(...body.split(/\b(?:else|elif)\s/).map(sleepSeconds));
  return parts.reduce((sum, part, index) => sum + (index % 2 === 0 ? sleepSeconds(part) : longestBranch(part)), 0);
}

function sleepSeconds(script: string): number {
  const amounts = [...script.matchAll(sleeps)].flatMap(([text]) => [...text.matchAll(/([\d.]+)([smhd]?)/g)]);
  return amounts.reduce((sum, [, amount, unit = '']) => sum + Number(amount) * (unitSeconds[unit] ?? 1), 0);
}

/** Whether the hook sleeps in a loop, without an end, or for the time in a variable. */
export function hasUncountedSleep(container: JsonObject): boolean {
  const command = commandOf(container);
  return (
    /\bsleep\s+["']?(?:[$`]|inf)/.test(command) ||
    (/\bsleep\s/.test(command) && /\bdone\b/.test(command) && /\bdo\s/.test(command))
  );
}

function commandOf(container: JsonObject): string {
  const { command } = objectAt(objectAt(objectAt(container, 'lifecycle'), 'preStop'), 'exec');
  return asList(command)
    .filter((word) => typeof word === 'string')
    .join(' ')
    .slice(0, maxCommandLength);
}

/** Krispr reads the hooks of untrusted pods. */
const maxCommandLength = 32_768;

/** `sleep` adds up its arguments. A number before `>` is a file descriptor. */
const sleeps =
  /(?<![\w-])sleep\s+["']?\d{1,6}(?:\.\d+)?[smhd]?\b(?:["']? +["']?\d{1,6}(?:\.\d+)?[smhd]?(?![\w<>])){0,9}/g;

const unitSeconds: Readonly<Record<string, number>> = { m: 60, h: 3600, d: 86_400 };
