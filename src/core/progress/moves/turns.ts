// Lets namespaces take turns with their urgent moves, so that the pods of one tenant cannot stop the moves of others.
// Passes alternate: one follows the order of risk, and the next one prefers the namespace that has waited longest.
import { isUrgent, type Move, type Pending } from './pending.ts';

export interface Turns {
  /** The number of passes in which moves began. */
  readonly count: number;
  /** The last pass in which each namespace began an urgent move. */
  readonly last: ReadonlyMap<string, number>;
  /** The namespaces whose last urgent pod did not move. A tenant can create such pods at no cost. */
  readonly wasted: ReadonlySet<string>;
}

export const noTurns: Turns = { count: 0, last: new Map(), wasted: new Set() };

/** A namespace that has waited for this many turns is like one that never had a turn. */
const mostTurns = 1000;

/** Lower ranks begin first. The namespace of the last turn always waits for other urgent moves. */
export function turnRanks({ count, last, wasted }: Turns, pending: Pending): readonly number[] {
  if (!isUrgent(pending)) return [1, 0];
  const turn = last.get(pending.namespace) ?? 0;
  if (count % 2 === 0) return [0, Number(turn === count)];
  return [wasted.has(pending.namespace) ? 2 : 0, turn];
}

export function takeTurns(turns: Turns, begun: readonly Move[]): Turns {
  if (begun.length === 0) return turns;
  const namespaces = begun.filter(isUrgent).map(({ namespace }) => namespace);
  const count = turns.count + 1;
  const kept = turns.last.entries().filter(([, turn]) => count - turn < mostTurns);
  const last = new Map([...kept, ...namespaces.map((each) => [each, count] as const)]);
  return { count, last, wasted: new Set(turns.wasted.values().filter((each) => last.has(each))) };
}

export function endTurn(turns: Turns, move: Move, isWasted: boolean): Turns {
  if (!isUrgent(move) || turns.wasted.has(move.namespace) === isWasted) return turns;
  const others = turns.wasted.values().filter((each) => each !== move.namespace);
  return { ...turns, wasted: new Set([...others, ...(isWasted ? [move.namespace] : [])]) };
}
