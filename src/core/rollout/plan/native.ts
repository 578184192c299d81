// Whether an upgrade changes the kind of sidecar, and so how pods start and end.
import { isNativeByDefault } from '../../workload/index.ts';
import { commonKubernetesMinor, type Fleet, proxyVersions } from '../fleet/index.ts';
import type { Move } from './moves.ts';

/** Whether some pods get the other kind. A revision with an unknown version may be classic. False if the nodes of the fleet are too old. */
export function changesToSidecars(
  kind: 'native' | 'classic',
  moves: readonly Pick<Move, 'from' | 'to'>[],
  fleet: Fleet,
): boolean {
  const wanted = kind === 'native';
  const { versionOf } = proxyVersions(fleet);
  const isNative = (revision = ''): boolean | undefined => {
    const version = versionOf(revision);
    return version === undefined ? undefined : isNativeByDefault(version, commonKubernetesMinor(fleet));
  };
  const changes = moves.filter(({ to }) => to !== undefined);
  return [...Map.groupBy(changes, ({ to }) => to)].some(
    ([to, some]) =>
      (isNative(to) ?? false) === wanted &&
      [...new Set(some.map(({ from }) => from))].some(
        (from) => from !== undefined && (isNative(from) ?? false) !== wanted,
      ),
  );
}
