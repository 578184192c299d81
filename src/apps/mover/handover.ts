// Observes a pod that moves, and performs the next step of its handover.
import {
  type HandoverFacts,
  type HandoverPolicy,
  hasApplicationFailed,
  hasApplicationSucceeded,
  isOver,
  isProxyLeftOver,
  nextStep,
  type Pod,
  type ProxyFacts,
  proxyName,
  proxyOf,
  publicationStep,
  recordOf,
  restartFailure,
  type Step,
  stepKey,
  trialMarks,
} from '../../core/sidecar/handover/index.ts';
import { Claim } from './claim.ts';
import type { MoveContext, Outcome, PodMove } from './move-context.ts';
import { pause } from './pause.ts';
import { PodChanges } from './pod-changes.ts';
import { PodClient } from './pod-client.ts';
import { PodWatch } from './pod-watch.ts';
import { quit } from './proxy-requests.ts';
import { askForTurn, type Turn } from './restart-turn.ts';

export class Handover {
  readonly #context: MoveContext;
  readonly #move: PodMove;
  readonly #pod: PodClient;
  readonly #claim: Claim;
  readonly #changes: PodChanges;
  readonly #watch: PodWatch;
  readonly #began = new Map<string, number>();
  /** The last step, if it has failed, and the pod as it was before that step. */
  #failed: { readonly step: Step; readonly pod: Pod } | undefined;
  #trialMs: number | undefined;
  /** If a pod fails before its move begins, the new proxy cannot be the cause. */
  #wasMoving = false;
  #wasClosed = false;
  #hasReachedRestart = false;

