// Finds the workloads that may not work with the held revision's kind of sidecar.
import type { Hold } from '../../core/rollout/hold/index.ts';
import { defaultGuard } from '../../core/rollout/mutate/index.ts';
import { proxyOrderRisks } from '../../core/sidecar/classic/index.ts';
import { type Pod, proxyListOf } from '../../core/sidecar/handover/index.ts';
import type { Problem } from '../../core/std/errors.ts';
import { asObject, objectsAt, valueAt } from '../../core/std/json.ts';
import {
  controllerKey,
  guardAnnotation,
  guardSeconds,
  hasKeptKind,
  initContainerProblem,
  mayDependOnSidecarKind,
  nativeSidecarKey,
  preStopSeconds,
  revisionKey,
  sidecarKindDependences,
  sidecarKindProblems,
} from '../../core/workload/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { dryRunGuarded, dryRunPod, dryRunTemplate } from '../shared/dry-run-pod.ts';
import { inBatches } from '../shared/in-batches.ts';
import { readTemplate } from './read-template.ts';

/** @param pods those that have another revision */
export async function readSidecarKindProblems(cluster: ApiServer, pods: readonly Pod[], hold: Hold) {
  const { namespace, revision } = hold;
  if (pods.length === 0) return [];
  const created = await dryRunPod(cluster, namespace, { [revisionKey]: revision });
  if (created.kind !== 'created') return [];
  const isNative = created.isClassic !== true;
  const changing = pods.filter((pod) => (proxyListOf(pod) === 'initContainers') !== isNative);
  const byOwner = new Map(changing.map((pod) => [controllerKey(pod.metadata) ?? `Pod/${pod.metadata.name}`, pod]));
  const found = await inBatches([...byOwner], async ([owner, pod]) => {
    const needsEarly = !isNative && mayDependOnSidecarKind((path) => valueAt(asObject(pod), path));
    const certain = await readDependence(cluster, pod, hold, isNative);
    if (certain === 'kept') return [];
    const problems = certain.length === 0 && needsEarly ? [initProblem(revision)] : certain;
    return problems.map((each) => ({ ...each, path: `${namespace}/${owner}` }));
  });
  return [...found.flat(), ...(isNative ? [] : await readShortDrains(cluster, [...byOwner], hold))];
}

/** A native sidecar outlasts every hook of the application. The shutdown guard has its own check. */
async function readShortDrains(
  cluster: ApiServer,
  owners: readonly (readonly [string, Pod])[],
  { namespace, revision }: Hold,
) {
  const found = await inBatches(owners, async ([owner, pod]): Promise<readonly Problem[]> => {
    const { annotations = {} } = pod.metadata;
    const seconds = Math.ceil(Math.max(0, ...objectsAt(asObject(pod.spec), 'containers').map(preStopSeconds)));
    const hasChosen =
      (nativeSidecarKey in annotations && !hasKeptKind(asObject(pod))) ||
      /drain/i.test(annotations['proxy.istio.io/config'] ?? '');
    if (hasChosen || seconds <= guardSeconds(annotations[guardAnnotation] ?? '')) return [];
    const spec = await dryRunGuarded(cluster, { namespace, revision, isClassic: false }, defaultGuard(seconds));
    const risks = proxyOrderRisks(asObject(spec)).filter(({ code }) => code === 'proxy-stops-first');
    const start = `with a classic sidecar of ${revision}`;
    return risks.map((each) => ({
      ...each,
      severity: 'warning',
      path: `${namespace}/${owner}`,
      message: `${start}, ${each.message}`,
    }));
  });
  return found.flat();
}

function initProblem(revision: string): Problem {
  const problem = initContainerProblem(revision);
  return {
    ...problem,
    message: `Krispr may keep its sidecar native until the next deploy. Otherwise ${problem.message}`,
  };
}

async function readDependence(cluster: ApiServer, pod: Pod, { namespace, revision }: Hold, isNative: boolean) {
  const template = await readTemplate(cluster, pod, namespace);
  if (template === undefined) return [];
  const dependences = sidecarKindDependences(template.at);
  const change = { wasNative: !isNative, isNative };
  if (sidecarKindProblems(dependences, change, revision).length === 0) return [];
  // Krispr keeps the kind of sidecar for only some pods. Fairway's injector accepts a pod's own proxy with both kinds.
  const found = await dryRunTemplate(cluster, namespace, template.controller);
  if (typeof found !== 'string' && nativeSidecarKey in found) return 'kept';
  const left = dependences.filter((each) => typeof found === 'string' || (each !== 'hook' && each !== 'native'));
  const problems = sidecarKindProblems(left, change, revision);
  // A quota can reject the dry run too.
  const isCertain = typeof found !== 'string' || /is invalid: .*(?:istio-proxy|preStop)/.test(found);
  return problems.map((each): Problem => ({ ...each, severity: isCertain ? 'error' : 'warning' }));
}
