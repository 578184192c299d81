// What `fairway doctor` reports about holds.
import type { Problem } from '../../std/errors.ts';
import { describeHold, holdName, isActive, parseHold, releaseCommand } from './hold.ts';
import { type RevisionFacts, whyIgnored } from './wanted-revision.ts';

interface HoldFacts extends RevisionFacts {
  /** The revision that the label of a namespace gives all its pods, after tags are resolved. */
  readonly labelledRevisionOf?: (namespace: string) => string | undefined;
}

/** One warning for each hold that has not expired. */
export function holdFindings(configMaps: readonly unknown[], facts: HoldFacts, nowMs: number): readonly Problem[] {
  return configMaps.map(parseHold).flatMap((hold) => {
    const path = hold.namespace;
    const warning = { severity: 'warning', path, hint: `to end it: ${releaseCommand(path)}` } as const;
    const ignored = (why: string): Problem => ({
      ...warning,
      code: 'hold-ignored',
      message: `the ConfigMap ${holdName} has no effect: ${why}`,
    });
    if ('problem' in hold) return ignored(hold.problem);
    if (!isActive(hold, nowMs)) return [];
    const why = whyIgnored(hold, facts);
    if (why !== undefined) return ignored(why);
    const labelled = facts.labelledRevisionOf?.(path) ?? hold.revision;
    if (labelled !== hold.revision) return ignored(`the label of the namespace gives new pods ${labelled}`);
    return { ...warning, code: 'held', message: `${describeHold(hold)}: ${hold.because || 'no reason is given'}` };
  });
}
