// A hold keeps a namespace on a revision for some time, whatever rollouts.yml says. It is a ConfigMap in that namespace.
import { cutText } from '../../std/cut-text.ts';
import { detachText } from '../../std/detach.ts';
import { dayMs } from '../../std/duration.ts';
import { asObject, objectAt, textAt } from '../../std/json.ts';
import { maxRevisionLength, revisionNameProblem } from '../../std/revision-name.ts';
import { formatRfc3339, parseRfc3339, parseTimestamp } from '../../std/rfc3339.ts';

export const holdName = 'fairway-hold';
/** Lists the holds of all namespaces. RBAC can allow this without allowing other ConfigMaps. */
export const holdsPath = `/api/v1/configmaps?fieldSelector=metadata.name%3D${holdName}`;
/** Counted from the creation of the ConfigMap, which is the only time that its author cannot choose. */
export const maxHoldDays = 30;
export const maxReasonLength = 200;

export interface Hold {
  readonly namespace: string;
  readonly revision: string;
  readonly untilMs: number;
  readonly because: string;
}

/** A ConfigMap with the name of a hold that has no effect. */
export interface InvalidHold {
  readonly namespace: string;
  readonly problem: string;
}

/** The valid holds that have not expired, by namespace. */
export function activeHolds(configMaps: readonly unknown[], nowMs: number): ReadonlyMap<string, Hold> {
  const holds = configMaps.map(parseHold).flatMap((each) => ('problem' in each ? [] : each));
  return new Map(holds.filter((hold) => isActive(hold, nowMs)).map((hold) => [hold.namespace, hold]));
}

export function isActive({ untilMs }: Hold, nowMs: number): boolean {
  return nowMs < untilMs;
}

/** Every owner of a namespace can write this ConfigMap, so the result is small and has no control characters. */
export function parseHold(configMap: unknown): Hold | InvalidHold {
  const [metadata, data] = [objectAt(asObject(configMap), 'metadata'), objectAt(asObject(configMap), 'data')];
  const namespace = textAt(metadata, 'namespace') ?? '';
  const [revision = '', untilMs] = [textAt(data, 'revision'), parseRfc3339(textAt(data, 'until') ?? '')];
  if (textAt(metadata, 'deletionTimestamp') !== undefined) return { namespace, problem: 'it is being deleted' };
  // The check of a name of 1 MiB would delay reviews. What is cut here is too long in any case.
  if (revisionNameProblem(revision.slice(0, maxRevisionLength + 1)) !== undefined)
    return { namespace, problem: 'data.revision is not the name of a revision' };
  if (untilMs === undefined) return { namespace, problem: 'data.until is not a time such as 2027-01-09T12:00:00Z' };
  const reason = cutText(textAt(data, 'because') ?? '', maxReasonLength);
  const because = detachText(reason.replace(/[\p{C}\p{Z}]/gu, ' '));
  return { namespace, revision, untilMs: Math.min(untilMs, latestEndMs(configMap)), because };
}

/** When a hold in this ConfigMap ends at the latest. Only objects that are not from a cluster have no limit. */
export function latestEndMs(configMap: unknown): number {
  const createdMs = parseTimestamp(objectAt(asObject(configMap), 'metadata')['creationTimestamp']);
  return (createdMs ?? Number.POSITIVE_INFINITY) + maxHoldDays * dayMs;
}

export function holdConfigMap(hold: Hold): object {
  const { namespace, revision, because } = hold;
  const data = { revision, until: untilText(hold), because };
  return { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: holdName, namespace }, data };
}

export function describeHold(hold: Hold): string {
  return `namespace ${hold.namespace} is held on ${hold.revision} until ${untilText(hold)}`;
}

export function untilText({ untilMs }: Hold): string {
  return formatRfc3339(untilMs);
}

export function releaseCommand(namespace: string): string {
  return `fairway hold release -n ${namespace}`;
}
