// Looks up the kinds of fairway.yml repeatedly. Their definitions can be installed after the server, or get other versions.
import type { FleetKind } from '../../core/rollout/fleet/index.ts';
import type { WatchedType } from '../../core/rollout/reach/index.ts';
import type { Cluster } from '../../ports/cluster.ts';
import type { Log } from '../../ports/log.ts';
import { findServedType, servedType } from './find-served-type.ts';
import { type Loop, startLoop } from './loop.ts';

interface Options {
  readonly cluster: Pick<Cluster, 'send'>;
  readonly log: Log;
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
      if (type === undefined || found.has(`${type.group}/${type.kind}`)) continue;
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
