// Looks up the kinds of fairway.yml repeatedly. Their definitions can be installed after the server, or get other versions.
import type { OwnerIndex } from '../../core/admission/review/index.ts';
import type { FleetKind } from '../../core/rollout/fleet/index.ts';
import type { WatchedType } from '../../core/rollout/reach/index.ts';
import type { Cluster, Follower, Resource } from '../../ports/cluster.ts';
import type { Log } from '../../ports/log.ts';
import { findServedType, servedType } from './find-served-type.ts';
import { type Loop, startLoop } from './loop.ts';

interface Access {
  readonly cluster: Pick<Cluster, 'send'>;
  readonly log: Log;
}

interface Options extends Access {
  /** Can get the same type several times. */
  readonly onServed: (type: WatchedType) => void;
}

export interface FollowedKinds extends Loop {
  readonly set: (kinds: readonly FleetKind[]) => Promise<void>;
}

export function followKinds({ cluster, log, onServed }: Options): FollowedKinds {
  let all: readonly FleetKind[] = [];
  const lookUp = async (find: (kind: FleetKind) => Promise<WatchedType | undefined>): Promise<void> => {
    // fairway.yml can list a kind with several versions. One watch gets all its objects.
    const found = new Set<string>();
    for (const kind of all) {
      const type = await find(kind);
      if (type === undefined || !all.includes(kind) || found.has(`${type.group}/${type.kind}`)) continue;
      found.add(`${type.group}/${type.kind}`);
      onServed(type);
    }
  };
  const repeat = () => lookUp((kind) => servedType(kind, cluster).catch(() => undefined));
  const set = async (kinds: readonly FleetKind[]): Promise<void> => {
    all = kinds;
    await lookUp((kind) => findServedType(kind, { cluster, log }));
  };
  return { ...startLoop(repeat, { intervalMs: 30_000 }, () => {}), set };
}

interface Watches {
  /** All watches of the server, by `keyOf`. */
  readonly followings: Map<string, Follower>;
  readonly index: OwnerIndex;
  readonly follow: (type: WatchedType) => void;
}

/** The watches of the kinds of fairway.yml. The watch of a removed kind ends, because the server loses its right to read it. */
export function watchKinds({ cluster, log }: Access, { followings, index, follow }: Watches) {
  const types = new Map<string, WatchedType>();
  const drop = (type: WatchedType): void => {
    followings.get(keyOf(type))?.stop();
    for (const map of [followings, types]) map.delete(keyOf(type));
    index.unwatch(type);
  };
  const onServed = (type: WatchedType): void => {
    const known = types.get(keyOf(type));
    if (known === undefined ? followings.has(keyOf(type)) : known.version === type.version) return;
    if (known !== undefined) drop(known);
    index.watch(type);
    follow(type);
    types.set(keyOf(type), type);
  };
  const kinds = followKinds({ cluster, log, onServed });
  const set = (listed: readonly FleetKind[]): Promise<void> => {
    for (const type of [...types.values()].filter((each) => !isListed(each, listed))) drop(type);
    return kinds.set(listed);
  };
  const synced = () =>
    [...types].flatMap(([key, { group, kind }]) => (followings.get(key)?.synced() ? `${group}/${kind}` : []));
  return { stop: kinds.stop, set, synced };
}

function isListed({ group, kind }: WatchedType, listed: readonly FleetKind[]): boolean {
  return listed.some((each) => each.kind === kind && each.apiVersion.split('/')[0] === group);
}

export function keyOf({ plural, group }: Resource): string {
  return `${plural}.${group}`;
}
