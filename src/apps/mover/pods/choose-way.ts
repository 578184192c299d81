// Finds the first way in which a pod can move. It changes nothing.
import type { MoveResult } from '../../../core/progress/moves/index.ts';
import { adviceToAdd, type Way } from '../../../core/rollout/fleet/index.ts';
import {
  dropsHbone,
  isPodReady,
  type Pod,
  proxyOf,
  type Refusal,
  recordOf,
} from '../../../core/sidecar/handover/index.ts';
import { type Problem, UsageError } from '../../../core/std/errors.ts';
import { withoutForeign } from '../../../core/workload/index.ts';
import { lostObjects } from '../lost-objects.ts';
import type { PodMove } from '../move-context.ts';
import { isWebhookFailure } from '../new-pod.ts';
import type { Access } from '../pod-client.ts';
import { preparePod, type Wanted } from '../prepare.ts';
import { withWayOut } from '../refusals.ts';
import { replaceRefusal, youngLabel } from '../replace-pod.ts';
import { podReader, readReplicaRefusal } from '../replicas.ts';
import { type MeshSource, readTrustRefusal } from '../trust-refusal.ts';
import { refusalInPlace, refusalToReplace } from './warning-refusals.ts';

export interface WayContext extends Access, MeshSource, Pick<Wanted, 'waitForTurn'> {
  readonly nowMs: () => number;
  /** The way back asks no injector, but it needs the control plane. */
  readonly isServed: (revision: string) => boolean;
  /** For an urgent move, it may leave out the objects of other tenants. */
  readonly readSelecting: (namespace: string, isUrgent: boolean) => Promise<Wanted['selecting']>;
  readonly readMetrics: (namespace: string) => Promise<Wanted['metrics']>;
  readonly readStuck?: (namespace: string) => Promise<Wanted['stuck']>;
}

interface Request {
  readonly namespace: string;
  readonly to: string;
  readonly ways: readonly Way[];
  readonly isUrgent?: boolean;
  /** The revision has a higher version than the pod's, so the move does not go back, even if the pod was created with it. */
  readonly isForward?: boolean;
  /** See `Direction`. */
  readonly isBackward?: boolean;
  /** See `Pending`. */
  readonly remutateAfterMs?: number;
  /** An earlier move of the pod continues. */
  readonly hasBegun?: boolean;
  /** See `Wanted`. Default: true. */
  readonly mayRenew?: boolean;
  /** For dry runs: check `replace` as if Krispr gave new pods the revision. */
  readonly assumesEdit?: boolean;
}

type Choice =
  | { readonly kind: 'in-place'; readonly move: PodMove; readonly warnings: readonly Problem[] }
  | { readonly kind: 'replace'; readonly warnings: readonly Problem[] }
  | Exclude<MoveResult, { readonly kind: 'moved' }>;

export async function chooseWay(context: WayContext, pod: Pod, request: Request): Promise<Choice> {
  const distrust = await readTrustRefusal(context, pod, request);
  if (distrust !== undefined) return refused(request.ways[0] ?? 'in-place', distrust);
  return await tryWays(context, pod, request);
}

async function tryWays(context: WayContext, pod: Pod, request: Request): Promise<Choice> {
  const [way = 'in-place', ...others] = request.ways;
  const first = await (way === 'in-place' ? tryInPlace : tryReplace)(context, pod, request).catch((error: unknown) => {
    // The way back in place needs no injector.
    if (request.isUrgent !== true || !others.includes('in-place') || !isWebhookFailure(error)) throw error;
    return refused(way, { because: error.message, hint: 'repair that webhook' });
  });
  const isImpossible = first.kind === 'refused' || (way === 'replace' && first.kind === 'later');
  const mayFail = (choice: Choice): boolean => choice.kind === 'in-place' && dropsHbone(pod, choice.move.injected);
  if (others.length === 0 || !(isImpossible || mayFail(first))) return first;
  const next = await tryWays(context, pod, { ...request, ways: others });
  // Waiting for `replace` is better than a move in place that will probably fail.
  if (next.kind !== 'refused') return first.kind === 'later' && mayFail(next) ? first : next;
  if (first.kind !== 'refused') return first;
  // A remedy must not advise to add the way that has just been refused.
  const remedy = first.remedy.replace(adviceToAdd[next.way], '');
  return {
    ...first,
    remedy,
    because: `${first.because}; ${next.way}: ${next.because}`,
    cause: first.cause ?? next.cause,
  };
}

