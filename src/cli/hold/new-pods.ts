// The risks of the revision that new pods of a namespace already get. Dry runs of their own templates show which risks are certain.
import type { Problem } from '../../core/std/errors.ts';
import { asObject } from '../../core/std/json.ts';
import {
  controllersAbove,
  directController,
  hasNativeSidecar,
  injectedRevision,
  type Labels,
  nativeSidecarKey,
  needsNativeSidecar,
  type Reader,
  revisionName,
  sidecarKindDependences,
} from '../../core/workload/index.ts';
import { workloadKey } from '../../core/workload/manifests/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { NamespaceRisks } from '../shared/change/namespace-risks.ts';
import type { Target } from '../shared/change/namespace-sidecars.ts';
import { replicaSetsOf } from '../shared/cluster-objects.ts';
import { dryRunTemplate } from '../shared/dry-run-pod.ts';
import { noneIfForbidden } from '../shared/list-objects.ts';
import { mapConcurrently } from '../shared/map-concurrently.ts';
import { readPods } from '../shared/pods.ts';
import { readTemplate } from './read-template.ts';

/** An error means that new pods will not work. */
export async function readNewPodProblems(cluster: ApiServer, target: Target): Promise<readonly Problem[]> {
  const risks = await new NamespaceRisks(cluster).of(target);
  const controllers = risks.some(({ code }) => code === 'sidecar-kind')
    ? await readControllers(cluster, target)
    : undefined;
  const found = await mapConcurrently(risks, async (risk): Promise<readonly Problem[]> => {
    if (risk.path === undefined) return [risk];
    if (risk.code === 'sidecar-kind') return await confirm(cluster, risk, controllers?.get(risk.path), target);
    return [risk.code === 'sidecar-rejected' ? { ...risk, severity: 'error' } : risk];
  });
  return found.flat();
}

/** By the key of a workload: the direct controller of its newest pod. Krispr remembers kinds of sidecar by that. */
async function readControllers(cluster: ApiServer, { namespace }: Target) {
  const topOf = controllersAbove(await replicaSetsOf(cluster, namespace).catch(noneIfForbidden));
  const owners = (await readPods(cluster, namespace))
    .toSorted((a, b) => Date.parse(a.metadata.creationTimestamp ?? '') - Date.parse(b.metadata.creationTimestamp ?? ''))
    .map(directController);
  return new Map(owners.map((each) => [workloadKey({ name: '', ...topOf(namespace, each), namespace }), each]));
}

/** @param owner undefined for a workload without pods, whose risk stays a warning */
async function confirm(
  cluster: ApiServer,
  risk: Problem,
  owner: ReturnType<typeof directController> | undefined,
  { namespace, revision }: Target,
): Promise<readonly Problem[]> {
  const [, kind = '', name = ''] = risk.path?.split('/') ?? [];
  const template = await readTemplate(cluster, owner ?? { kind, name }, namespace);
  if (template === undefined) return [risk];
  const certain: Problem = { ...risk, severity: owner === undefined ? 'warning' : 'error' };
  const annotations = await dryRunTemplate(cluster, namespace, template.controller, asObject(template.at([])));
  // A quota can reject the dry run too.
  if (typeof annotations === 'string')
    return [/is invalid: .*(?:istio-proxy|preStop)/.test(annotations) ? certain : risk];
  const injected = injectedRevision({ annotations });
  // While Krispr is down, the successor of a running pod may get no sidecar.
  if (injected === undefined) return owner === undefined ? [] : [risk];
  return revisionName(injected) === revision ? judgeAccepted(template.at, annotations, { risk, certain }) : [];
}

/** @param annotations those of a dry-run pod with this template */
function judgeAccepted(template: Reader, annotations: Labels, { risk, certain }: Record<'risk' | 'certain', Problem>) {
  const dependences = sidecarKindDependences(template);
  const untilDeploy = `Krispr keeps its kind of sidecar until the next deploy. After that, ${risk.message}`;
  if (nativeSidecarKey in annotations) return dependences.length > 0 ? [] : [{ ...risk, message: untilDeploy }];
  // Fairway's injector accepts a pod's own proxy with both kinds.
  const unmet = dependences.filter((each) => needsNativeSidecar(each) !== hasNativeSidecar({ annotations }));
  if (unmet.length === 0) return [risk];
  return unmet.every((each) => each === 'hook' || each === 'native') ? [] : [certain];
}
