// Lets namespaces take turns with their urgent moves, so that the pods of one tenant cannot stop the moves of others.
// Passes alternate: one follows the order of risk, and the next one prefers the namespace that has waited longest. In some of these,
// all upgrades together count as one namespace. Upgrades that have waited long also take turns with each other.
import { isUrgent, type Pending } from './pending.ts';

export interface Turns {
  /** The number of passes in which moves began. */
  readonly count: number;
  /** The last such pass of each `ownerOf` and `upgradeKeyOf`. */
  readonly last: ReadonlyMap<string, number>;
}

export const noTurns: Turns = { count: 0, last: new Map() };

/** A namespace that has waited for this many turns is like one that never had a turn. */
const mostTurns = 10_000;

/** Upgrades take at most one of this many passes from holds and rollbacks. */
const upgradesEvery = 8;

/** In one of this many passes, upgrades that have waited long take turns, regardless of their risk. */
const waitingEvery = 4;

/** Lower ranks begin first. The namespace of the last turn always waits for other urgent moves. */
export function turnRanks(turns: Turns, pending: Pending, hasWaitedLong: boolean): readonly number[] {
  const { count, last } = turns;
  const takesTurns = hasWaitedLong && !isUrgent(pending) && count % waitingEvery === waitingEvery - 1;
  return [...urgentRanks(turns, pending), takesTurns ? (last.get(upgradeKeyOf(pending)) ?? 0) : count + 1];
}

function urgentRanks({ count, last }: Turns, pending: Pending): readonly number[] {
  const [turn, isUpgrade] = [last.get(ownerOf(pending)) ?? 0, Number(!isUrgent(pending))];
  if (count % 2 === 0) return [isUpgrade, Number(turn === count), 0];
  return [count % upgradesEvery === upgradesEvery - 1 ? 0 : isUpgrade, turn, isUpgrade];
}

export function takeTurns(turns: Turns, begun: readonly Pending[]): Turns {
  if (begun.length === 0) return turns;
  const count = turns.count + 1;
  const kept = turns.last.entries().filter(([, turn]) => count - turn < mostTurns);
  const owners = [...begun.map(ownerOf), ...begun.filter((each) => !isUrgent(each)).map(upgradeKeyOf)];
  return { count, last: new Map([...kept, ...owners.map((owner) => [owner, count] as const)]) };
}

const ownerOf = (pending: Pending): string => (isUrgent(pending) ? pending.namespace : '');
const upgradeKeyOf = ({ namespace }: Pending): string => `upgrades/${namespace}`;