async function tryInPlace(context: WayContext, pod: Pod, request: Request): Promise<Choice> {
  const { cluster, podHttp, isServed } = context;
  const { namespace, to, isUrgent = false, hasBegun = false, isBackward = false } = request;
  const isBack = goesBack(pod, request) && isServed(to);
  const prepared = await preparePod(cluster, pod, {
    ...(await readNamespaceFacts(context, request)),
    podHttp,
    namespace,
    revision: to,
    isMover: true,
    mayRenew: request.mayRenew ?? true,
    // The revision may be the reason why the pod is not ready.
    isUrgent: isUrgent || (isBack && !hasBegun && !isPodReady(pod)),
    isBack,
    isBackward,
  });
  if (prepared.kind === 'current') return { kind: 'later', because: `it has the proxy of ${to}` };
  if (prepared.kind === 'refused') return refused('in-place', prepared.refusal);
  const refusal =
    refusalInPlace(prepared.warnings, request, isBack) ??
    (hasBegun ? undefined : await readReplicaRefusal(pod, prepared.move, podReader(cluster, namespace)));
  if (refusal !== undefined) return refused('in-place', refusal);
  return { kind: 'in-place', move: { ...prepared.move, uid: pod.metadata.uid }, warnings: prepared.warnings };
}

async function readNamespaceFacts(context: WayContext, request: Request) {
  return {
    selecting: await selectingFor(context, request),
    metrics: await context.readMetrics(request.namespace),
    stuck: await context.readStuck?.(request.namespace),
    waitForTurn: context.waitForTurn,
    nowMs: context.nowMs(),
  };
}

async function tryReplace(context: WayContext, pod: Pod, request: Request): Promise<Choice> {
  // Its successor would probably not get ready either, and occupy a place until the deadline.
  if (request.isForward === true && !isPodReady(pod))
    return refused('replace', { because: 'it is not ready', hint: 'repair the workload, or restart it' });
  let warnings: readonly Problem[] = [];
  const checkNewPod = async (created: Pod) => {
    warnings = await readLosses(context, pod, created, request);
    return refusalToReplace(warnings, request, goesBack(pod, request));
  };
  const { remutateAfterMs } = request;
  const young = remutateAfterMs === undefined ? undefined : { remutateAfterMs, nowMs: context.nowMs() };
  const refusal = await replaceRefusal(context.cluster, pod, { ...request, young, checkNewPod }).catch(
    (error: unknown) => {
      // The next way may need other rights.
      if (error instanceof UsageError) return withWayOut(error.message);
      throw error;
    },
  );
  if (refusal === youngLabel) return { kind: 'later', because: refusal.because };
  return refusal === undefined ? { kind: 'replace', warnings } : refused('replace', refusal);
}

async function readLosses(context: WayContext, pod: Pod, created: Pod, request: Request): Promise<readonly Problem[]> {
  const { namespace, to } = request;
  const after = { revision: to, image: proxyOf(created)?.image ?? '', labels: created.metadata.labels ?? {} };
  const selecting = await selectingFor(context, request);
  await context.waitForTurn?.(namespace);
  return lostObjects(pod, after, { namespace, selecting });
}

function goesBack(pod: Pod, { to, isUrgent, isForward }: Request): boolean {
  return recordOf(pod)?.from.revision === to && (isUrgent === true || isForward !== true);
}

async function selectingFor(
  { readSelecting }: WayContext,
  { namespace, isUrgent = false }: Request,
): Promise<Wanted['selecting']> {
  const all = await readSelecting(namespace, isUrgent);
  return isUrgent ? withoutForeign(all, namespace) : all;
}

export function refused(
  way: Way,
  { because, hint = 'restart the workload', cause, isLasting }: Refusal,
): Extract<MoveResult, { readonly remedy: string }> {
  return { kind: 'refused', way, because, remedy: hint, cause, ...(isLasting && { isLasting }) };
}
