// All findings of `fairway doctor` about a snapshot of a cluster.
import type { Problem } from '../../std/errors.ts';
import { type Labels, selectableLabels } from '../../workload/index.ts';
import { type AgingFacts, agingFindings, stuckFindings, unlabelledFindings, type WorkloadFacts } from './aging.ts';
import { assignmentFindings } from './assignment-findings.ts';
import { type Configuration, type Injector, injectorsOf, krisprsOf, revisionBehind } from './configuration.ts';
import { classFindings, orderFindings, switchedOffFindings } from './findings.ts';
import { namespaceFindings } from './namespace-findings.ts';
import { assumedSettings, type NativeSidecarSetting, type NodeFacts, nativeFindings, sidecarKinds } from './native.ts';
import { newPodFindings } from './new-pod-findings.ts';
import { type PolicyFacts, policyFindings } from './policy-findings.ts';
import { type Probe, probeFindings } from './probe-findings.ts';
import {
  lostProxyFindings,
  missingProxyFindings,
  proxyFindings,
  type RunningProxies,
  type UninjectedPod,
} from './proxy-findings.ts';
import { remoteFindings } from './remote.ts';
import { isDeactivated } from './switched-off.ts';
import { type Injection, templateFindings } from './template-findings.ts';
import { bundleHint, type Trust, trustFindings } from './trust.ts';
import { type CheckedValidator, validatorFindings } from './validator-findings.ts';

interface RunningPod {
  readonly workload: string;
  readonly namespace: string;
  readonly labels: Labels;
  /** Its hooks are not known, so each old pinned image counts. */
  readonly hasOutdatedAgent?: true;
}

export interface Snapshot extends AgingFacts {
  readonly configurations: readonly Configuration[];
  readonly probes: readonly Probe[];
  readonly nodes: readonly NodeFacts[];
  readonly nativeSettings: readonly NativeSidecarSetting[];
  readonly trust: readonly Trust[];
  readonly validators: readonly CheckedValidator[];
  /** Revisions of the istiods that run in this cluster. */
  readonly istiods: readonly string[];
  readonly proxies: readonly RunningProxies[];
  /** Those of the last completed pod of CronJobs. `isNative` is set even without an annotation. */
  readonly lastJobProxies?: readonly RunningProxies[];
  readonly uninjected: readonly UninjectedPod[];
  /** One pod for each revision label of an owner that Krispr does not watch. */
  readonly operatorPods?: readonly RunningPod[];
  /** One running pod with a sidecar for each set of labels. */
  readonly distinctPods?: readonly Pick<RunningPod, 'namespace' | 'labels'>[];
  /** The pods of such owners that name their own injection templates. */
  readonly templatePods?: readonly (RunningPod & Pick<WorkloadFacts, 'customInjection'>)[];
  /** About pods that `fairway move` has not finished. */
  readonly unfinishedCalls?: readonly Problem[];
  /** About Services that a move has not restored. */
  readonly services?: readonly Problem[];
  /** Undefined unless Krispr runs as a policy of the API server. */
  readonly policy: PolicyFacts | undefined;
  /** Updates of StatefulSets that cannot finish by themselves. */
  readonly stuck: readonly Problem[];
  /** Objects that do not select pods with the current revision. */
  readonly lost: readonly Problem[];
  readonly selectingServices?: Injection['selectingServices'];
  /** Findings about holds. */
  readonly held?: readonly Problem[];
  /** When the last certificate of a bundle expires, or why the bundle cannot be read. */
  readonly bundleExpiry: (caBundle: string) => number | string;
}

