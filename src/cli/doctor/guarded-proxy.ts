// Tries by dry run whether a revision's proxy outlasts the shutdown guard.
import { mayRejectGuard } from '../../core/admission/review/index.ts';
import { proxyOrderRisks } from '../../core/sidecar/classic/index.ts';
import type { Problem } from '../../core/std/errors.ts';
import { nativeSidecarKey } from '../../core/workload/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { dryRunGuarded, type Guard } from '../shared/dry-run-pod.ts';

export interface GuardedProxy {
  readonly namespace: string;
  readonly revision: string;
  /** The pod asks for a classic sidecar. */
  readonly isClassic: boolean;
}

const hint =
  'make terminationDrainDuration and drainDuration of the mesh longer than the guard, or use native sidecars';

/** Undefined if the namespace rejects the pod for another reason than the guard, or gives it another revision. */
export async function readGuardedProxyProblems(
  cluster: ApiServer,
  proxy: GuardedProxy,
  guard: Guard,
): Promise<readonly Problem[] | undefined> {
  const annotations = proxy.isClassic ? { [nativeSidecarKey]: 'false' } : {};
  const spec = await dryRunGuarded(cluster, { ...proxy, annotations }, guard);
  if (spec === undefined) return undefined;
  if (typeof spec === 'string') return mayRejectGuard(spec) ? [rejected(proxy, spec)] : undefined;
  const start = `with the shutdown guard and ${proxy.revision}${proxy.isClassic ? ` in pods with ${nativeSidecarKey}: "false"` : ''}`;
  return proxyOrderRisks(spec)
    .filter(({ code }) => code === 'proxy-stops-first')
    .map(({ code, message }) => ({ code, severity: 'warning', message: `${start}, ${message}`, hint }));
}

function rejected({ namespace: path }: GuardedProxy, cause: string): Problem {
  const message = `a pod with the shutdown guard is rejected: ${cause}`;
  const remedy = 'update the webhook or policy that changes or forbids it, or switch mutators.shutdown-guard off';
  return { code: 'guard-webhook', severity: 'error', path, message, hint: remedy };
}
