// Finds the first way in which a pod can move. It changes nothing.
import type { MoveResult } from '../../../core/progress/moves/index.ts';
import type { Way } from '../../../core/rollout/fleet/index.ts';
import { type Pod, type Refusal, recordOf } from '../../../core/sidecar/handover/index.ts';
import type { Cluster } from '../../../ports/cluster.ts';
import type { PodMove } from '../move-pod.ts';
import { preparePod, type Wanted } from '../prepare.ts';
import { replaceRefusal } from '../replace-pod.ts';

export interface WayContext {
  readonly cluster: Cluster;
  /** The way back asks no injector, but it needs the control plane. */
  readonly isServed: (revision: string) => boolean;
  readonly readNamespace: (namespace: string) => Promise<Pick<Wanted, 'selecting' | 'metrics'>>;
}

interface Request {
  readonly namespace: string;
  readonly to: string;
  readonly ways: readonly Way[];
  readonly isUrgent?: boolean;
}

type Choice =
  | { readonly kind: 'in-place'; readonly move: PodMove }
  | { readonly kind: 'replace' }
  | Exclude<MoveResult, { readonly kind: 'moved' }>;

export async function chooseWay(context: WayContext, pod: Pod, request: Request): Promise<Choice> {
  const [way = 'in-place', ...others] = request.ways;
  const first = await (way === 'in-place' ? tryInPlace : tryReplace)(context, pod, request);
  if (first.kind !== 'refused' || others.length === 0) return first;
  const next = await chooseWay(context, pod, { ...request, ways: others });
  return next.kind === 'refused' ? { ...first, because: `${first.because}; ${next.way}: ${next.because}` } : next;
}

async function tryInPlace(
  { cluster, isServed, readNamespace }: WayContext,
  pod: Pod,
  { namespace, to, isUrgent = false }: Request,
): Promise<Choice> {
  const isBack = recordOf(pod)?.from.revision === to && isServed(to);
  const prepared = await preparePod(cluster, pod, {
    ...(await readNamespace(namespace)),
    namespace,
    revision: to,
    isMover: true,
    isUrgent,
    isBack,
  });
  if (prepared.kind === 'current') return { kind: 'later', because: `it has the proxy of ${to}` };
  if (prepared.kind === 'refused') return refused('in-place', prepared.refusal);
  // `fairway move` only warns of configuration that the pod loses, because a person reads its output.
  const lost = isBack ? undefined : prepared.warnings.find(({ code }) => code === 'config-loses-pods');
  if (lost === undefined) return { kind: 'in-place', move: { ...prepared.move, uid: pod.metadata.uid } };
  return refused('in-place', {
    because: `${lost.path}: ${lost.message}`,
    hint: `${lost.hint}, or run \`fairway move\``,
  });
}

async function tryReplace({ cluster }: WayContext, pod: Pod, request: Request): Promise<Choice> {
  const refusal = await replaceRefusal(cluster, pod, request);
  return refusal === undefined ? { kind: 'replace' } : refused('replace', refusal);
}

export function refused(
  way: Way,
  { because, hint = 'restart the workload' }: Refusal,
): Extract<MoveResult, { readonly remedy: string }> {
  return { kind: 'refused', way, because, remedy: hint };
}
