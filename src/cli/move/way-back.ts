// The command that takes a move back, in the same cluster and for the same workloads.
import { shellWord } from '../../core/std/shell-flag.ts';
import { revisionKey } from '../../core/workload/index.ts';
import { ruleFlags, withAccess } from '../shared/with-access.ts';
import type { MoveFlags } from './flags.ts';

/** What the command line has chosen. */
export interface Choice extends Partial<MoveFlags> {
  readonly workloads?: readonly string[];
}

export function wayBack(namespace: string, choice: Choice, movedPods: readonly string[]): string {
  const { workloads = [], selector } = choice;
  // The move has changed this label, so the selector would now choose other pods.
  const chosen =
    selector?.includes(revisionKey) === true
      ? movedPods.map((pod) => `pod/${pod}`).sort()
      : [...workloads, ...(selector === undefined ? [] : ['-l', selector])];
  const words = ['-n', namespace, ...chosen, '--back'].map(shellWord).join(' ');
  return `${withAccess('fairway move', choice)} ${words}${ruleFlags(choice)}`;
}
