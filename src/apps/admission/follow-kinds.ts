// Looks up the kinds of fairway.yml until the cluster serves them. Their definitions can be installed after the server.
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
  const missing = new Set<FleetKind>();
  const take = (kind: FleetKind, type: WatchedType | undefined): void => {
    if (type !== undefined && missing.delete(kind)) onServed(type);
  };
  const retry = async (): Promise<void> => {
    for (const kind of missing) take(kind, await servedType(kind, cluster).catch(() => undefined));
  };
  const set = async (kinds: readonly FleetKind[]): Promise<void> => {
    missing.clear();
    for (const kind of kinds) missing.add(kind);
    for (const kind of kinds) take(kind, await findServedType(kind, { cluster, log }));
  };
  return { ...startLoop(retry, { intervalMs: 30_000 }, () => {}), set };
}
