// Performs the moves of one leader, in place or by replacing pods.
import { isUrgent, type Move, type MoveResult } from '../../../core/progress/moves/index.ts';
import type { FleetMover } from '../../../core/rollout/fleet/index.ts';
import {
  busyBecause,
  hasLostBridge,
  hasRunningBridge,
  hasUnfinishedCall,
  isOver,
  type Pod,
  recordOf,
  unchangedProxy,
  usualPolicy,
} from '../../../core/sidecar/handover/index.ts';
import { UsageError } from '../../../core/std/errors.ts';
import { moverKey, replacedKey } from '../../../core/workload/index.ts';
import type { DefectKind, MoveContext, Outcome, PodMove } from '../move-context.ts';
import { movePod } from '../move-pod.ts';
import type { UpgradeListener } from '../move-warnings.ts';
import { ignoreRefusal } from '../new-pod.ts';
import { PodClient } from '../pod-client.ts';
import { ProvenProxies } from '../proven-proxies.ts';
import { withWayOut } from '../refusals.ts';
import { StartLimit } from '../start-limit.ts';
import { chooseWay, refused, type WayContext } from './choose-way.ts';
import { LargeObjects, NoRoomError } from './large-objects.ts';
import { moveByReplacing } from './move-by-replacing.ts';
import { failed, gone, resultOf, withRevision } from './result.ts';
import { abandonedMove, chooseResumed, isFailedCheck } from './resumed-move.ts';
import { type Failure, hasSecondWay, SecondWay } from './second-way.ts';
import { SharedGates } from './shared-gates.ts';

export type PodMoverContext = WayContext & Pick<MoveContext, 'sleep'> & UpgradeListener;

interface MoveOptions extends Pick<FleetMover, 'ways' | 'connectionsMs'>, Pick<MoveContext, 'onDefect'> {
  /** Called with true while the move waits for connections to end, or for a pod that is not ready. False: no other pod of the workload may begin. */
  readonly onDraining: (isDraining: boolean) => void;
  /** Interrupts the move. The pod keeps its annotations, so that another call continues. */
  readonly signal: AbortSignal;
}

interface Running extends MoveOptions {
  readonly context: PodMoverContext;
}

/** `fairway move` gets this time to start its bridge. Only a bridge shows how long ago the command began. */
const bridgeStartMs = 10_000;

export class PodMover {
  readonly #context: PodMoverContext;
  readonly secondWay = new SecondWay();
  readonly #shared = { proven: new ProvenProxies(), starts: new StartLimit() };
  readonly #gates: SharedGates;
  readonly #large = new LargeObjects();

  constructor(context: PodMoverContext) {
    this.#context = context;
    this.#gates = new SharedGates(context);
  }

