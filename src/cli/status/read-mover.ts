// Reads the holds of a cluster and the state of its mover. A cluster may have neither, and an account may lack the right to read them.
import { type ClusterState, type MoverState, meshPath } from '../../core/progress/index.ts';
import { activeHolds, holdsPath } from '../../core/rollout/hold/index.ts';
import { escapeControls } from '../../core/std/escape-controls.ts';
import { asList, asObject, type JsonObject, objectAt } from '../../core/std/json.ts';
import { pluralize } from '../../core/std/pluralize.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { failedRead } from '../shared/list-objects.ts';
import { sendRequest } from '../shared/send-request.ts';

export async function readHoldsAndMover(
  cluster: ApiServer,
  nowMs: number,
  warn: (message: string) => void,
): Promise<Pick<ClusterState, 'holds' | 'mover'>> {
  const read = async (path: string, unknown: string): Promise<JsonObject | undefined> => {
    const { status, body } = await sendRequest(cluster, { method: 'GET', path });
    if (status === 200) return asObject(body);
    if (status === 404) return {};
    if (status !== 403) throw failedRead(path, status, body);
    warn(`${unknown} unknown: the account needs the right to read ${path}`);
    return undefined;
  };
  const holds = await read(holdsPath, 'the holds are');
  const { mover } = moverOf((await read(meshPath, 'the state of the mover is')) ?? {});
  warnOfGaps(mover, warn);
  return {
    ...(holds === undefined ? {} : { holds: activeHolds(asList(holds['items']), nowMs) }),
    ...(mover === undefined ? {} : { mover }),
  };
}

function warnOfGaps(mover: MoverState | undefined, warn: (message: string) => void): void {
  if (mover?.omittedStops !== undefined)
    warn(
      `the mover does not move ${pluralize(mover.omittedStops, 'more workload')}. The Mesh has no room for their names, so they are shown as moving. To find them, run \`kubectl get events -A --field-selector reason=ProxyMoveRefused\``,
    );
  if (mover?.machineError !== undefined)
    warn(
      `the mover's last pass over the virtual machines has failed, so some may not be counted: ${escapeControls(mover.machineError)}`,
    );
}

/** The API server has validated the Mesh. */
function moverOf(mesh: JsonObject): Pick<ClusterState, 'mover'> {
  const state: Partial<MoverState> = objectAt(objectAt(mesh, 'status'), 'mover');
  const { seenAt, waves = [], stops = [], ...rest } = state;
  const isPaused = objectAt(mesh, 'spec')['paused'] === true;
  return seenAt === undefined ? {} : { mover: { seenAt, waves, stops, ...rest, isPaused } };
}
