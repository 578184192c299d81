// What changes for the sidecars of pods besides their revision: their kind and their settings.
import { withoutUndefined } from '../../std/json.ts';
import type { Fleet } from '../fleet/index.ts';
import { type Inventory, resolveTag } from '../inventory/index.ts';
import type { Move } from './moves.ts';
import { changesToSidecars } from './native.ts';

export interface OtherSettings {
  readonly from: string;
  readonly to: string;
  readonly settings: readonly string[];
}

export function sidecarChanges(changes: readonly Pick<Move, 'from' | 'to'>[], fleet: Fleet, inventory: Inventory) {
  return {
    nativeSidecars: changesToSidecars('native', changes, fleet),
    classicSidecars: changesToSidecars('classic', changes, fleet),
    ...withoutUndefined({ otherSettings: otherSettingsOf(changes, inventory) }),
  };
}

/** One for each pair of revisions; undefined if there are none. */
function otherSettingsOf(
  moves: readonly Pick<Move, 'from' | 'to'>[],
  { revisions }: Inventory,
): readonly OtherSettings[] | undefined {
  const found = [...(revisions ?? [])].flatMap(([to, { differsFrom = {} }]) =>
    Object.entries(differsFrom).map(([from, settings]) => ({ from, to, settings })),
  );
  const behind = (label = ''): string => resolveTag(label, revisions);
  const used = found.filter(({ from, to }) =>
    moves.some((move) => behind(move.from) === from && behind(move.to) === to),
  );
  return used.length === 0 ? undefined : used;
}
