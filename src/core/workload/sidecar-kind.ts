// Finds pods that work with only one kind of sidecar, native or classic, and do not name it in an annotation.
import type { Problem } from '../std/errors.ts';
import { listNames } from '../std/list-names.ts';
import { isIstioContainer } from './init-containers.ts';
import { injectionStatusKey } from './labels.ts';
import { isNativeByDefault, nativeSidecarKey } from './native-sidecars.ts';
import {
  endsProxy,
  findContainerPath,
  namesGatewayTemplate,
  ownProxyPath,
  type Reader,
  rewritesHandlers,
} from './own-proxy.ts';
import { suppliesProxyFiles } from './proxy-files.ts';
import { isBelowProxyLimits } from './proxy-limits.ts';

/** By reason: whether pods need a native sidecar, what the template has, and what happens with the other kind. */
const dependences = {
  injected: [false, 'its template contains a classic proxy', 'its pods keep the old image and control plane'],
  hook: [false, 'its container istio-proxy has a preStop hook without exec', 'the API server rejects its pods'],
  files: [false, 'an init container can write files for the proxy', 'its pods may never start'],
  native: [true, 'its istio-proxy is an init container', 'the API server rejects its pods'],
  early: [true, 'an init container has a probe or postStart hook that needs the proxy', 'its pods may never start'],
  limits: [true, 'its pods have lower limits than a proxy has by default', 'the API server may reject its pods'],
  job: [true, 'its pods belong to Jobs', 'the proxy keeps them running, so no Job completes'],
} as const;

export type KindDependence = keyof typeof dependences;

/**
 * Why the pod depends on a kind of sidecar. It can depend on both, as a Job with files for the proxy does.
 * Source of `injected`, `hook` and `native`: Istio's `reapplyOverwrittenContainers`.
 */
export function sidecarKindDependences(at: Reader): readonly KindDependence[] {
  if (at(['metadata', 'annotations', nativeSidecarKey]) !== undefined) return [];
  const own = ofOwnProxy(at);
  if (own === 'native' || own === 'injected') return [own];
  if (own === 'hook') return suppliesProxyFiles(at) ? [own, 'files'] : [own];
  return guesses.filter(([, applies]) => applies(at)).map(([dependence]) => dependence);
}

const guesses = [
  ['early', needsProxyEarly],
  ['job', leavesProxyRunning],
  ['limits', isBelowProxyLimits],
  ['files', suppliesProxyFiles],
] as const;

function ofOwnProxy(at: Reader): KindDependence | undefined {
  const has = (...path: readonly string[]): boolean => at(path) !== undefined;
  const path = ownProxyPath(at);
  if (path === undefined) return undefined;
  if (path[1] === 'initContainers') return 'native';
  // Istio's template for gateways never uses a native sidecar.
  if (namesGatewayTemplate(at) || !has('spec', 'containers', '1', 'name')) return undefined;
  if (has('metadata', 'annotations', injectionStatusKey)) return 'injected';
  return ['sleep', 'httpGet', 'tcpSocket'].some((key) => has(...path, 'lifecycle', 'preStop', key))
    ? 'hook'
    : undefined;
}

const forwardedProbes = ['httpGet', 'tcpSocket', 'grpc'];

/** istiod sends these through the agent, but the kubelet runs them before it starts a classic proxy. */
const earlyHandlers = [
  ...forwardedProbes.map((kind) => ['startupProbe', kind]),
  ...['httpGet', 'tcpSocket'].map((kind) => ['lifecycle', 'postStart', kind]),
];

function needsProxyEarly(at: Reader): boolean {
  const hasHandler = (_: unknown, path: readonly string[]) =>
    earlyHandlers.some((handler) => at([...path, ...handler]) !== undefined) ||
    (forwardedProbes.some((kind) => at([...path, 'livenessProbe', kind]) !== undefined) &&
      hasLaterInitWork(at, Number(path.at(-1))));
  return findContainerPath(at, hasHandler, ['initContainers']) !== undefined && rewritesHandlers(at);
}

/** Whether a classic proxy may start long after the init container with this index. Istio's own init containers end at once. */
export function hasLaterInitWork(at: Reader, index: number): boolean {
  const delays = (name: unknown, path: readonly string[]) =>
    Number(path.at(-1)) > index && !isIstioContainer(name) && isAwaited(at, path);
  return findContainerPath(at, delays, ['initContainers']) !== undefined;
}