  constructor(context: MoveContext, move: PodMove) {
    this.#context = context;
    this.#move = move;
    this.#pod = new PodClient(context, move);
    this.#claim = new Claim(this.#pod, context.nowMs);
    const renewingClient = new PodClient(context, move, () => this.#claim.renew());
    this.#changes = new PodChanges(renewingClient, this.#claim, move, context.nowMs);
    this.#watch = new PodWatch((...request) => this.#pod.request(...request), context, move);
    this.#began.set('call', context.nowMs());
  }

  /** One observation and one step. Returns the outcome at the end. */
  async advance(onStep: (step: Step) => void): Promise<Outcome | undefined> {
    const { gate } = this.#context;
    const pod = await this.#pod.read();
    if (pod === undefined || isOver(pod)) return this.#wasMoving ? this.#watch.outcomeOfEnd(pod) : { kind: 'gone' };
    // The application of a Job ends its proxy with one request, which is lost during the restart. Any call may repeat it, so it needs no claim.
    if ((this.#began.has('restart') || recordOf(pod)?.restartedMs) && isProxyLeftOver(pod)) await quit(this.#pod);
    this.#changes.remember(pod);
    if (this.#claim.isLost(pod)) {
      gate.disown(this.#move.name);
      return { kind: 'taken-over' };
    }
    if (!(await this.#claim.take(pod))) {
      const outcome = await this.#decide(pod, onStep);
      // The kubelet ends the proxies of a Job that has succeeded, which looks like their failure.
      return outcome && 'because' in outcome && hasApplicationSucceeded(pod) ? { kind: 'gone' } : outcome;
    }
    if (recordOf(pod)?.call === undefined) return undefined;
    // The last request of the earlier call may be on its way.
    await pause(this.#context);
    await gate.restoreAll({ only: this.#move.name });
    return undefined;
  }

  async #decide(pod: Pod, onStep: (step: Step) => void): Promise<Outcome | undefined> {
    const { nowMs } = this.#context;
    const facts = await this.#watch.observe(pod, { started: this.#changes.started, began: this.#began });
    const { own } = facts;
    this.#recordFailed(pod, [own, ...facts.bridges]);
    this.#forgetClosing(own.isOpen);
    if (await this.#changes.adoptBridge(pod, facts)) return undefined;
    this.#recordDelays(facts);
    const clock = { began: this.#began, policy: this.#policyFor(pod), nowMs: nowMs() };
    if (await this.#changes.endAnnouncement(pod, own, clock.policy)) return undefined;
    const step = nextStep(facts, clock);
    this.#wasMoving ||= step.kind !== 'start-bridge' && !hasApplicationFailed(pod);
    onStep(step);
    if (step.kind === 'recover' && this.#began.has('restart')) this.#watch.fail(restartFailure(own));
    for (const mark of trialMarks(facts, step, clock)) this.#began.set(mark, clock.nowMs);
    this.#recordTrial(step, pod);
    await this.#cleanUp(step, pod);
    this.#hasReachedRestart ||= step.kind === 'restart' || step.kind === 'recover';
    await this.#updateServices(pod, own, clock.policy);
    if (step.kind === 'done') return { kind: 'done', canGoBack: await this.#changes.finish(pod) };
    return 'because' in step ? step : await this.#perform(step, pod, onStep);
  }

  async #cleanUp(step: Step, pod: Pod): Promise<void> {
    if (step.kind === 'failed') {
      if (this.#move.failure === undefined) this.#context.proven.delete(this.#move.destination);
      await this.#changes.undo(pod);
    }
    if (step.kind === 'stopped' && step.keepsEarlier === true) await this.#changes.keepEarlier(pod);
    if (step.kind === 'stopped' && step.isWaiting === true) await this.#changes.leaveWaiting(pod);
  }

  /** Records the last time when the kubelet had not started a proxy yet. That proxy's time to get ready counts from then. */
  #recordDelays({ own, bridges }: HandoverFacts): void {
    const nowMs = this.#context.nowMs();
    if (!this.#hasReachedRestart && own.isPending === true) this.#began.set('earlier-restart', nowMs);
    if (bridges.some(({ isNew, isWaiting }) => isNew && isWaiting)) this.#began.set('bridge-waits', nowMs);
  }

  async #updateServices(pod: Pod, { isNew, readyMs }: ProxyFacts, { settleMs }: HandoverPolicy): Promise<void> {
    const reached = this.#began.has('restart') ? 'ordered' : 'reached';
    const restart = this.#hasReachedRestart ? reached : 'ahead';
    const step = publicationStep(pod, { restart, isNew, hasSettled: readyMs >= settleMs });
    if (step === 'restore') await this.#context.gate.leave(this.#move.name);
    if (step === 'renew') await this.#context.gate.keep(this.#move.name);
  }

  /** A step counts as done if only its answer was lost. Otherwise its time would count from the start of the call. */
  #recordFailed(pod: Pod, proxies: readonly ProxyFacts[]): void {
    if (this.#failed === undefined) return;
    const { step, pod: before } = this.#failed;
    const isInSpec =
      step.kind === 'start-bridge'
        ? pod.spec.ephemeralContainers?.some(({ name }) => name === this.#changes.started)
        : proxyOf(pod)?.image !== proxyOf(before)?.image;
    const isDone =
      'proxy' in step
        ? step.kind === 'close' && proxies.some(({ name, isOpen }) => name === step.proxy && !isOpen)
        : isInSpec === true;
    if (isDone) this.#began.set(stepKey(step), this.#context.nowMs());
    this.#failed = undefined;
  }

  /** If the closed proxy crashes, the kubelet starts an open one, which has to be closed and drained too. */
  #forgetClosing(isOpen: boolean): void {
    if (this.#wasClosed && isOpen && !this.#began.has('restart'))
      for (const kind of ['close', 'drain'] as const) this.#began.delete(stepKey({ kind, proxy: proxyName }));
    this.#wasClosed = !isOpen;
  }

  #policyFor(pod: Pod): HandoverPolicy {
    const { policy, proven, nowMs } = this.#context;
    this.#trialMs ??= proven.beginMove(pod, this.#move, nowMs());
    return { ...proven.policyFor(pod, this.#move, policy), trialMs: this.#trialMs };
  }

  /** The end of the move can be long after the restart. A call that only finishes an earlier one has not watched the application. */
  #recordTrial({ kind }: Step, pod: Pod): void {
    const { proven, nowMs } = this.#context;
    const hasPassed = kind === 'restart' || (kind === 'done' && this.#began.has('restart'));
    if (hasPassed && this.#trialMs !== 0) proven.passTrial(pod, this.#move, nowMs());
    if (kind === 'failed' || kind === 'stopped') proven.forgetTrial(pod, this.#move);
  }

  async #perform(step: Step, observed: Pod, onStep: (step: Step) => void): Promise<Outcome | undefined> {
    if (step.kind === 'wait') return await pause(this.#context);
    if (step.kind === 'close' && step.proxy === proxyName) this.#context.proven.add(this.#move.destination);
    const { permission, pod = observed }: Partial<Turn> = step.kind === 'restart' ? await this.#askGate(observed) : {};
    if (permission?.kind === 'never') return { kind: 'stays', because: permission.because };
    // In a rescue, the other pod often does not start because of the revision that the workload leaves.
    if (permission?.kind === 'blocked')
      return { kind: this.#move.isRescue === true ? 'stays' : 'stopped', because: permission.because };
    const start = { ...this.#move, nowMs: this.#context.nowMs() };
    const until = permission?.kind === 'later' ? permission.until : this.#context.starts.begin(step, pod, start);
    if (until !== undefined) {
      onStep({ ...permission, kind: 'wait', until });
      return await pause(this.#context);
    }
    await this.#claim.confirm(pod);
    this.#failed = { step, pod };
    this.#wasMoving ||= !hasApplicationFailed(pod);
    if (step.kind === 'start-bridge') this.#began.delete('forbid-start');
    await this.#changes.act(step, pod);
    this.#failed = undefined;
    this.#began.set(stepKey(step), this.#context.nowMs());
    return undefined;
  }

  #askGate(pod: Pod): Promise<Turn> {
    return askForTurn(pod, {
      enter: (each) => this.#context.gate.enter(each, this.#move.isRescue),
      announce: (each, isAnnounced) => this.#changes.announceRestart(each, isAnnounced),
      judgeAgent: () => this.#watch.judgeAgent(),
      nowMs: this.#context.nowMs,
    });
  }
}
