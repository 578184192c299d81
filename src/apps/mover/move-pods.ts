// Moves several pods of a namespace, some at the same time. The other pods of a workload wait for its trial, and do not begin if a pod fails.
// If another call takes over a pod, no further pod begins.
import { hasRunningBridge, isOver, type Pod, type Refusal, type Step } from '../../core/sidecar/handover/index.ts';
import { TransientError, UsageError } from '../../core/std/errors.ts';
import { podOwnerKey } from '../../core/workload/index.ts';
import { type MoveContext, type Outcome, type PodMove } from './move-context.ts';
import { movePod } from './move-pod.ts';
import { pause } from './pause.ts';
import { PodClient } from './pod-client.ts';
import { isResumed, podReader, readReplicaRefusal } from './replicas.ts';
import { readControllerRefusal } from './restart-obstacles.ts';

export interface PodToMove {
  readonly pod: Pod;
  readonly move: PodMove;
}

/** It is also `stopped` if the cluster refused a request or did not answer, or if Fairway has a bug. A later call continues. */
export type PodResult = Outcome | ({ readonly kind: 'skipped' } & Refusal);

export interface MovePodsOptions {
  /** The most pods that move at the same time. */
  readonly parallel: number;
  /** After an abort no further pod begins; those that have begun continue. */
  readonly signal: AbortSignal;
  /** Why a pod must not begin now; undefined if it may. */
  readonly readObstacle?: (move: PodMove) => Promise<string | undefined>;
  readonly onStep: (pod: string, step: Step) => void;
  readonly onResult: (pod: string, result: PodResult) => void;
}

const anyOwner = '*';

/** @throws the first unexpected error, after all pods that have begun are finished */
export async function movePods(
  context: MoveContext,
  pods: readonly PodToMove[],
  options: MovePodsOptions,
): Promise<void> {
  const queue = inOrder(pods);
  const state: State = { stops: new Map(), trials: new Set(), bugs: [] };
  const run = async (): Promise<void> => {
    for (let next = queue.shift(); next !== undefined; next = queue.shift())
      options.onResult(next.move.name, await moveInTurn(context, next, state, options));
  };
  await Promise.all(Array.from({ length: options.parallel }, run));
  if (state.bugs.length > 0) throw state.bugs[0];
}

interface State {
  /** Why no further pod of an owner begins. */
  readonly stops: Map<string, string>;
  /** The owners of the pods that are in their trial. */
  readonly trials: Set<string>;
  readonly bugs: unknown[];
}

/** The pods of an interrupted call come first, then one pod of each workload, because others may have to wait for them. */
function inOrder(pods: readonly PodToMove[]): PodToMove[] {
  const firsts = new Set(
    Array.from(Map.groupBy(pods, ({ pod }) => podOwnerKey(pod.metadata)).values(), ([first]) => first),
  );
  const rankOf = (each: PodToMove): number =>
    isResumed(each.pod, each.move) ? 0 : (hasRunningBridge(each.pod) ? 2 : 4) - Number(firsts.has(each));
  return pods.toSorted((a, b) => rankOf(a) - rankOf(b));
}

async function moveInTurn(
  context: MoveContext,
  { pod, move }: PodToMove,
  { stops, trials, bugs }: State,
  options: MovePodsOptions,
): Promise<PodResult> {
  const owner = podOwnerKey(pod.metadata);
  while (trials.has(owner) && move.isRescue !== true && !isResumed(pod, move)) await pause(context);
  const because = options.signal.aborted ? 'interrupted' : (stops.get(anyOwner) ?? stops.get(owner));
  if (because !== undefined) return { kind: 'skipped', because };
  const isTrial = !trials.has(owner) && context.proven.needsTrial(pod, move, context.nowMs());
  if (isTrial) trials.add(owner);
  const result = await moveOne(context, { pod, move }, options).catch((error: unknown) => stoppedBy(error, bugs));
  if (isTrial) trials.delete(owner);
  if (result.kind === 'failed' || (result.kind === 'stopped' && result.hasArrived !== true))
    stops.set(owner, `${move.name} failed`);
  if (result.kind === 'taken-over') stops.set(anyOwner, `another call has taken over ${move.name}`);
  return result;
}

async function moveOne(context: MoveContext, { pod, move }: PodToMove, options: MovePodsOptions): Promise<PodResult> {
  const obstacle = await options.readObstacle?.(move);
  if (obstacle !== undefined) return { kind: 'skipped', because: obstacle };
  const refusal =
    (await readReplicaRefusal(pod, move, podReader(context.cluster, move.namespace))) ??
    (await readLateRefusal(context, { pod, move }));
  if (refusal !== undefined) return { kind: 'skipped', ...refusal };
  return await movePod(context, { ...move, uid: pod.metadata.uid }, (step) => options.onStep(move.name, step));
}

/** The pod may have waited long since it was prepared. One that has ended or was deleted meanwhile is not refused. */
async function readLateRefusal(context: MoveContext, { pod, move }: PodToMove) {
  const refusal = await readControllerRefusal(context.cluster, pod, move, context.nowMs());
  if (refusal === undefined) return undefined;
  const present = await new PodClient(context, { ...move, uid: pod.metadata.uid }).read();
  return present === undefined || isOver(present) ? undefined : refusal;
}

/** Adds an unexpected error to `bugs`. */
function stoppedBy(error: unknown, bugs: unknown[]): PodResult {
  if (!(error instanceof UsageError || error instanceof TransientError)) bugs.push(error);
  return { kind: 'stopped', because: error instanceof Error ? error.message : String(error) };
}
