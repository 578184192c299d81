// Whether the successor of an injected pod may not work with its next sidecar.
import type { Problem } from '../std/errors.ts';
import { type JsonObject, nameOf, objectAt, objectsAt, textsAt, valueAt } from '../std/json.ts';
import { listNames } from '../std/list-names.ts';
import { initContainerProblem, isIstioContainer, mayDependOnSidecarKind } from './init-containers.ts';
import { nativeSidecarKey } from './native-sidecars.ts';
import { namesGatewayTemplate, ownProxyPath, proxyName } from './own-proxy.ts';
import { hasNativeSidecar, usesCniPlugin } from './proxy-revision.ts';
import { hasKeptKind } from './sent-fields.ts';
import { sidecarKindDependences, sidecarKindProblems } from './sidecar-kind.ts';

export interface NextSidecar {
  readonly revision: string;
  /** For pods that do not choose their kind. */
  readonly isNative: boolean;
  /** Whether Krispr may keep the classic sidecar of a pod with init containers. */
  readonly mayKeepKind?: boolean;
}

/** At most one warning. */
export function injectedPodProblems(pod: JsonObject, { revision, isNative }: NextSidecar): readonly Problem[] {
  const list = ownProxyPath((path) => valueAt(pod, path))?.[1];
  if (list === undefined || (list === 'initContainers') === isNative) return [];
  const spec = objectAt(pod, 'spec');
  const others = { ...spec, [list]: objectsAt(spec, list).filter((each) => nameOf(each) !== proxyName) };
  // A gateway has only its proxy, which is never a native sidecar.
  if (objectsAt(others, 'containers').length === 0) return [];
  const at = (path: readonly string[]) => valueAt({ ...pod, spec: others }, path);
  const problems = sidecarKindProblems(sidecarKindDependences(at), { wasNative: !isNative, isNative }, revision);
  return problems.length === 0 && mayDependOnSidecarKind(at) ? [initContainerProblem(revision, isNative)] : problems;
}

/** False if its sidecar is classic, or may be. */
export function successorIsNative(pod: JsonObject, { isNative, mayKeepKind }: NextSidecar): boolean {
  const annotations = textsAt(objectAt(pod, 'metadata'), 'annotations');
  if (nativeSidecarKey in annotations && !hasKeptKind(pod)) return annotations[nativeSidecarKey] !== 'false';
  const mayStay =
    mayKeepKind === true && hasNativeSidecar({ annotations }) === false && ownInitContainers(pod).length > 0;
  return isNative && !mayStay;
}

/** For a next revision with Istio's CNI plugin. That redirects traffic from the pod's start, also while a classic proxy does not run yet. */
export function initNetworkProblems(pod: JsonObject, next: NextSidecar): readonly Problem[] {
  const metadata = { annotations: textsAt(objectAt(pod, 'metadata'), 'annotations') };
  const hasNetwork = usesCniPlugin(metadata) === false || hasNativeSidecar(metadata) === true;
  if (!hasNetwork || successorIsNative(pod, next) || namesGatewayTemplate((path) => valueAt(pod, path))) return [];
  const redirected = ownInitContainers(pod).filter(
    (each) => objectAt(each, 'securityContext')['runAsUser'] !== proxyUser,
  );
  if (redirected.length === 0) return [];
  const message = `${next.revision} uses Istio's CNI plugin, so before a classic sidecar its init containers have no network: ${listNames(redirected.map(nameOf))}`;
  const hint = `if they need one, annotate the template with ${nativeSidecarKey}: "true", or run them as user ${proxyUser}`;
  return [{ code: 'init-without-network', severity: 'warning', message, hint }];
}

const proxyUser = 1337;

function ownInitContainers(pod: JsonObject): readonly JsonObject[] {
  return objectsAt(objectAt(pod, 'spec'), 'initContainers').filter((each) => !isIstioContainer(nameOf(each)));
}
