// Reads texts that differ from an earlier one only in a few values, as those that a template renders do. Only the
// values whose text has changed are parsed. This is correct because the parser looks at nothing but the end of a value
// before it continues, and the texts are equal up to the next value that has changed.
import { deepFreeze } from '../../std/freeze.ts';
import { clone, type JsonValue, put } from '../../std/json.ts';
import { type Json, type Place, YamlError } from './cursor.ts';
import { readAgain, readPlaces, readYaml } from './read.ts';

export interface KnownText {
  readonly text: string;
  readonly value: Json;
  readonly places: readonly Place[];
  /** Where each map and list is. Set when the text is reused for the first time. */
  parents?: ReadonlyMap<Holder, Parent>;
}

type Holder = Place['holder'];
type Parent = Pick<Place, 'holder' | 'key'>;

const maxKnown = 8;
const maxLength = 40_000;

/**
 * Parses a text like `readYaml`. The result must not be changed: the parts that it shares with other results are frozen.
 * @param known the last texts with different structures, which this function updates
 */
export function readSimilar(text: string, known: KnownText[]): JsonValue {
  if (text.length > maxLength || text.startsWith('\ufeff')) return clone(readYaml(text) as JsonValue);
  for (const [i, entry] of known.entries()) {
    const changes = changesTo(entry, text);
    if (changes === undefined) continue;
    if (i > 0) known.unshift(...known.splice(i, 1));
    return withChanges(entry, changes);
  }
  const { value, places } = readPlaces(text);
  if (places !== undefined) known.unshift({ text, value, places });
  known.length = Math.min(known.length, maxKnown);
  return clone(value as JsonValue);
}

interface Change {
  readonly place: Place;
  readonly value: Json;
}

/** The values that differ; undefined if anything else does. */
function changesTo({ text: old, places }: KnownText, text: string): readonly Change[] | undefined {
  const changes: Change[] = [];
  let [from, to, next] = [0, 0, 0];
  for (;;) {
    const length = commonLength(old.slice(from), text.slice(to));
    [from, to] = [from + length, to + length];
    if (from === old.length && to === text.length) return changes;
    while ((places[next]?.end ?? from) < from) next++;
    const place = places[next++];
    // The character after a colon or a dash decides whether a value follows at all.
    if (place === undefined || from <= place.start) return undefined;
    const read = tryAgain(text, place, to - (from - place.start));
    if (read === undefined) return undefined;
    changes.push({ place, value: read.value });
    [from, to] = [place.end, read.end];
  }
}

/** The length of the common beginning. Comparing pieces is much faster than comparing each character. */
function commonLength(a: string, b: string): number {
  let length = 0;
  for (let step = 512; step >= 1; step /= 8)
    while (length + step <= a.length && a.slice(length, length + step) === b.slice(length, length + step))
      length += step;
  return length;
}

function tryAgain(text: string, place: Place, start: number): ReturnType<typeof readAgain> {
  try {
    return readAgain(text, place, start);
  } catch (error) {
    if (error instanceof YamlError) return undefined;
    throw error;
  }
}

/** Copies only the maps and lists that contain a change. */
function withChanges(known: KnownText, changes: readonly Change[]): JsonValue {
  known.parents ??= findParents(deepFreeze(known.value), new Map());
  const { parents, value: root } = known;
  const copies = new Map<Json, Holder>();
  const set = ({ holder, key }: Parent, value: Json): void => {
    const copy = copies.get(holder) ?? ((Array.isArray(holder) ? [...holder] : { ...holder }) as Holder);
    if (Array.isArray(copy)) copy[Number(key)] = value;
    else put(copy, String(key), value);
    if (copies.has(holder)) return;
    copies.set(holder, copy);
    const parent = parents.get(holder);
    if (parent !== undefined) set(parent, copy);
  };
  for (const { place, value } of changes) set(place, value);
  return (copies.get(root) ?? root) as JsonValue;
}

function findParents(value: Json, parents: Map<Holder, Parent>): Map<Holder, Parent> {
  if (typeof value !== 'object' || value === null) return parents;
  for (const [key, member] of Object.entries(value))
    if (typeof member === 'object' && member !== null)
      findParents(member, parents.set(member as Holder, { holder: value as Holder, key }));
  return parents;
}