/** Errors come first, then warnings, both in a fixed order. `nextSteps` are those of `adopt`, by namespace. */
export function diagnose(snapshot: Snapshot, nextSteps?: ReadonlyMap<string, string>): readonly Problem[] {
  const { configurations, namespaces, probes, policy, rules, selectingServices } = snapshot;
  const injectors = injectorsOf(configurations);
  const krisprs = krisprsOf(configurations);
  const hasKrispr = krisprs.length > 0 || policy !== undefined;
  const labels = new Map(namespaces.map((each) => [each.name, selectableLabels(each)]));
  const injection: Injection = {
    injectors,
    hasKrispr,
    isPolicy: krisprs.length === 0,
    rules,
    selectingServices,
    labelsOf: (at) => labels.get(at) ?? {},
  };
  const controlPlanes = { injectors, istiods: snapshot.istiods, isRetired: rules?.isRetired ?? (() => false) };
  const untagged = { ...snapshot, workloads: snapshot.workloads.map((each) => withoutTag(each, injectors)) };
  const problems = [
    ...[injectors.length === 0 ? injectorMissing : [], hasKrispr ? [] : krisprMissing].flat(),
    ...orderFindings(krisprs, injectors),
    ...probes.flatMap((probe) => probeFindings(probe, injection)),
    ...configurations.flatMap((configuration) => bundleFindings(configuration, snapshot)),
    ...trustFindings(snapshot.trust, configurations),
    ...validatorFindings(snapshot.validators, controlPlanes),
    ...(policy === undefined ? [] : policyFindings(policy)),
    ...classFindings(injectors),
    ...[switchedOffFindings(configurations), remoteFindings(configurations)].flat(),
    ...namespaces.flatMap(
      (namespace) =>
        namespaceFindings(namespace, injectors, controlPlanes.isRetired, nextSteps?.get(namespace.name)).problems,
    ),
    ...assignmentFindings(namespaces, injectors, rules),
    ...snapshot.workloads.flatMap((workload) => templateFindings(workload, injection)),
    ...newPodFindings(snapshot, injection, kindsOf(snapshot, injectors)),
    ...snapshot.proxies.flatMap((proxies) => proxyFindings(proxies, controlPlanes)),
    ...lostProxyFindings(snapshot.proxies, snapshot.workloads, injection),
    ...missingProxyFindings(snapshot.uninjected, snapshot.workloads, injection.labelsOf, rules),
    ...[snapshot.unfinishedCalls ?? [], snapshot.services ?? []].flat(),
    ...snapshot.stuck,
    ...snapshot.lost,
    ...(snapshot.held ?? []),
    ...stuckFindings(untagged),
    ...nativeFindings(snapshot.nodes, snapshot.nativeSettings),
    ...(policy === undefined ? agingFindings(untagged) : []),
    ...unlabelledFindings(snapshot),
  ];
  const rank = ({ severity }: Problem): number => (severity === 'error' ? 0 : 1);
  return problems.sort((a, b) => rank(a) - rank(b));
}

function kindsOf({ nativeSettings, nodes, rules }: Snapshot, injectors: readonly Injector[]) {
  const assumed = assumedSettings(
    injectors.map(({ revision }) => revision),
    rules?.versionOf,
  );
  return sidecarKinds([...assumed, ...nativeSettings], nodes);
}

/** With the revision that its label stands for. */
function withoutTag(workload: WorkloadFacts, injectors: readonly Injector[]): WorkloadFacts {
  const { revision } = workload;
  return revision === undefined ? workload : { ...workload, revision: revisionBehind(injectors, revision) };
}

const injectorMissing: Problem = {
  code: 'injector-missing',
  severity: 'error',
  message: 'no webhook configuration of this cluster injects sidecars, so new pods start without a proxy',
  hint: 'install a control plane, or choose another cluster with --context',
};

const krisprMissing: Problem = {
  code: 'krispr-missing',
  severity: 'warning',
  message: 'Krispr is not installed, so only CI sets revision labels',
  hint: 'fairway admission manifests prints the manifests to install it',
};

function bundleFindings(
  { metadata, webhooks = [] }: Configuration,
  { bundleExpiry, nowMs }: Snapshot,
): readonly Problem[] {
  return webhooks.flatMap((webhook): readonly Problem[] => {
    const { name, clientConfig } = webhook;
    if (clientConfig?.service === undefined || isDeactivated(webhook)) return [];
    const report = (message: string): readonly Problem[] => [
      {
        code: 'ca-bundle',
        severity: 'error',
        path: `${metadata.name}/${name}`,
        message,
        hint: bundleHint,
      },
    ];
    if (clientConfig.caBundle === undefined || clientConfig.caBundle === '')
      return report('there is no caBundle, so API servers do not trust the webhook');
    const expiry = bundleExpiry(clientConfig.caBundle);
    if (typeof expiry === 'string') return report(`cannot read the caBundle: ${expiry}`);
    return expiry <= nowMs ? report('all certificates of the caBundle have expired') : [];
  });
}