  /** @throws if the cluster does not answer or the signal aborts; another call continues */
  async move(move: Move, options: MoveOptions): Promise<MoveResult> {
    const user = { namespace: move.namespace, isUrgent: isUrgent(move) };
    const result = this.#large.use(this.#context.cluster, user, (cluster) =>
      this.#move(move, { ...options, context: { ...this.#context, cluster } }),
    );
    return await result.catch((error: unknown): MoveResult => {
      if (error instanceof NoRoomError)
        return { kind: 'later', because: error.message, ...(user.isUrgent && { isSoon: true }) };
      if (!(error instanceof UsageError)) throw error;
      const [way = 'in-place'] = options.ways;
      // The status would not show this refusal for a pod that is in the middle of its move.
      return move.reason === 'interrupted' ? failed(way, error.message) : refused(way, withWayOut(error.message));
    });
  }

  async #move(move: Move, options: Running): Promise<MoveResult> {
    const { namespace, to } = move;
    const client = new PodClient(options.context, { namespace, ...move.pod });
    const isOfCommand = move.from === to && (move.reason === 'held' || move.reason === 'rollback');
    if (isOfCommand) await options.context.sleep(bridgeStartMs);
    const pod = await client.read();
    if (pod === undefined || isOver(pod)) return gone;
    const { annotations = {} } = pod.metadata;
    if (annotations[replacedKey] !== undefined) return await moveByReplacing(move, undefined, options);
    if (annotations[moverKey] === 'moving') return await this.#resume(client, pod, move, options);
    if (move.reason === 'interrupted' || (isOfCommand && !hasUnfinishedCall(pod)))
      return { kind: 'later', because: 'its move has ended' };
    const because = busyBecause(pod, options.context.nowMs(), isUrgent(move) ? to : undefined);
    if (because !== undefined) return { kind: 'later', because };
    if (move.reason === 'bridged' || move.reason === 'crashed') return await this.#resume(client, pod, move, options);
    return await this.#begin(client, pod, move, options);
  }

  async #begin(client: PodClient, pod: Pod, move: Move, options: Running): Promise<MoveResult> {
    const { ways } = options;
    const mayReplace = hasSecondWay(move, ways);
    const earlier = mayReplace ? this.secondWay.earlierFailure(move) : undefined;
    if (earlier !== undefined) return await this.#replaceAfter(earlier, pod, move, options);
    const choice = await chooseWay(options.context, pod, { ...move, ways, isUrgent: isUrgent(move) });
    if (choice.kind !== 'in-place' && choice.kind !== 'replace') return choice;
    const upgrade = { ...move, pod, way: choice.kind, warnings: choice.warnings };
    if (!isUrgent(move)) await options.context.onUpgrade?.(upgrade);
    if (choice.kind === 'replace') return await moveByReplacing(move, move.to, options);
    const defects = new Set<DefectKind>();
    const onDefect = (kind: DefectKind): void => void defects.add(kind);
    const result = await this.#inPlaceOrFirst(client, choice.move, { ...options, onDefect });
    if (result.kind !== 'failed' || !mayReplace || defects.has('configuration')) return result;
    const after = await client.read();
    if (after === undefined || isOver(after) || after.metadata.annotations?.[moverKey] !== undefined) return result;
    return await this.#replaceAfter(result, after, move, options);
  }

  async #replaceAfter(failure: Failure, pod: Pod, move: Move, options: Running): Promise<MoveResult> {
    options.onDraining(false);
    const replace = (): Promise<MoveResult> => {
      options.signal.throwIfAborted();
      return moveByReplacing(move, move.to, options);
    };
    return await this.secondWay.run(pod, move, failure, { context: options.context, replace });
  }

  async #resume(client: PodClient, pod: Pod, move: Move, options: Running): Promise<MoveResult> {
    const choice = await chooseResumed(options.context, pod, move).catch(async (error: unknown) => {
      if (hasLostBridge(pod) && isFailedCheck(error))
        await this.#repair(client, pod, { ...move, because: error.message }, options);
      throw error;
    });
    if (choice.kind === 'in-place')
      return withRevision(await this.#inPlaceOrFirst(client, choice.move, options), choice.move, move.to);
    if (choice.kind === 'refused' && hasLostBridge(pod)) {
      const because = `${choice.because}. Its second proxy had ended, so the mover has restarted the pod's own proxy`;
      const result = await this.#repair(client, pod, { ...move, because }, options);
      const hasNewFailure = result.kind === 'failed' && result.because !== because;
      return hasNewFailure ? result : { ...choice, because };
    }
    await client.mark(choice.kind === 'refused' || hasRunningBridge(pod) ? 'bridged' : null);
    return choice.kind === 'replace' ? gone : choice;
  }

  /** Gives a pod without a proxy its own one back. A pod that has the new image gets its first proxy, because the new istiod may be down. */
  async #repair(client: PodClient, pod: Pod, cause: Parameters<typeof abandonedMove>[1], options: Running) {
    const hasNewImage = unchangedProxy(pod) === undefined;
    const restored = hasNewImage ? this.#restoreFirst(client, pod, cause.namespace, options) : undefined;
    return (await restored?.catch(ignoreRefusal)) ?? (await this.#inPlace(client, abandonedMove(pod, cause), options));
  }

  /** A rescue that fails with a newer image of the pod's first revision gets a second try with its first image. */
  async #inPlaceOrFirst(client: PodClient, move: PodMove, options: Running): Promise<MoveResult> {
    const result = await this.#inPlace(client, move, options);
    const pod = result.kind === 'failed' && move.isRescue === true ? await client.read() : undefined;
    const first = pod && recordOf(pod)?.from;
    if (pod === undefined || first?.revision !== move.destination.revision || first.image === move.destination.image)
      return result;
    return (await this.#restoreFirst(client, pod, move.namespace, options)) ?? result;
  }

  /** The way back to the proxy that the pod was created with needs no injector. Undefined if it is refused. */
  async #restoreFirst(client: PodClient, pod: Pod, namespace: string, options: Running) {
    const to = recordOf(pod)?.from.revision ?? '';
    const request = { namespace, to, ways: ['in-place'], hasBegun: true, isUrgent: true, mayRenew: false } as const;
    const choice = await chooseWay(options.context, pod, request);
    return choice.kind === 'in-place' ? await this.#inPlace(client, choice.move, options) : undefined;
  }

  async #inPlace(client: PodClient, move: PodMove, options: Running): Promise<MoveResult> {
    await client.mark('moving');
    const outcome = await this.#handOver(move, options);
    const after = await client.read();
    if (after !== undefined && !isOver(after) && outcome.kind !== 'gone' && outcome.kind !== 'taken-over')
      await client.mark(outcome.kind === 'stays' || outcome.kind === 'stopped' ? 'bridged' : null);
    return resultOf(outcome, after, move);
  }

  async #handOver(move: PodMove, options: Running): Promise<Outcome> {
    const { connectionsMs, onDraining, signal } = options;
    // While a bridge with a defect drains, no other pod of the workload may get one.
    let hasDefect = false;
    const onDefect = (kind: DefectKind): void => {
      hasDefect = true;
      onDraining(false);
      options.onDefect?.(kind);
    };
    const context = { ...options.context, ...this.#shared, policy: { ...usualPolicy, connectionsMs }, onDefect };
    try {
      return await this.#gates.use(move.namespace, (gate) =>
        movePod({ ...context, gate }, move, (step) => {
          // Other steps can repair the pod or end its move.
          if (['wait', 'close', 'restart'].includes(step.kind)) signal.throwIfAborted();
          if (step.kind === 'wait' && step.isLong === true) onDraining(!hasDefect);
        }),
      );
    } catch (error) {
      if (error instanceof UsageError) return { kind: 'stopped', because: withWayOut(error.message).because };
      throw error;
    }
  }
}
