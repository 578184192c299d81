// Combines all observations of a moving pod into the facts from which its next step follows.
import {
  type Began,
  earlierFailure,
  endOfBridge,
  type HandoverFacts,
  isDeleted,
  notReadyWithNew,
  type Pod,
  passingFailure,
} from '../../core/sidecar/handover/index.ts';
import { AgentCheck, type AgentVerdict } from './agent-check.ts';
import { DefectCheck } from './defect-check.ts';
import { type MoveContext, type Outcome, outcomeOfEnd, type PodMove } from './move-context.ts';
import { Observer, type PodPorts } from './observe.ts';
import { Readiness } from './readiness.ts';

interface Call {
  /** The last bridge that this call has started. */
  readonly started: string | undefined;
  readonly began: Began;
}

/** A longer time between two observations is an interruption. */
const interruptionMs = 5000;

export class PodWatch {
  readonly #observer: Observer;
  readonly #readiness: Readiness;
  readonly #agents: AgentCheck;
  readonly #defects: DefectCheck;
  /** The first reason why the new proxy has failed. Later observations no longer show it. */
  #failed: string | undefined;
  readonly #move: PodMove;
  readonly #nowMs: () => number;
  /** The end of the last observation. */
  #observedAtMs: number | undefined;
  #resumedAtMs: number | undefined;

  constructor(ports: PodPorts, context: MoveContext, move: PodMove) {
    this.#move = move;
    this.#failed = move.failure;
    this.#nowMs = context.nowMs;
    this.#observer = new Observer(ports, move.destination, context.nowMs);
    this.#readiness = new Readiness(context, move);
    this.#agents = new AgentCheck(ports, move);
    this.#defects = new DefectCheck(ports, move, context.onDefect);
  }

  async observe(pod: Pod, call: Call): Promise<HandoverFacts> {
    const { own: observed, bridges: all, failedPullMs } = await this.#observer.observe(pod);
    // A bridge of an earlier call whose image cannot be pulled stays listed. It is not needed, because each call can start its own.
    const effective = all.filter(({ name, problem }) => problem === undefined || name === call.started);
    const { own, bridges: answering } = await this.#agents.check(pod, { own: observed, bridges: effective });
    const bridges = await Promise.all(
      answering.map((each) => this.#defects.check(each, own, answering, pod.metadata.labels)),
    );
    const seen = {
      own: await this.#defects.checkOwn(own, bridges),
      bridges,
      readiness: this.#readiness.observe(pod, { own, bridges }),
    };
    this.#failed ??= passingFailure(seen) ?? (this.#move.continuesUpgrade ? earlierFailure(seen) : undefined);
    return { ...seen, failedPullMs, resumedMs: this.#resumedMs(), failure: this.#failed ?? unexpectedEnd(pod, call) };
  }

  #resumedMs(): number | undefined {
    const nowMs = this.#nowMs();
    if (nowMs - (this.#observedAtMs ?? nowMs) >= interruptionMs) this.#resumedAtMs = nowMs;
    this.#observedAtMs = nowMs;
    return this.#resumedAtMs === undefined ? undefined : nowMs - this.#resumedAtMs;
  }

  /** A bridge can keep the pod ready only if its agent works. */
  judgeAgent(): AgentVerdict {
    return this.#agents.judge();
  }

  /** A scale-down deletes pods that are not ready first. Without a failure, the next pod would follow. */
  outcomeOfEnd(pod: Pod | undefined): Outcome {
    const failure = this.#failed ?? (this.#readiness.isFailing ? notReadyWithNew : undefined);
    if (failure === undefined || this.#move.isRescue || (pod !== undefined && !isDeleted(pod)))
      return outcomeOfEnd(pod);
    return { kind: 'stopped', because: `${failure}. The pod was then deleted`, isFinal: true, wasDeleted: true };
  }

  fail(because: string): void {
    this.#failed ??= because;
  }
}

/** Why the bridge of this call has ended although nothing ended it. */
function unexpectedEnd(pod: Pod, { started, began }: Call): string | undefined {
  const end = started === undefined || began.has(`end ${started}`) ? undefined : endOfBridge(pod, started);
  return end && began.has('forbid-start') ? `${end}. Its image has probably arrived too late; repeat the move` : end;
}
