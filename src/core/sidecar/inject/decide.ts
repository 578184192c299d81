// Decides whether the injector adds a proxy to a pod, and returns warnings for the pod's owner.
import type { JsonObject } from '../../std/json.ts';
import {
  followsUnusualValues,
  type InjectionPolicy,
  injectKey,
  injectValueProblem,
  type Membership,
  meaningOf,
  membershipOf,
  type PodFacts,
  podFactsOf,
  unusualInjectValue,
} from '../../workload/index.ts';
import { istioVersionOf, type Versioned } from './image.ts';

export type Because = Exclude<Membership, { kind: 'unknown' }>['because'];

export interface Decision {
  readonly inject: boolean;
  readonly because: Because;
  readonly warnings: readonly string[];
}

/** Decides as Istio's handler of the revision's version does. Only `compat: istio` adds a proxy to a Windows pod; the API server rejects such a pod. */
export function decide(
  injector: InjectionPolicy,
  pod: JsonObject,
  namespace: string,
  request: Versioned = {},
): Decision {
  const facts = podFactsOf(pod);
  const isWindows = facts.isWindows && request.compat !== 'istio';
  const value = unusualInjectValue(facts);
  const isFollowed = value !== undefined && followsUnusualValues(istioVersionOf(request));
  const own = isFollowed ? withValue(facts, meaningOf(value)) : facts;
  const membership = membershipOf({ pod: { ...own, isWindows }, namespace: { name: namespace }, injector });
  const because = membership.because as Because;
  return { inject: membership.kind === 'in', because, warnings: warningsOf(because, value, injector) };
}

function withValue(facts: PodFacts, value: string): PodFacts {
  const place = injectKey in facts.labels ? 'labels' : 'annotations';
  return { ...facts, [place]: { ...facts[place], [injectKey]: value } };
}

function warningsOf(because: Because, value: string | undefined, { policy }: InjectionPolicy): string[] {
  if (because === 'host-network' || because === 'system-namespace') return [];
  return [
    ...(value === undefined ? [] : [injectValueProblem(value).message]),
    ...(because === 'illegal-policy' ? [`illegal policy ${JSON.stringify(policy)}: nothing is injected`] : []),
    ...(because === 'windows' ? ['a Windows pod gets no proxy'] : []),
  ];
}
