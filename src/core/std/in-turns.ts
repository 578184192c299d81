// Orders a list so that one large group cannot fill its beginning.

/** The first item of each group, then the second of each, and so on. The groups are in the order of their first items. */
export function inTurns<T>(items: Iterable<T>, groupOf: (item: T) => unknown): readonly T[] {
  return [...Map.groupBy(items, groupOf).values()]
    .flatMap((group) => group.map((item, turn) => ({ item, turn })))
    .sort((a, b) => a.turn - b.turn)
    .map(({ item }) => item);
}
