// The work of the leader: passes that begin moves, and the status of the Mesh.

import {
  isMeshPaused,
  isResumed,
  type MachineState,
  type Mesh,
  type MoverState,
  type Progress,
} from '../../../core/progress/index.ts';
import {
  endMove,
  firstSchedule,
  forgetFailures,
  type Move,
  type MoveResult,
  type MoveRules,
  markDraining,
  moverState,
  nextMoves,
  type Pending,
  passMs,
  recalledMoves,
  resultOfError,
  type Schedule,
} from '../../../core/progress/moves/index.ts';
import type { Way } from '../../../core/rollout/fleet/index.ts';
import { TransientError } from '../../../core/std/errors.ts';
import { withoutUndefined } from '../../../core/std/json.ts';
import { fenced } from '../leadership.ts';
import { readOrCreateMesh, writeMoverState, writeStatus } from './mesh.ts';
import { PodMover, type PodMoverContext } from './pod-mover.ts';
import { logFields, type ReportContext, reportMove } from './report.ts';

export interface LeadContext extends PodMoverContext, Omit<ReportContext, 'cluster'> {
  readonly readPending: (rules: MoveRules) => Promise<readonly Pending[]>;
  readonly readRules: () => Omit<MoveRules, 'isPaused'>;
  readonly readProgress: (mover: MoverState & { readonly isPaused: boolean }) => Promise<Progress>;
  /** From the last pass over the virtual machines. Before the first one it is empty, and the fields of the Mesh stay. */
  readonly machineState?: (() => MachineState) | undefined;
  /** Finishes interrupted moves whose pods have ended, which the watch does not show. */
  readonly cleanUp: (context: PodMoverContext) => Promise<void>;
}

/** Resolves after `leadership` has aborted. The requests of `context` must be `fenced`, because the next leader continues the moves. */
export async function leadPods(context: LeadContext, leadership: AbortSignal): Promise<void> {
  const own = { ...context, sleep: fenced(context.sleep, leadership) };
  const leader = new Leader(own, leadership);
  const repeat = async (work: () => Promise<void>, everyMs: number, failure: string): Promise<void> => {
    for (let dueMs = 0; !leadership.aborted; await context.sleep(passMs)) {
      if (context.nowMs() < dueMs) continue;
      dueMs = context.nowMs() + everyMs;
      await work().catch((error: unknown) => {
        if (leadership.aborted) return;
        dueMs = context.nowMs() + retryMs;
        context.metrics.countFailedPass();
        context.log.error({ err: error }, failure);
      });
    }
  };
  await Promise.all([
    repeat(() => leader.pass(), 0, 'no move can begin'),
    repeat(() => leader.measure(), 0, 'cannot read the progress'),
    repeat(() => leader.publish(), 0, 'cannot write the status of the Mesh'),
    repeat(() => context.cleanUp(own), 600_000, 'cannot clean up after interrupted moves'),
  ]);
}

const retryMs = 10_000;
const heartbeatMs = 30_000;
/** After readings have failed for this long, the old progress is removed from the Mesh, so that it cannot say `Complete`. */
const staleMs = 60_000;

class Leader {
  readonly #context: LeadContext;
  readonly #leadership: AbortSignal;
  readonly #mover: PodMover;
  readonly #running = new WeakMap<Move, AbortController>();
  /** Undefined before the first pass. */
  #state: { readonly mesh: Mesh; readonly passedMs: number; schedule: Schedule } | undefined;
  #measured: { readonly progress: Progress; readonly againMs: number } | undefined;
  #failingSinceMs: number | undefined;
  #published = { text: '', atMs: 0 };

  constructor(context: LeadContext, leadership: AbortSignal) {
    this.#context = context;
    this.#leadership = leadership;
    this.#mover = new PodMover(context);
  }

