// Finds out where a pod moves to, and whether it can. It changes nothing: all writes are server-side dry runs.

import type { Hold } from '../../core/rollout/hold/index.ts';
import { unpinHint } from '../../core/rollout/reach/index.ts';
import {
  asCreated,
  bridgeRefusal,
  type Destination,
  destinationOf,
  hasRunningBridge,
  isDrained,
  isFromSameRepository,
  moverRefusal,
  type Pod,
  type PodMetrics,
  podRefusal,
  proxyOf,
  type Refusal,
  recordOf,
  type StuckPods,
  stayingRefusal,
  unchangedProxy,
} from '../../core/sidecar/handover/index.ts';
import { type Problem, UsageError } from '../../core/std/errors.ts';
import { asObject, valueAt } from '../../core/std/json.ts';
import {
  breaksAgent,
  proxyRevision,
  type Selecting,
  versionOfRevision,
  withoutForeign,
} from '../../core/workload/index.ts';
import type { Cluster } from '../../ports/cluster.ts';
import type { PodHttp } from '../../ports/pod-http.ts';
import { ProxyQuestions } from './ask-proxy.ts';
import { labelRefusal, lostObjects } from './lost-objects.ts';
import type { PodMove } from './move-context.ts';
import { readWarnings } from './move-warnings.ts';
import { ignoreRefusal, isTag, newPod, overridden, withNewerImage, withoutProxy } from './new-pod.ts';
import { PodClient } from './pod-client.ts';
import { readProxyRefusal } from './proxy-refusal.ts';
import { held, retired, withWayOut } from './refusals.ts';
import { readControllerRefusal, withRollOutHint } from './restart-obstacles.ts';
import { tryPatches } from './try-patches.ts';
import { hasRevision, uninjectedRefusal } from './uninjected.ts';

export type Prepared =
  | {
      readonly kind: 'moves';
      readonly from: string;
      readonly move: PodMove;
      /** Istio's configuration that will not apply to the pod, what will undo the move, what stays, and requests that the move cannot see. */
      readonly warnings: readonly Problem[];
    }
  /** The pod already has the proxy that it should get. */
  | { readonly kind: 'current' }
  | { readonly kind: 'refused'; readonly refusal: Refusal; readonly warnings?: readonly Problem[] };

export interface Wanted {
  readonly namespace: string;
  /** Undefined: what a new pod would get. */
  readonly revision: string | undefined;
  /** The hold of the namespace. Pods do not move to another revision. */
  readonly hold?: Hold | undefined;
  /** Only the mover continues its own moves. */
  readonly isMover?: true;
  /** For a rollback or a hold. As with `isBack`, pods also move if they are not ready. */
  readonly isUrgent?: boolean;
  /** See `Direction`. */
  readonly isBackward?: boolean;
  /** Whether pods go back to the revision that they were created with. */
  readonly isBack: boolean;
  /** Whether they then get the image that this revision has now. */
  readonly mayRenew?: boolean;
  /** Whether fairway.yml marks a revision as retired. */
  readonly isRetired?: ((revision: string) => boolean) | undefined;
  /** What may lose pods when their revision changes. */
  readonly selecting: readonly Selecting[];
  /** Resolves in a later turn of the event loop. Comparing many pods with `selecting` in one turn could delay the renewal of the Lease. */
  readonly waitForTurn?: ((namespace: string) => Promise<void>) | undefined;
  /** What pods use, by name; empty if the cluster does not measure it. */
  readonly metrics: ReadonlyMap<string, PodMetrics>;
  /** Undefined if no pod of the namespace is stuck. */
  readonly stuck?: StuckPods | undefined;
  /** To ask a proxy for its memory and its listeners. */
  readonly podHttp: PodHttp;
  /** For deadlines, and for a warning of the kubelet's back-off. */
  readonly nowMs?: number;
}

export async function preparePod(cluster: Cluster, pod: Pod, wanted: Wanted): Promise<Prepared> {
  const revision = wanted.isBack ? recordOf(pod)?.from.revision : wanted.revision;
  if (wanted.isBack && revision === undefined) return { kind: 'current' };
  const uninjected = uninjectedRefusal(pod);
  if (uninjected !== undefined)
    return (await hasRevision(cluster, pod, revision)) ? { kind: 'current' } : refused(uninjected);
  if (wanted.hold !== undefined && wanted.hold.revision !== revision) return refused(held(wanted.hold));
  const refusal = (wanted.isMover === true ? undefined : moverRefusal(pod)) ?? podRefusal(pod, isRescue(wanted));
  if (refusal !== undefined) return refused(await withRollOutHint(cluster, wanted.namespace, pod, refusal));
  if (revision !== undefined && wanted.isRetired?.(revision) === true) return refused(retired(revision));
  const prepared = await tryOut(cluster, pod, { ...wanted, revision }).catch((error: unknown) => {
    if (!(error instanceof UsageError)) throw error;
    return refused(withWayOut(error.message));
  });
  if (prepared.kind !== 'refused') return prepared;
  return { ...prepared, refusal: await withRollOutHint(cluster, wanted.namespace, pod, prepared.refusal) };
}

/** The mover also returns pods to their first revision when a hold ends, and that revision may be the broken one. */
function isRescue({ isBack, isMover, isUrgent, hold }: Wanted): boolean {
  return (isBack && isMover !== true) || isUrgent === true || hold !== undefined;
}

