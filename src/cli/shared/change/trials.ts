// Lets a revision inject dry-run pods. The label of a namespace chooses its injector, so that often needs another namespace.
import { namesInjector } from '../../../core/admission/injectors/index.ts';
import {
  controlPlaneNamespace,
  type Labels,
  mayHaveSidecars,
  overridingLabel,
  revisionKey,
} from '../../../core/workload/index.ts';
import type { ApiServer } from '../../../ports/cluster.ts';
import { dryRunSidecar, type Sidecar } from '../dry-run-pod.ts';
import { enforcesPodSecurity } from '../pod-security.ts';

/** The revisions of a namespace's pods; not tags. */
export type RevisionChange = Readonly<Record<'namespace' | 'from' | 'to', string>>;
export type Namespaces = readonly { readonly name: string; readonly labels: Labels }[];

export interface Trials {
  /** By namespace. */
  readonly labels: ReadonlyMap<string, Labels>;
  /** A few namespaces in which a dry-run pod may get this revision, the best first. */
  readonly namespacesFor: (revision: string) => readonly string[];
  /** The result of `dryRunSidecar`, read once for each revision. */
  readonly sidecarOf: (revision: string) => Promise<Sidecar | string | undefined>;
}

export const missingRight = /cannot create resource/;
/** These say nothing about the sidecar: a server is busy or down, or a quota has no room for one more pod. */
export const passingFailure = /failed calling webhook|exceeded quota|timeout|timed out|too many requests|^HTTP \d/i;
const mostNamespaces = 4;

/** @param preferred the namespace to try first */
export function newTrials(cluster: ApiServer, all: Namespaces, preferred?: string): Trials {
  const spare = [...(preferred === undefined ? [] : [preferred]), ...spareNamespaces(all)];
  const namespacesFor = (revision: string) => {
    const labelled = all.find(({ labels }) => labels[revisionKey] === revision);
    return [...new Set(spare.concat(labelled?.name ?? []))];
  };
  const known = new Map<string, ReturnType<Trials['sidecarOf']>>();
  const sidecarOf = (revision: string) => {
    const sidecar = known.get(revision) ?? readSidecar(cluster, namespacesFor(revision), revision);
    known.set(revision, sidecar);
    return sidecar;
  };
  return { labels: new Map(all.map(({ name, labels }) => [name, labels])), namespacesFor, sidecarOf };
}

/** For objects from files, which allow no dry run. */
export function noTrials(cluster: ApiServer, all: Namespaces): Trials {
  return { ...newTrials(cluster, all), namespacesFor: () => [], sidecarOf: () => Promise.resolve(undefined) };
}

/**
 * A few namespaces in which the label of a pod chooses its injector. Those with Pod Security come last, because they may reject all
 * sidecars. That of the control plane is always among them, because all others may have the same LimitRange.
 */
export function spareNamespaces(all: Namespaces): readonly string[] {
  return all
    .filter((each) => mayHaveSidecars(each) && overridingLabel(each.labels) === undefined)
    .toSorted((a, b) => Number(enforcesPodSecurity(a.labels)) - Number(enforcesPodSecurity(b.labels)))
    .map(({ name }) => name)
    .filter((name, index) => index < mostNamespaces || name === controlPlaneNamespace);
}

async function readSidecar(cluster: ApiServer, namespaces: readonly string[], revision: string) {
  const refusals: string[] = [];
  for (const namespace of namespaces) {
    const sidecar = await dryRunSidecar(cluster, namespace, revision);
    if (typeof sidecar === 'object') return sidecar;
    if (sidecar !== undefined && !missingRight.test(sidecar)) refusals.push(sidecar);
    // Each call of an injector that hangs takes ten seconds.
    if (refusals.filter((each) => namesInjector(each) && /deadline exceeded/.test(each)).length > 1) break;
  }
  // It is the injector's failure only if no namespace has another reason.
  return refusals.find((each) => !isInjectorFailure(each)) ?? refusals[0];
}

export function isInjectorFailure(refusal: string): boolean {
  return namesInjector(refusal) || /^Pod "[^"]*" is invalid/.test(refusal);
}

/** Whether the label of a pod chooses its injector in this namespace. */
export function isUnlabelled({ labels }: Pick<Trials, 'labels'>, namespace: string): boolean {
  return overridingLabel(labels.get(namespace) ?? {}) === undefined;
}