  async pass(): Promise<void> {
    const { cluster, readPending, readRules, nowMs } = this.#context;
    const mesh = await readOrCreateMesh(cluster);
    const rules = { ...readRules(), isPaused: isMeshPaused(mesh) };
    const pending = await readPending(rules);
    this.#mover.secondWay.keepOnly(pending);
    const [schedule, moves] = nextMoves(rules, this.#scheduleFor(mesh), pending, nowMs());
    this.#state = { mesh, schedule, passedMs: nowMs() };
    for (const move of recalledMoves(schedule, pending))
      this.#running.get(move)?.abort('a hold or a rollback has stopped it');
    for (const move of moves) void this.#run(move, rules);
  }

  #scheduleFor(mesh: Mesh): Schedule {
    const { schedule = firstSchedule(mesh.status?.mover, this.#context.nowMs()), mesh: seen } = this.#state ?? {};
    const wasDeleted = seen !== undefined && seen.metadata.uid !== mesh.metadata.uid;
    if (!wasDeleted && !isResumed(mesh, seen?.metadata.generation)) return schedule;
    this.#mover.secondWay.keepOnly([]);
    return { ...forgetFailures(schedule), ...(wasDeleted && { waves: [] }) };
  }

  async #run(move: Move, { fleet }: MoveRules): Promise<void> {
    const { log, nowMs } = this.#context;
    log.info(logFields(move), 'move begins');
    const onDraining = (isDraining: boolean): void => {
      if (this.#state !== undefined) this.#state.schedule = markDraining(this.#state.schedule, move, isDraining);
    };
    const stop = new AbortController();
    this.#running.set(move, stop);
    const result = await this.#mover
      .move(move, { ...fleet.mover, onDraining, signal: stop.signal })
      .catch((error: unknown): MoveResult => this.#resultOf(error, move, fleet.mover.ways));
    if (this.#state !== undefined) this.#state.schedule = endMove(this.#state.schedule, move, result, nowMs());
    await reportMove(this.#context, move, result);
  }

  /** An error that lasts becomes a refusal, so that the status shows it. This includes bugs. */
  #resultOf(error: unknown, move: Move, [way = 'in-place']: readonly Way[]): MoveResult {
    const isFailedRequest = error instanceof TransientError;
    const isStopped = this.#leadership.aborted || this.#running.get(move)?.signal.aborted;
    const because = isFailedRequest ? error.message : String(error);
    if ((isStopped && !isFailedRequest) || this.#state === undefined) return { kind: 'later', because };
    if (!isFailedRequest) this.#context.log.error({ ...logFields(move), err: error }, 'unexpected error in a move');
    return resultOfError(this.#state.schedule, move, { way, because }, this.#context.nowMs());
  }

  /** It lists all workloads, so it takes at most a twentieth of the time. */
  async measure(): Promise<void> {
    const { readProgress, nowMs } = this.#context;
    const beganMs = nowMs();
    if (this.#state === undefined || beganMs < (this.#measured?.againMs ?? 0)) return;
    const { schedule, mesh, passedMs } = this.#state;
    const progress = await readProgress({
      ...this.#saved(schedule, passedMs),
      stops: schedule.stops,
      isPaused: isMeshPaused(mesh),
    }).catch((error: unknown) => {
      this.#failingSinceMs ??= beganMs;
      throw error;
    });
    this.#failingSinceMs = undefined;
    this.#measured = { progress, againMs: beganMs + Math.max(retryMs, 20 * (nowMs() - beganMs)) };
  }

  #saved(schedule: Schedule, nowMs: number): MoverState {
    const found = this.#context.machineState?.();
    const known = found ? { ...this.#state?.mesh.status?.mover, ...found } : {};
    const { stuckGroups, machineWaves, unregistered, updating, machineError } = known;
    const machines = withoutUndefined({ stuckGroups, machineWaves, unregistered, updating, machineError });
    return { ...moverState(schedule, nowMs), ...machines };
  }

  /** Writes the stops even without a progress, because Krispr needs them while a list fails or is slow. */
  async publish(): Promise<void> {
    if (this.#state === undefined) return;
    const { cluster, metrics } = this.#context;
    const { schedule, mesh, passedMs } = this.#state;
    const { generation, uid } = mesh.metadata;
    const isStale = passedMs - (this.#failingSinceMs ?? passedMs) >= staleMs;
    const progress = isStale ? undefined : this.#measured?.progress;
    const text = JSON.stringify([progress, isStale, this.#saved(schedule, 0), generation, uid]);
    if (text === this.#published.text && passedMs - this.#published.atMs < heartbeatMs) return;
    const mover = this.#saved(schedule, passedMs);
    const state = { mover, generation, previous: mesh.status, isPaused: isMeshPaused(mesh), nowMs: passedMs };
    if (progress === undefined) await writeMoverState(cluster, state, isStale ? 'remove' : 'keep');
    else {
      await writeStatus(cluster, { ...state, progress });
      metrics.observe({ ...state, progress });
    }
    this.#published = { text, atMs: passedMs };
  }
}
