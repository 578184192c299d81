// Detects that the old version was given the lock of the new one. A hand-over cannot be reversed, so the old owners are then unknown.
import type { Bucket, Lock } from '../spec/index.ts';
import { bucketsByName, bucketsOf, type Side } from './side.ts';

/** Whether the lock of `from` has the new shares of a bucket instead of the old ones, and that makes a difference. */
export function hasLaterLock(from: Side, to: Side): boolean {
  const next = bucketsByName(to);
  return bucketsOf(from).some((old) => {
    const [now, runs = []] = [next.get(old.name), from.lock?.get(old.name)?.runs];
    if (now === undefined || !fits(from.lock, now) || fits(from.lock, old)) return false;
    // Two revisions only move the border between their slots.
    const isSimple = runs.length <= 2 && new Set([...old.shares.keys(), ...now.shares.keys()]).size <= 2;
    return !isSimple || now.mode === 'exact';
  });
}

function fits(lock: Lock | undefined, { name, shares }: Bucket): boolean {
  const owned = Map.groupBy(lock?.get(name)?.runs ?? [], ({ revision }) => revision);
  const sizeOf = (revision: string): number =>
    (owned.get(revision) ?? []).reduce((sum, run) => sum + run.to - run.from, 0);
  return [...shares].every(([revision, slots]) => sizeOf(revision) === slots);
}
