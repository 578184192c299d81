// Whether the successor of an injected pod may not work with the other kind of sidecar.
import type { Problem } from '../std/errors.ts';
import { type JsonObject, nameOf, objectAt, objectsAt, valueAt } from '../std/json.ts';
import { initContainerProblem, mayDependOnSidecarKind } from './init-containers.ts';
import { ownProxyPath, proxyName } from './own-proxy.ts';
import { sidecarKindDependences, sidecarKindProblems } from './sidecar-kind.ts';

interface NextSidecar {
  readonly revision: string;
  readonly isNative: boolean;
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
