// A hold keeps a namespace on a revision for some time, whatever rollouts.yml says. It is a ConfigMap in that namespace.
import { asObject, objectAt, textAt } from '../../std/json.ts';
import { parseRfc3339 } from '../../std/rfc3339.ts';

export const holdName = 'fairway-hold';
/** Lists the holds of all namespaces. RBAC can allow this without allowing other ConfigMaps. */
export const holdsPath = `/api/v1/configmaps?fieldSelector=metadata.name%3D${holdName}`;

export interface Hold {
  readonly namespace: string;
  readonly revision: string;
  readonly untilMs: number;
  readonly because: string;
}

/** The valid holds that have not expired, by namespace. */
export function activeHolds(configMaps: readonly unknown[], nowMs: number): ReadonlyMap<string, Hold> {
  const holds = configMaps.flatMap((each) => holdOf(each) ?? []);
  return new Map(holds.filter(({ untilMs }) => nowMs < untilMs).map((hold) => [hold.namespace, hold]));
}

function holdOf(configMap: unknown): Hold | undefined {
  const data = objectAt(asObject(configMap), 'data');
  const namespace = textAt(objectAt(asObject(configMap), 'metadata'), 'namespace');
  const [revision, untilMs] = [textAt(data, 'revision'), parseRfc3339(textAt(data, 'until') ?? '')];
  if (namespace === undefined || revision === undefined || untilMs === undefined) return undefined;
  return { namespace, revision, untilMs, because: textAt(data, 'because') ?? '' };
}
