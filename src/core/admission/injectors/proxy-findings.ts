// Findings about running proxies whose control plane is removed, or will be. A change of the template does not reach them if nothing restarts
// their workload. Also finds running pods that lack their proxy.
import type { Problem } from '../../std/errors.ts';
import { injectKey, type Labels, membershipOf, revisionKey } from '../../workload/index.ts';
import { deploymentConfigKey } from '../../workload/manifests/index.ts';
import { hasTemplate, type RuleFacts, type WorkloadFacts } from './aging.ts';
import { type Injector, injectedByFairway } from './configuration.ts';
import { type Injection, injectorsFor, isLabelledByKrispr } from './template-findings.ts';

/** The pods of one workload whose proxies have the same revision. */
export interface RunningProxies {
  /** namespace/Kind/name */
  readonly workload: string;
  readonly revision: string;
  /** `fairway move` has replaced these proxies. They still renew their certificates at the control plane of this revision. */
  readonly isMovedAway?: boolean;
  /** The kind of sidecar that an annotation of the pods has chosen. Krispr may have set it. */
  readonly isNative?: boolean;
}

export interface ControlPlanes {
  readonly injectors: readonly Injector[];
  /** Revisions of the istiods in this cluster. */
  readonly istiods: readonly string[];
  readonly isRetired: (revision: string) => boolean;
}

export function proxyFindings(
  { workload: path, revision, isMovedAway = false }: RunningProxies,
  { injectors, istiods, isRetired }: ControlPlanes,
): readonly Problem[] {
  const isServed = injectors.some((injector) => injector.revision === revision);
  const code = 'proxy-left-behind';
  const has = isMovedAway
    ? `running pods were moved from ${revision}, and renew their certificates there`
    : `running pods have the proxy of ${revision}`;
  if (!isServed && !istiods.includes(revision)) {
    const effect = `${isMovedAway ? '' : 'they get no configuration, and '}their certificates expire within 24 h`;
    const message = `${has}, but neither an injector nor an istiod of ${revision} is left: ${effect}`;
    const hint = 'restart the workload now; with the update strategy OnDelete, delete its pods one by one';
    return [{ code, severity: 'error', path, message, hint }];
  }
  if (isServed && !isRetired(revision))
    return istiods.includes(revision) ? [] : withoutIstiod({ workload: path, revision }, injectors);
  const message = `${has}, ${isServed ? 'but it is retired' : 'but no injector serves it'}`;
  const hint = `keep istiod of ${revision} until they are replaced: restart the workload, or delete its pods one by one`;
  return [{ code, severity: 'warning', path, message, hint }];
}

/** istiod's own injector fails without istiod, which is another finding. Fairway's injector goes on. */
function withoutIstiod(
  { workload: path, revision }: RunningProxies,
  injectors: readonly Injector[],
): readonly Problem[] {
  if (!injectedByFairway(injectors).includes(revision)) return [];
  const message = `running pods need the control plane of ${revision}, but no istiod of it runs in this cluster`;
  const hint = 'start it again, unless it runs in another cluster: without it, certificates expire within 24 h';
  return [{ code: 'proxy-left-behind', severity: 'warning', path, message, hint }];
}

/** A running pod that has no proxy, although it has not switched injection off. */
export interface UninjectedPod {
  /** namespace/Kind/name */
  readonly workload: string;
  readonly namespace: string;
  /** Whether it has a revision label. */
  readonly hasLabel: boolean;
}

/** One for each workload. Only the metadata of pods is read, so the workload's template shows the host's network and Windows. */
export function missingProxyFindings(
  pods: readonly UninjectedPod[],
  workloads: readonly WorkloadFacts[],
  labelsOf: (namespace: string) => Labels,
  rules: RuleFacts | undefined,
): readonly Problem[] {
  const isOptedIn = (name: string): boolean =>
    rules?.labelsUnlabelled(name) === true && rules.revisionOf(name) !== undefined;
  const outside = new Set(workloads.filter(({ isOutside }) => isOutside === true).map(({ key }) => key));
  const inMesh = pods.filter(
    ({ workload, namespace: name, hasLabel }) =>
      (hasLabel || isOptedIn(name)) &&
      !outside.has(workload) &&
      membershipOf({ namespace: { name, labels: labelsOf(name) }, ...(!hasLabel && { pod: { labels: {} } }) }).kind !==
        'out',
  );
  return Array.from(new Map(inMesh.map(({ workload, hasLabel }) => [workload, hasLabel])), ([path, hasLabel]) => ({
    code: 'proxy-missing',
    severity: 'warning',
    path,
    message: `running pods ${hasLabel ? `have the label ${revisionKey}, but no proxy` : 'got no label from Krispr, and so no proxy'}: mutual TLS and the mesh's policies do not apply to them`,
    hint: `recreate the pods while an injector serves their revision; if they need no proxy, label them ${injectKey}=false`,
  }));
}

/** Workloads without a label whose running pods have a sidecar, and whose next pods get none. Those that request one have another finding. */
export function lostProxyFindings(
  proxies: readonly RunningProxies[],
  workloads: readonly WorkloadFacts[],
  injection: Injection,
): readonly Problem[] {
  const { rules, hasKrispr, labelsOf } = injection;
  if (hasKrispr && rules === undefined) return [];
  // The template of a running pod can be in another workload: in a DeploymentConfig, or in the one that a Rollout names.
  const templates = new Map(workloads.flatMap(({ key, templateIn }) => (templateIn ? [[key, templateIn]] : [])));
  const running = new Set(
    proxies.flatMap(({ workload: key }) => [key, templates.get(key) ?? deploymentConfigKey(key)]),
  );
  return workloads.filter(hasTemplate).flatMap((each): readonly Problem[] => {
    const { key: path, namespace, revision, isOutside, templateProxy, podLabels } = each;
    const isPlain = (revision ?? templateProxy ?? podLabels?.[injectKey]) === undefined && isOutside !== true;
    if (!running.has(path) || !isPlain || membershipOf({ namespace: { labels: labelsOf(namespace) } }).kind === 'out')
      return [];
    if (injectorsFor(each, injection).length > 0 || isLabelledByKrispr(each, injection)) return [];
    const isWanted = rules?.labelsUnlabelled(namespace) === true && rules.revisionOf(namespace) !== undefined;
    const message = `its running pods have a sidecar, but new pods get none: neither its template nor Krispr gives them the label ${revisionKey}`;
    const hint = `deploy it with \`fairway mutate\`; if it is to leave the mesh, label its pods ${injectKey}=false`;
    return [{ code: 'sidecar-lost', severity: isWanted ? 'error' : 'warning', path, message, hint }];
  });
}