/** The kubelet waits for a sidecar only if that has a startup probe or a postStart hook. */
function isAwaited(at: Reader, path: readonly string[]): boolean {
  const wait = at([...path, 'startupProbe']) ?? at([...path, 'lifecycle', 'postStart']);
  return at([...path, 'restartPolicy']) !== 'Always' || wait !== undefined;
}

function leavesProxyRunning(at: Reader): boolean {
  const restarts = at(['spec', 'restartPolicy']);
  if (restarts !== 'Never' && restarts !== 'OnFailure') return false;
  const ends = (_: unknown, path: readonly string[]) =>
    ['command', 'args']
      .flatMap((key) => at([...path, key]))
      .some((word) => typeof word === 'string' && endsProxy(word));
  return findContainerPath(at, ends) === undefined;
}

export function needsNativeSidecar(dependence: KindDependence): boolean {
  return dependences[dependence][0];
}

/** Whether a pod's sidecar was native, and whether it is with its new revision. */
interface KindChange {
  readonly wasNative: boolean;
  /** Undefined: it may be either. */
  readonly isNative: boolean | undefined;
}

/** By the versions of Istio, which may be unknown. An unknown old version counts as classic. */
export function defaultKindChange(
  { from, to }: { readonly from: string | undefined; readonly to: string | undefined },
  kubernetesMinor: number | undefined,
): KindChange {
  const isNative = isNativeByDefault(to, kubernetesMinor);
  return {
    wasNative: from !== undefined && isNativeByDefault(from, kubernetesMinor),
    isNative: isNative && to === undefined ? undefined : isNative,
  };
}

/** Whether the pods can stop working. False if they already run with the wrong kind, because then some setting makes them work. */
export function breaksPods(dependence: KindDependence, { wasNative, isNative }: KindChange): boolean {
  const needsNative = needsNativeSidecar(dependence);
  return needsNative !== isNative && (needsNative === wasNative || dependence === 'injected');
}

/** What the injectors of a cluster do. */
export interface InjectedKinds {
  /** By revision: whether its injector gives pods native sidecars. */
  readonly sidecarKinds?: ReadonlyMap<string, boolean>;
  /** The revisions that Fairway injects. Its injector merges a pod's own proxy with both kinds of sidecar. */
  readonly ownInjectors?: readonly string[];
}

/** Whether a workload needs the annotation before the label of its namespace changes. A Job does not, because its template cannot change. */
export function needsKindAnnotation(
  {
    kind,
    kindDependences = [],
  }: { readonly kind: string; readonly kindDependences?: readonly KindDependence[] | undefined },
  { from, to }: Readonly<Record<'from' | 'to', string>>,
  { sidecarKinds, ownInjectors = [] }: InjectedKinds,
): boolean {
  const [wasNative, isNative] = [sidecarKinds?.get(from), sidecarKinds?.get(to)];
  if (kind === 'Job' || wasNative === undefined || isNative === undefined) return false;
  const isMerged = isNative && ownInjectors.includes(to);
  return kindDependences.some(
    (each) => each !== 'injected' && !(isMerged && each === 'hook') && breaksPods(each, { wasNative, isNative }),
  );
}

/** The hint for workloads that need the annotation. */
export function kindAnnotationHint(workloads: readonly string[], isNative: boolean): string {
  return `first annotate the pod template of ${listNames(workloads)} with ${nativeSidecarKey}: "${isNative}"`;
}

const exceptions: Partial<Record<KindDependence, string>> = {
  files: ', or with "true" if the proxy starts without these files',
  job: ', or with "false" if its Jobs already complete with a classic sidecar',
};

/** A warning if the pods stop working with `revision`. */
export function sidecarKindProblems(
  all: readonly KindDependence[],
  change: KindChange,
  revision: string,
): readonly (Problem & { readonly severity: 'warning' })[] {
  const dependence = all.find((each) => breaksPods(each, change));
  if (dependence === undefined) return [];
  const [needsNative, has, result] = dependences[dependence];
  const message = `${has}; if the istiod of ${revision} injects ${needsNative ? 'classic' : 'native'} sidecars, ${result}`;
  const otherwise = exceptions[dependence] ?? '';
  const hint = `${dependence === 'injected' ? 'inject it after fairway mutate, or ' : ''}annotate the template with ${nativeSidecarKey}: "${needsNative}"${otherwise}`;
  return [{ severity: 'warning', code: 'sidecar-kind', message, hint }];
}
