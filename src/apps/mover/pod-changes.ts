// The changes that a handover makes to its pod, and what it needs to undo them.
import {
  adoptedMetadata,
  announcement,
  bridgeFor,
  bridgeStatusOf,
  drainedMetadata,
  finishedMetadata,
  forbiddingMetadata,
  type HandoverFacts,
  type HandoverPolicy,
  hasBegunAnnouncedRestart,
  hasOtherLabels,
  isOriginal,
  isRestartPending,
  type Metadata,
  movedMetadata,
  type Pod,
  presentMetadata,
  proxyName,
  proxyOf,
  recordedMetadata,
  recordOf,
  recoveringMetadata,
  refreshKey,
  restartedMetadata,
  runningBridges,
  type Step,
  stepKey,
} from '../../core/sidecar/handover/index.ts';
import type { Claim } from './claim.ts';
import { type PodMove } from './move-context.ts';
import { adminPortOf } from './observe.ts';
import { mostAttempts, type PodClient } from './pod-client.ts';
import { endProxy, restartProxy, retire } from './proxy-requests.ts';

export class PodChanges {
  readonly #pod: PodClient;
  readonly #claim: Claim;
  readonly #move: PodMove;
  readonly #nowMs: () => number;
  readonly #attempts = new Map<string, number>();
  #started: string | undefined;
  /** False once the call has adopted a bridge, or has given up its bridge. */
  #mayAdopt = true;
  /** The pod's metadata and the image of its own proxy before this call changed them. */
  #before: { readonly metadata: Metadata; readonly image: string | undefined } | undefined;
  /** The metadata of an earlier move that has left a bridge. */
  #earlier: Metadata | undefined;
  #first: Pod['metadata'] | undefined;
  #wasRelabelled = false;

  constructor(pod: PodClient, claim: Claim, move: PodMove, nowMs: () => number) {
    this.#pod = pod;
    this.#claim = claim;
    this.#move = move;
    this.#nowMs = nowMs;
  }

  /** The last bridge that this call has started. */
  get started(): string | undefined {
    return this.#started;
  }

  /** Call it with each observation, before any change. */
  remember(pod: Pod): void {
    this.#first ??= pod.metadata;
    this.#wasRelabelled ||= hasOtherLabels(this.#first, pod.metadata);
    this.#before ??= { metadata: presentMetadata(pod), image: proxyOf(pod)?.image };
  }

  async act(step: Step, pod: Pod): Promise<void> {
    switch (step.kind) {
      case 'start-bridge':
        return await this.#startBridge(pod);
      case 'forbid-start':
        return await this.#claim.write(forbiddingMetadata(pod, 'continues'));
      case 'restart':
        return await restartProxy(this.#pod, pod, {
          image: this.#move.destination.image,
          metadata: this.#claim.guard(restartedMetadata(pod, this.#nowMs())),
          mayRepeat: this.#countAttempt(step) < mostAttempts,
        });
      case 'recover':
      case 'recover-again':
      case 'recover-late':
        return await this.#recover(pod);
      case 'drain':
      case 'close':
        return await this.#retire(pod, step.kind, step.proxy);
      case 'end':
        return await endProxy(this.#pod, pod, step.proxy, this.#countAttempt(step) < mostAttempts);
      default:
    }
  }

