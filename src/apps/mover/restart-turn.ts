// Asks whether a pod may restart its proxy now, also if another call asks for another replica in the same moment.
import { isRecentlyAnnounced, type Pod, recordOf } from '../../core/sidecar/handover/index.ts';
import type { PodWatch } from './pod-watch.ts';
import type { Permission } from './restart-gate.ts';

export interface Turn {
  readonly permission: Permission;
  /** With the record that it has now. */
  readonly pod: Pod;
}

interface Steps {
  readonly enter: (pod: Pod) => Promise<Permission>;
  /** Writes or removes the announcement, and returns the changed pod. */
  readonly announce: (pod: Pod, isWanted: boolean) => Promise<Pod>;
  readonly judgeAgent: PodWatch['judgeAgent'];
  readonly nowMs: () => number;
}

/** The pod must not stay on a bridge whose agent has failed, or may never get ready. */
export async function askForTurn(before: Pod, steps: Steps): Promise<Turn> {
  const turn = await askTwice(before, steps);
  const agent = 'because' in turn.permission ? steps.judgeAgent() : 'works';
  if (agent === 'works') return turn;
  const until = 'the agent of the new proxy is ready';
  return { ...turn, permission: agent === 'unknown' ? { kind: 'later', until } : { kind: 'now' } };
}

/** A call announces the restart in its pod, and then reads the other pods again. So at least one of two calls sees the other. */
async function askTwice(before: Pod, { enter, announce, nowMs }: Steps): Promise<Turn> {
  const first = await enter(before);
  const mustAnnounce = first.kind === 'now' && first.isContested === true && !isRecentlyAnnounced(before, nowMs());
  const pod = mustAnnounce ? await announce(before, true) : before;
  const permission = mustAnnounce ? await enter(pod) : first;
  if (permission.kind === 'now' || recordOf(pod)?.announcedMs === undefined) return { permission, pod };
  // If both see each other, the pod with the first name keeps its announcement, and restarts first.
  const isFirst = permission.kind === 'later' && pod.metadata.name < (permission.busy ?? '');
  return { permission, pod: isFirst ? pod : await announce(pod, false) };
}
