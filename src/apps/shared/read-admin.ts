// Finds names in the answers of Envoy's admin API, with limited memory.
import { detachText } from '../../core/std/detach.ts';

/** Passes the body of a path on Envoy's admin port in whole lines; nothing for 404. Rejects if Envoy does not answer. */
export type ReadAdmin = (path: string, onLines: (text: string) => void) => Promise<void>;

export interface Proxies {
  readonly old: ReadAdmin;
  readonly fresh: ReadAdmin;
  /** The new proxy is in a pod that replaces the old one. */
  readonly areOfTwoPods?: boolean;
  /** The change is a way back, a rollback or a hold. */
  readonly isRescue?: boolean | undefined;
  /** The user accepts that a gateway loses ports and hosts on its way back. A proxy whose istiod is down still has the deleted ones. */
  readonly mayLoseHosts?: boolean | undefined;
}

/** A path on the admin port, and a pattern whose group finds names in its answer. Without `^` it can be slow for a long line. */
export type Query = readonly [path: string, names: RegExp];

export const counted = (filter: string): Query => [
  `/stats?usedonly&filter=${encodeURIComponent(filter)}`,
  new RegExp(`^(${filter}): [1-9]`, 'gm'),
];
export const nameField = /^ *"name": "(.{1,256})",?$/gm;
/** RE2 cannot negate a pattern. These are names without `_`, without `.` and `:`, without a final digit, or with a character that no address has. */
const notAddresses = ['[^|_]*', '[^|.:]*', '[^|]*\\D', '[^|]*[^|_.:0-9a-f][^|]*'].join('|');
/** Envoy copies all resources that match, of every type. This omits Istio's clusters (`a|80||b`) and listeners (`0.0.0.0_80`). */
export const others = `&name_regex=${encodeURIComponent(notAddresses)}`;
export const dumped = (resource: string, mask: string, filter = others): Query => [
  `/config_dump?resource=${resource}&mask=${mask}${filter}`,
  nameField,
];

export const activeClusters = dumped('dynamic_active_clusters', 'cluster.name', '');

/** The ports of listeners for all addresses. */
export const wildcardPorts: Query = ['/listeners', /^.{1,256}?::(?:0\.0\.0\.0|\[::\]):(\d{1,5})$/gm];

/** Patterns have this many names, because Istio limits them to 32,768 instructions. */
export const namesAtOnce = 50;

/** The query parameter that limits a dump to these names. */
export function onlyNames(names: readonly string[]): string {
  const pattern = names.map((name) => name.replace(/[$()*+.?[\\\]^{|}]/g, '\\$&')).join('|');
  return `&name_regex=${encodeURIComponent(pattern)}`;
}

/** Treats a failed request as an empty answer. */
export function lenient(read: ReadAdmin): ReadAdmin {
  return (path, onLines) => read(path, onLines).catch(() => undefined);
}

export const has = async (read: ReadAdmin, query: Query): Promise<boolean> => (await namesOf(read, query)).size > 0;

export const isSidecar = (read: ReadAdmin): Promise<boolean> =>
  has(read, ['/listeners', /^(virtual(?:In|Out)bound)::/gm]);

/** The pod is not trusted, and many pods move at the same time. */
const [maxNames, maxCharacters] = [20_000, 2 ** 19];

export async function namesOf(read: ReadAdmin, query: Query): Promise<ReadonlySet<string>> {
  const names = new Set<string>();
  let characters = 0;
  await scan(read, query, (name) => {
    if (names.has(name) || names.size >= maxNames || characters >= maxCharacters) return;
    characters += name.length;
    names.add(detachText(name));
  });
  return names;
}

/** The names that are not in the answer. Without names, it sends no request. */
export async function without(names: ReadonlySet<string>, read: ReadAdmin, query: Query): Promise<ReadonlySet<string>> {
  const left = new Set(names);
  if (left.size > 0) await scan(read, query, (name) => left.delete(name));
  return left;
}

/**
 * The first name that only the old proxy has.
 * @param names those to look for. Default: all that the old proxy has
 */
export async function findLost({ old, fresh }: Proxies, query: Query, names?: ReadonlySet<string>) {
  const missing = await without(names ?? (await namesOf(old, query)), fresh, query);
  // It may have been deleted, or have arrived, since the first request.
  const [name] = await without(missing.difference(await without(missing, old, query)), fresh, query);
  return name;
}

/** Filters an answer. It keeps a line that matches `names` if `marker` comes before the next such line. `names` must match whole lines. */
export function followedBy(read: ReadAdmin, names: RegExp, marker: RegExp): ReadAdmin {
  const either = new RegExp(`(${names.source})|${marker.source}`, 'gm');
  return (path, onLines) => {
    let last = '';
    return read(path, (text) => {
      for (const [, line] of text.matchAll(either)) {
        // Each line is passed only once, because a hostile proxy can send a long one and many markers.
        if (line === undefined && last !== '') onLines(last);
        last = line ?? '';
      }
    });
  };
}

export async function scan(read: ReadAdmin, [path, names]: Query, onName: (name: string) => unknown): Promise<void> {
  await read(path, (text) => {
    for (const [, name = ''] of text.matchAll(names)) onName(name);
  });
}