  /** Returns the changed pod. */
  async announceRestart(pod: Pod, isAnnounced: boolean): Promise<Pod> {
    if (recordOf(pod) === undefined) return pod;
    const annotations = announcement(pod, isAnnounced ? this.#nowMs() : undefined);
    await this.#claim.confirm(pod);
    await this.#claim.write({ annotations });
    return { ...pod, metadata: { ...pod.metadata, annotations: { ...pod.metadata.annotations, ...annotations } } };
  }

  /** Lets other calls restart their proxies once the pod's own one has settled. Returns whether the pod has changed. */
  async endAnnouncement(pod: Pod, own: HandoverFacts['own'], { settleMs }: HandoverPolicy): Promise<boolean> {
    if (!own.isNew || own.readyMs < settleMs || !hasBegunAnnouncedRestart(pod)) return false;
    await this.announceRestart(pod, false);
    return true;
  }

  async #retire(pod: Pod, kind: 'drain' | 'close', proxy: string): Promise<void> {
    // The old proxy is drained already, and the request could reach its successor.
    if (proxy === proxyName && isRestartPending(pod)) return;
    if (proxy === proxyName) await this.#claim.hold(drainedMetadata(pod));
    await retire(this.#pod, kind, adminPortOf(proxy));
  }

  /** The last attempt of a step ignores a proxy that does not answer, because it may hang. */
  #countAttempt(step: Step): number {
    const count = (this.#attempts.get(stepKey(step)) ?? 0) + 1;
    this.#attempts.set(stepKey(step), count);
    return count;
  }

  /** If this call reuses the bridge of an earlier one, writes the metadata that `#startBridge` would write. Returns whether the pod has changed. */
  async adoptBridge(pod: Pod, { own, bridges }: HandoverFacts): Promise<boolean> {
    const isFound = bridges.some(({ isNew, isOpen, isReady }) => isNew && isOpen && isReady);
    if (!this.#mayAdopt || own.isNew || !isFound) return false;
    const metadata = adoptedMetadata(pod, this.#move.destination, this.#claim.id, this.#move.isRescue);
    if (metadata === undefined) return false;
    await this.#claim.confirm(pod);
    this.#earlier ??= recordedMetadata(pod, this.#claim.id);
    await this.#claim.hold(metadata);
    this.#mayAdopt = false;
    return true;
  }

  /** The metadata first: the agent of the bridge reads it, and a later call finds the record. */
  async #startBridge(pod: Pod): Promise<void> {
    this.#earlier ??= recordedMetadata(pod, this.#claim.id);
    await this.#claim.hold(movedMetadata(pod, this.#move.destination, this.#claim.id, this.#move.isRescue));
    const bridge = bridgeFor(pod, this.#move.injected);
    // The bridge may start although the request fails.
    this.#started = bridge.name;
    await this.#pod.patch({ spec: { ephemeralContainers: [bridge] } }, '/ephemeralcontainers');
  }

  /** Nothing serves the pod, so this waits for no other pod of its Services. */
  async #recover(pod: Pod): Promise<void> {
    this.#mayAdopt = false;
    const { image, metadata = presentMetadata(pod) } = this.#before ?? {};
    await restartProxy(this.#pod, pod, { image, metadata: this.#claim.guard(recoveringMetadata(metadata)) });
  }

  /** The pod's own proxy serves, so only the bridge and the metadata have to go. The record goes last: only it shows that a bridge is left. */
  async undo(pod: Pod): Promise<void> {
    const { metadata = presentMetadata(pod) } = this.#before ?? {};
    await this.#claim.confirm(pod);
    await this.#claim.write(recoveringMetadata(metadata));
    for (const { name } of runningBridges(pod)) await endProxy(this.#pod, pod, name);
    // Not earlier: if a bridge answers again before it was ended, the move continues and has to adopt it.
    this.#mayAdopt = false;
    await this.#claim.release(pod, metadata);
  }

  /** A later call may finish the earlier move, and needs its control plane in the metadata. */
  async keepEarlier(pod: Pod): Promise<void> {
    this.#mayAdopt = false;
    await this.#claim.confirm(pod);
    if (this.#earlier !== undefined) await this.#claim.hold(this.#earlier);
    const bridge = bridgeStatusOf(pod, this.#started ?? '');
    if (bridge?.state?.running !== undefined) await endProxy(this.#pod, pod, bridge.name);
  }

  /** The record stays, so that another call watches the bridge. */
  async leaveWaiting(pod: Pod): Promise<void> {
    await this.#claim.confirm(pod);
    await this.#claim.write(forbiddingMetadata(pod, 'ends'));
  }

  /** Returns whether the pod can go back. */
  async finish(pod: Pod): Promise<boolean> {
    if (this.#wasRelabelled)
      for (const value of ['true', null]) await this.#pod.patch({ metadata: { labels: { [refreshKey]: value } } });
    const metadata = finishedMetadata(pod, this.#move.destination);
    if (metadata !== undefined) await this.#claim.release(pod, metadata);
    return recordOf(pod) !== undefined && !isOriginal(recordOf(pod), this.#move.destination);
  }
}