async function tryOut(cluster: Cluster, pod: Pod, wanted: Wanted): Promise<Prepared> {
  if (!wanted.isBack || !isFromSameRepository(pod))
    return await tryInjected(cluster, pod, await newPod(cluster, pod, wanted), wanted);
  const renewed = wanted.mayRenew === true ? await withNewerImage(cluster, pod, wanted) : undefined;
  const prepared = renewed && (await tryInjected(cluster, pod, renewed, wanted).catch(ignoreRefusal));
  if (prepared !== undefined && prepared.kind !== 'refused') return prepared;
  // The pod itself has what its first injector said. So going back needs no injector, and works against rollouts.yml and labels.
  return await tryInjected(cluster, pod, asCreated(pod), wanted);
}

async function tryInjected(cluster: Cluster, pod: Pod, injected: Pod | undefined, wanted: Wanted): Promise<Prepared> {
  const { namespace, revision, isBackward = false } = wanted;
  const destination = injected && destinationOf(injected);
  if (injected === undefined || destination === undefined) return refused(await withoutProxy(cluster, wanted));
  const isOther = revision !== undefined && destination.revision !== revision;
  if (isOther && !(await isTag(cluster, pod, injected, { namespace, revision })))
    return refused(await overriddenRefusal(cluster, { pod, injected, revision }, wanted));
  if (isCurrent(pod, destination)) return { kind: 'current' };
  if (wanted.isRetired?.(destination.revision) === true) return refused(retired(destination.revision));
  const move = { namespace, name: pod.metadata.name, destination, injected, isRescue: isRescue(wanted), isBackward };
  return await tryBridge(cluster, pod, move, wanted);
}

async function tryBridge(cluster: Cluster, pod: Pod, move: PodMove, wanted: Wanted): Promise<Prepared> {
  const { selecting, podHttp } = wanted;
  const { namespace, name, destination } = move;
  await wanted.waitForTurn?.(namespace);
  const lost = lostObjects(pod, destination, { namespace, selecting });
  const own = stoppingSelectors(wanted);
  const stopping =
    own.length === selecting.length ? lost : lostObjects(pod, destination, { namespace, selecting: own });
  const proxy = new ProxyQuestions(new PodClient({ cluster, podHttp }, move), pod);
  const use = wanted.metrics.get(name) ?? (await proxy.readSize());
  const refusal = bridgeRefusal(pod, destination, use) ?? labelRefusal(pod, move, stopping, selecting);
  if (refusal !== undefined) return refused(refusal);
  const ofCluster =
    (await readProxyRefusal(cluster, pod, move, { proxy, isMover: wanted.isMover === true })) ??
    (await readControllerRefusal(cluster, pod, move, wanted.nowMs)) ??
    (await tryPatches(cluster, pod, move));
  if (ofCluster !== undefined) return refused(ofCluster);
  const tunnels = wanted.isMover === true ? [] : await proxy.readTunnelWarnings(namespace);
  const warnings = [...lost, ...(await readWarnings(cluster, pod, move, wanted)), ...tunnels];
  const staying = warnings.some(({ code }) => code === 'bridge-stays') && stayingRefusal(pod, destination);
  if (staying && !(await proxy.isServing(destination))) return refused(staying);
  return { kind: 'moves', from: unchangedProxy(pod)?.revision ?? proxyRevision(pod.metadata) ?? '', move, warnings };
}

function refused(refusal: Refusal): Prepared {
  return { kind: 'refused', refusal };
}

/** Whether the pod has its new proxy and no unfinished move. */
function isCurrent(pod: Pod, { revision, image }: Pick<Destination, 'revision' | 'image'>): boolean {
  const isSame = proxyRevision(pod.metadata) === revision && proxyOf(pod)?.image === image;
  return isSame && recordOf(pod)?.call === undefined && !isDrained(pod) && !hasRunningBridge(pod);
}

/** Suggests no other label for the namespace while new pods would lose an object with it, or would not start. */
async function overriddenRefusal(
  cluster: Cluster,
  { pod, injected, revision }: { readonly pod: Pod; readonly injected: Pod; readonly revision: string },
  wanted: Wanted,
): Promise<Refusal> {
  const { namespace } = wanted;
  const refusal = await overridden(cluster, injected, namespace, revision);
  // A pod that went back to its first proxy can have a revision that new pods do not get.
  if (isCurrent(pod, { revision, image: proxyOf(pod)?.image ?? '' }))
    return { ...refusal, because: `it has ${revision} already, but ${refusal.because}` };
  await wanted.waitForTurn?.(namespace);
  const [lost] = lostObjects(pod, { revision, image: '' }, { namespace, selecting: stoppingSelectors(wanted) });
  if (lost !== undefined) return { ...refusal, hint: `first change ${lost.path}: ${lost.message}` };
  const versions = { from: versionOfRevision(proxyRevision(pod.metadata) ?? ''), to: versionOfRevision(revision) };
  const breaks = breaksAgent((path) => valueAt(asObject(pod), path), versions);
  return breaks ? { ...refusal, hint: unpinHint(['its workload']) } : refusal;
}

/** Objects of other teams do not stop the way back. */
function stoppingSelectors(wanted: Wanted): readonly Selecting[] {
  const { namespace, selecting, isBack } = wanted;
  return isBack || isRescue(wanted) ? withoutForeign(selecting, namespace) : selecting;
}
